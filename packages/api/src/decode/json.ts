/**
 * Parses JSON bodies with Go's error messages, and finds duplicate members. The search costs little
 * if there are none.
 */
import { readJson, stringEnd } from "@flotilla/base";
import { MAX_DEPTH, MAX_MESSAGES_CHARS, MAX_PROBLEMS, ValueBudget } from "../limits.ts";
import { DecodeError } from "../schema/conform.ts";

const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

export function bodyText(body: Uint8Array): string {
  return DECODER.decode(body);
}

/**
 * Parses JSON after checking that it is within the size limits.
 * @throws DecodeError; ApiError RequestEntityTooLarge
 */
export function parseJson(text: string, budget = new ValueBudget()): unknown {
  checkLimits(text, budget);
  try {
    return readJson(text);
  } catch (error) {
    throw new DecodeError(syntaxMessage(text, error as SyntaxError), { cause: error });
  }
}

/**
 * Checks how deeply the text is nested, and charges its keys and values, before any of them is
 * allocated.
 * @throws DecodeError with Go's message if it is too deep; ApiError RequestEntityTooLarge
 */
export function checkLimits(text: string, budget: ValueBudget): void {
  // Each level and each value takes at least two characters, so short bodies, the common case,
  // needn't be scanned.
  if (text.length <= 2 * MAX_DEPTH) return budget.charge(text.length >> 1);
  let depth = 0;
  let values = 1;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === 0x22) {
      at = stringEnd(text, at);
    } else if (code === 0x2c || code === 0x3a) {
      values++;
    } else if (code === 0x7b || code === 0x5b) {
      if (++depth > MAX_DEPTH) throw new DecodeError("exceeded max depth");
      // The first member has no comma before it. The closing bracket is two codes after the opening
      // one.
      if (text.charCodeAt(at + 1) !== code + 2) values++;
    } else if (code === 0x7d || code === 0x5d) {
      depth--;
    }
  }
  budget.charge(values);
}

/**
 * Formats a syntax error like Go: `invalid character 'x' looking for beginning of
 * value`, or `unexpected end of JSON input`.
 */
function syntaxMessage(text: string, error: SyntaxError): string {
  // V8's message includes the position only for long inputs. For short ones it quotes the
  // character, so search for that.
  const at =
    /position (\d+)/.exec(error.message)?.[1] ??
    text.indexOf(/^Unexpected token '(.+?)', /su.exec(error.message)?.[1] ?? "\0");
  if (
    /end of JSON input|Unterminated/.test(error.message) ||
    Number(at) < 0 ||
    Number(at) >= text.length
  ) {
    return "unexpected end of JSON input";
  }
  const char = text.charAt(Number(at));
  const quoted = char === "'" ? `'\\''` : char === '"' ? `'"'` : `'${char}'`;
  return `invalid character ${quoted} looking for beginning of value`;
}

/** Names the type of a JSON value as Go's decoder does in its errors. */
export const goKind = (value: unknown): string =>
  Array.isArray(value) ? "array" : typeof value === "boolean" ? "bool" : typeof value;

/** Counts the members in the text by the colons outside strings. */
export function countMembers(text: string): number {
  let count = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === 0x22) {
      at = stringEnd(text, at);
    } else if (code === 0x3a) {
      count++;
    }
  }
  return count;
}

/**
 * Returns the paths of duplicate keys in valid JSON, such as `spec.replicas`, in document order.
 */
export function duplicateMembers(text: string): string[] {
  const found = new Set<string>();
  let chars = 0;
  visitMembers(text, (path, repeated) => {
    if (!repeated || found.size >= MAX_PROBLEMS || chars >= MAX_MESSAGES_CHARS) return;
    chars += path.length;
    found.add(path);
  });
  return [...found];
}

/**
 * Returns the messages for unknown and duplicate fields in document order. Children of unknown
 * fields aren't reported.
 */
export function fieldProblems(text: string, unknown: readonly string[]): string[] {
  const unknownPaths = new Set(unknown);
  const unknownLengths = new Set(unknown.map(({ length }) => length));
  const found = new Set<string>();
  const chars = { compared: 0, reported: 0 };
  let unknownDepth = Number.POSITIVE_INFINITY;

  const isUnknown = (path: string): boolean => {
    if (!unknownLengths.has(path.length) || chars.compared >= MAX_MESSAGES_CHARS) return false;
    chars.compared += path.length;
    return unknownPaths.has(path);
  };

  visitMembers(text, (path, repeated, depth) => {
    if (found.size >= MAX_PROBLEMS || depth > unknownDepth) return;
    unknownDepth = Number.POSITIVE_INFINITY;
    if (isUnknown(path)) {
      unknownDepth = depth;
      found.add(`unknown field "${path}"`);
    } else if (repeated && chars.reported < MAX_MESSAGES_CHARS) {
      chars.reported += path.length;
      found.add(`duplicate field "${path}"`);
    }
  });

  // Paths that were truncated or not compared go last.
  for (const path of unknown) if (found.size < MAX_PROBLEMS) found.add(`unknown field "${path}"`);
  return [...found];
}

type Frame = { keys: Set<string> | undefined; index: number; path: string };

/**
 * Calls `visit` with the path of each member in valid JSON, and whether the same object already had
 * a member of this name. Joining a path takes constant time, but reading it doesn't, and many
 * members can share one long prefix. So `visit` must limit how much it reads.
 */
function visitMembers(
  text: string,
  visit: (path: string, repeated: boolean, depth: number) => void,
): void {
  const stack: Frame[] = [];
  let key = "";

  for (let at = 0; at < text.length; at++) {
    const char = text.charAt(at);
    const top = stack.at(-1);
    if (char === "{" || char === "[") {
      const parent =
        top === undefined ? "" : top.keys ? join(top.path, key) : `${top.path}[${top.index}]`;
      stack.push({ keys: char === "{" ? new Set() : undefined, index: 0, path: parent });
    } else if (char === "}" || char === "]") {
      stack.pop();
    } else if (char === "," && top) {
      top.index++;
    } else if (char === '"') {
      const end = stringEnd(text, at);
      if (top?.keys && isKey(text, end)) {
        key = text.slice(at + 1, end);
        if (key.includes("\\")) key = readJson<string>(`"${key}"`);
        visit(join(top.path, key), top.keys.has(key), stack.length);
        top.keys.add(key);
      }
      at = end;
    }
  }
}

const join = (path: string, key: string): string => (path === "" ? key : `${path}.${key}`);

function isKey(text: string, end: number): boolean {
  for (let at = end + 1; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === 0x3a) return true;
    if (code !== 0x20 && code !== 0x09 && code !== 0x0a && code !== 0x0d) return false;
  }
  return false;
}
