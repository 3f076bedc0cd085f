import { ExactReader } from "./exact.ts";

/** Whole numbers with fewer digits are exact in JavaScript: 2^53 has 16. */
const LONG_DIGITS = 16;

/**
 * Reads JSON like JSON.parse, but keeps whole numbers of 64 bits as they are (see whole-number.ts). Everything that reads objects of
 * the API uses this, because users store such numbers in custom resources. JSON.stringify writes them again.
 * @throws SyntaxError of JSON.parse
 */
export function readJson<T = unknown>(text: string): T {
  const value = JSON.parse(text);
  return hasLongNumber(text) ? (new ExactReader(text).value() as T) : value;
}

/**
 * Returns whether the text has a whole number of 16 or more digits. So many digits in a row include one whose index is a multiple
 * of 16, so only these characters are looked at. The answer can also be true because of a string, but that is rare.
 */
export function hasLongNumber(text: string): boolean {
  for (let at = LONG_DIGITS - 1; at < text.length; at += LONG_DIGITS) {
    if (!isDigit(text.charCodeAt(at))) continue;
    let start = at;
    let end = at + 1;
    while (isDigit(text.charCodeAt(start - 1))) start--;
    while (isDigit(text.charCodeAt(end))) end++;
    if (end - start >= LONG_DIGITS && standsAlone(text, start, end)) return true;
    at = end; // the next run of digits begins after this character
  }
  return false;
}

const isDigit = (code: number): boolean => code >= 0x30 && code <= 0x39;

/** Returns whether the characters around the digits can be those around a whole number. Digits in strings mostly have others. */
function standsAlone(text: string, start: number, end: number): boolean {
  return (
    (start === 0 || ":,[- \n\r\t".includes(text.charAt(start - 1))) && (end === text.length || ",]} \n\r\t".includes(text.charAt(end)))
  );
}
