import { ExactReader } from "./exact.ts";

/** Integers with fewer digits are exact in JavaScript: 2^53 has 16. */
const LONG_DIGITS = 16;

/**
 * Works like JSON.parse, but preserves 64-bit integers (see int64.ts). All API objects are parsed
 * with this, because users store such numbers in custom resources. JSON.stringify serializes them
 * losslessly.
 * @throws SyntaxError from JSON.parse
 */
export function readJson<T = unknown>(text: string): T {
  const value = JSON.parse(text);
  return hasLongNumber(text) ? (new ExactReader(text).value() as T) : value;
}

/**
 * Returns whether the text contains an integer of 16 or more digits. Such a run always covers an
 * index that is a multiple of 16, so only those characters are sampled. Digits in a string can
 * cause a rare false positive.
 */
export function hasLongNumber(text: string): boolean {
  for (let at = LONG_DIGITS - 1; at < text.length; at += LONG_DIGITS) {
    if (!isDigit(text.charCodeAt(at))) continue;
    let start = at;
    let end = at + 1;
    while (isDigit(text.charCodeAt(start - 1))) start--;
    while (isDigit(text.charCodeAt(end))) end++;
    if (end - start >= LONG_DIGITS && isDelimited(text, start, end)) return true;
    at = end; // the next run of digits begins after this character
  }
  return false;
}

const isDigit = (code: number): boolean => code >= 0x30 && code <= 0x39;

/**
 * Returns whether the digits are delimited like a JSON integer. Digits in strings usually aren't.
 */
function isDelimited(text: string, start: number, end: number): boolean {
  return (
    (start === 0 || ":,[- \n\r\t".includes(text.charAt(start - 1))) &&
    (end === text.length || ",]} \n\r\t".includes(text.charAt(end)))
  );
}
