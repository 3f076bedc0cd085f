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
export const escapedAsInGo = (json: string): string => json.replace(ESCAPED_BY_GO, escapeOf);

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
