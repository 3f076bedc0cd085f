import { stringEnd } from "@flotilla/base";

const ESCAPED_BY_GO = /[<>&\u2028\u2029]/g;
const escapeCharacter = (char: string): string =>
  `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;

/**
 * Writes JSON with the same bytes as Go's encoder, which escapes `<`, `>`, `&` and two line
 * separators. Some clients compare the bytes: `kubectl rollout undo` compares the bytes of
 * ControllerRevisions to see whether anything would change.
 */
export const jsonText = (value: unknown): string => escapedAsInGo(JSON.stringify(value));

/**
 * Escapes JSON as Go does. These characters occur only inside strings, so a global replace is safe.
 */
export function escapedAsInGo(json: string): string {
  return json.length > MAX_REPLACED_CHARS && json.search(ESCAPED_BY_GO) >= 0
    ? escapeBytes(json)
    : json.replace(ESCAPED_BY_GO, escapeCharacter);
}

/** `replace` is much faster for a few matches, but blocks for seconds if there are millions. */
const MAX_REPLACED_CHARS = 300_000;

const encoder = new TextEncoder();
const [LESS, GREATER, AMPERSAND, LINE_SEPARATOR, PARAGRAPH_SEPARATOR] = [..."<>&\u2028\u2029"].map(
  (char) => ({
    charBytes: encoder.encode(char).length,
    sequence: encoder.encode(escapeCharacter(char)),
  }),
);

/** Returns the escape of the character that starts at this index of UTF-8 text, if it has one. */
function findEscape(bytes: Uint8Array, at: number): typeof LESS {
  const byte = bytes[at];
  if (byte === 0x3c) return LESS;
  if (byte === 0x3e) return GREATER;
  if (byte === 0x26) return AMPERSAND;
  if (byte !== 0xe2 || bytes[at + 1] !== 0x80) return undefined;
  if (bytes[at + 2] === 0xa8) return LINE_SEPARATOR;
  return bytes[at + 2] === 0xa9 ? PARAGRAPH_SEPARATOR : undefined;
}

function escapeBytes(json: string): string {
  const bytes = encoder.encode(json);
  let { length } = bytes;
  for (let from = 0; from < bytes.length; from++) {
    const found = findEscape(bytes, from);
    if (found) length += found.sequence.length - found.charBytes;
  }

  const escaped = new Uint8Array(length);
  for (let from = 0, to = 0; from < bytes.length;) {
    const found = findEscape(bytes, from);
    if (found) {
      for (let at = 0; at < found.sequence.length; at++) escaped[to++] = found.sequence[at]!;
    } else {
      escaped[to++] = bytes[from]!;
    }
    from += found?.charBytes ?? 1;
  }
  return new TextDecoder().decode(escaped);
}

/**
 * JSON tokens: opening quotes, empty objects and arrays, punctuation, and other literals.
 * Whitespace is skipped. A pattern for whole strings would overflow its stack on millions of
 * escapes.
 */
const TOKENS = /"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;

/**
 * Deeper values aren't indented any further, because the output would grow with their number times
 * their depth.
 */
const MAX_DEPTH = 64;
const DEEPEST_INDENT = `\n${"  ".repeat(MAX_DEPTH)}`;
const INDENTS = Array.from({ length: MAX_DEPTH }, (_, depth) => `\n${"  ".repeat(depth)}`);
const indentAt = (depth: number): string => INDENTS[depth] ?? DEEPEST_INDENT;

/** Indents JSON by two spaces, without parsing it, which would round large numbers. */
export function indentJson(text: string): string {
  const out: string[] = [];
  let depth = 0;
  const tokens = new RegExp(TOKENS);
  for (let match = tokens.exec(text); match; match = tokens.exec(text)) {
    const [token] = match;
    if (token === '"') {
      tokens.lastIndex = stringEnd(text, match.index) + 1;
      out.push(text.slice(match.index, tokens.lastIndex));
    } else if (token === "{" || token === "[") {
      out.push(token, indentAt(++depth));
    } else if (token === "}" || token === "]") {
      out.push(indentAt(--depth), token);
    } else if (token === ",") {
      out.push(token, indentAt(depth));
    } else if (token === ":") {
      out.push(": ");
    } else {
      out.push(token[0] === "{" ? "{}" : token[0] === "[" ? "[]" : token);
    }
  }
  return out.join("");
}
