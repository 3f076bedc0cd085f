const ESCAPED_BY_GO = /[<>&\u2028\u2029]/g;
const escapeOf = (char: string): string => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;

/**
 * Writes JSON with the same bytes as Go's encoder, which escapes `<`, `>`, `&` and two line
 * separators. Some clients compare the bytes: `kubectl rollout undo` compares those of
 * ControllerRevisions to see whether anything would change.
 */
export const jsonText = (value: unknown): string => escapedAsInGo(JSON.stringify(value));

/**
 * Escapes JSON as Go does. These characters occur only inside strings, so a global replace is safe.
 */
export function escapedAsInGo(json: string): string {
  return json.length > MAX_REPLACED_CHARS && json.search(ESCAPED_BY_GO) >= 0
    ? escapeBytes(json)
    : json.replace(ESCAPED_BY_GO, escapeOf);
}

/** `replace` is much faster for a few matches, but blocks for seconds if there are millions. */
const MAX_REPLACED_CHARS = 300_000;

const encoder = new TextEncoder();
/** The escapes of ASCII characters, by their byte. */
const ESCAPES = Array.from({ length: 256 }, (_, byte) => {
  const char = String.fromCharCode(byte);
  return "<>&".includes(char) ? encoder.encode(escapeOf(char)) : undefined;
});

function escapeBytes(json: string): string {
  const bytes = encoder.encode(
    json.replaceAll("\u2028", "\\u2028").replaceAll("\u2029", "\\u2029"),
  );
  let length = 0;
  for (let from = 0; from < bytes.length; from++) length += ESCAPES[bytes[from]!]?.length ?? 1;

  const escaped = new Uint8Array(length);
  for (let from = 0, to = 0; from < bytes.length; from++) {
    const sequence = ESCAPES[bytes[from]!];
    if (sequence) for (let at = 0; at < sequence.length; at++) escaped[to++] = sequence[at]!;
    else escaped[to++] = bytes[from]!;
  }
  return new TextDecoder().decode(escaped);
}

/**
 * JSON tokens: strings, empty objects and arrays, punctuation, and other literals. Whitespace is
 * skipped.
 */
const TOKENS = /"(?:[^"\\]+|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;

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
  for (const [token] of text.matchAll(TOKENS)) {
    if (token === "{" || token === "[") out.push(token, indentAt(++depth));
    else if (token === "}" || token === "]") out.push(indentAt(--depth), token);
    else if (token === ",") out.push(token, indentAt(depth));
    else if (token === ":") out.push(": ");
    else out.push(token[0] === "{" ? "{}" : token[0] === "[" ? "[]" : token);
  }
  return out.join("");
}
