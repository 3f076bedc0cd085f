import { isObject } from "@flotilla/api";
import { toGoNumber } from "./go-values.ts";

/** Writes a value as Go's fmt does with %v: `map[a:1 b:[x y]]`. */
export function goText(value: unknown): string {
  if (value === null || value === undefined) return "<nil>";
  if (Array.isArray(value)) return `[${value.map(goText).join(" ")}]`;
  const number = toGoNumber(value);
  if (number) {
    return number.type === "float64" ? floatText(Number(number.value)) : String(number.value);
  }
  if (!isObject(value)) return String(value);
  const members = Object.keys(value).sort();
  return `map[${members.map((name) => `${name}:${goText(value[name])}`).join(" ")}]`;
}

/** Formats a value in Go syntax, for %#v. */
export function goSource(value: unknown): string {
  if (value === null || value === undefined) return "interface {}(nil)";
  if (typeof value === "string") return quote(value);
  if (Array.isArray(value)) return `[]interface {}{${value.map(goSource).join(", ")}}`;
  if (!isObject(value) || toGoNumber(value)) return goText(value);
  const members = Object.keys(value).sort();
  return `map[string]interface {}{${members.map((key) => `${quote(key)}:${goSource(value[key])}`).join(", ")}}`;
}

/** The number of integer digits above which Go uses an exponent. */
const MAX_DIGITS = 6;

/**
 * Writes a number of Go's type float64 as %g does: 1.5, 1e+06.
 * @param precision how many digits it has at most. Without it, as many as needed
 */
export function floatText(value: number, precision?: number): string {
  const [digits = "", exponent = ""] = value
    .toExponential(precision === undefined ? undefined : Math.max(0, precision - 1))
    .split("e");
  const short = digits.includes(".") ? digits.replace(/\.?0+$/, "") : digits;
  const power = Number(exponent);
  if (power >= -4 && power < (precision === undefined ? MAX_DIGITS : precision || 1)) {
    return String(Number(`${short}e${power}`));
  }
  return `${short}e${exponentText(power)}`;
}

/** Formats an exponent as Go does, with a sign and at least two digits. */
export const exponentText = (power: number): string =>
  `${power < 0 ? "-" : "+"}${String(Math.abs(power)).padStart(2, "0")}`;

/** Quotes a string as Go's %q does. */
export const quote = (text: string): string =>
  `"${text.replace(/["\\]/g, "\\$&").replace(/(?! )[\p{C}\p{Z}]/gu, (char) => ESCAPES[char] ?? escapedCode(char.codePointAt(0)!))}"`;

/** Escapes a code point, as Go and KYAML do: \x1b, \u200b, \U000e0001. */
export function escapedCode(code: number): string {
  const [letter, digits] = code < 0x80 ? ["x", 2] : code <= 0xffff ? ["u", 4] : ["U", 8];
  return `\\${letter}${code.toString(16).padStart(digits as number, "0")}`;
}

const ESCAPES: Record<string, string> = {
  "\n": "\\n",
  "\t": "\\t",
  "\r": "\\r",
  "\x07": "\\a",
  "\b": "\\b",
  "\f": "\\f",
  "\v": "\\v",
};
const UNESCAPED = Object.fromEntries(
  Object.entries(ESCAPES).map(([char, written]) => [written.charAt(1), char]),
);
const ESCAPE = /\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|([0-7]{3})|(.))/gsu;

/**
 * Unquotes a Go string or character literal. Returns undefined if it has an invalid escape
 * sequence.
 */
export function unquote(text: string): string | undefined {
  const quote = text.charAt(0);
  const inside = text.slice(1, -1);
  if (quote === "`") return inside.replaceAll("\r", "");
  let isValid = true;
  const value = inside.replace(
    ESCAPE,
    (_, byte?: string, short?: string, long?: string, octal?: string, char?: string) => {
      if (char === undefined) {
        return String.fromCodePoint(
          octal ? Number.parseInt(octal, 8) : Number.parseInt((byte ?? short ?? long)!, 16),
        );
      }
      if (char === "\\" || char === quote) return char;
      isValid &&= char in UNESCAPED;
      return UNESCAPED[char] ?? "";
    },
  );
  return isValid ? value : undefined;
}
