/** Tokenizes a Go template, as Go's text/template/parse does. */
import { quote } from "../go-text.ts";

export type TokenType =
  | "text"
  | "open"
  | "close"
  | "space"
  | "dot"
  | "field"
  | "variable"
  | "identifier"
  | "keyword"
  | "bool"
  | "number"
  | "char"
  | "string"
  | "mark"
  | "error"
  | "end";

export interface Token {
  readonly type: TokenType;
  readonly text: string;
  /** Where it begins, in characters. */
  readonly at: number;
  /** The line on which it begins. The first one is 1. */
  readonly line: number;
}

const KEYWORDS = [
  "block",
  "break",
  "continue",
  "define",
  "else",
  "end",
  "if",
  "nil",
  "range",
  "template",
  "with",
];

const WORD = "[\\p{L}\\p{Nd}_]";
/** The tokens inside an action. The first matching pattern wins. */
const PATTERNS: readonly (readonly [TokenType, RegExp])[] = [
  ["space", /[ \t\r\n]+/y],
  ["mark", /:=|[=|(),]/y],
  ["string", /"(?:[^"\\\n]|\\[^\n])*"|`[^`]*`/y],
  ["char", /'(?:[^'\\\n]|\\[^\n])*'/y],
  ["variable", new RegExp(`\\$${WORD}*`, "uy")],
  ["field", new RegExp(`\\.(?!\\d)${WORD}+`, "uy")],
  ["dot", /\.(?!\d)/y],
  [
    "number",
    /(?=[-+.\d])[-+]?(?:0[xX][\da-fA-F_]*(?:\.[\da-fA-F_]*)?(?:[pP][-+]?[\d_]*)?|0[oO][0-7_]*|0[bB][01_]*|[\d_]*(?:\.[\d_]*)?(?:[eE][-+]?[\d_]*)?)/y,
  ],
  ["identifier", new RegExp(`${WORD}+`, "uy")],
];
/** What may follow a name, so `$x+2` is rejected. */
const TERMINATOR = /[\s.,|:)(]|\}\}|$/y;
const WORD_HERE = new RegExp(WORD, "uy");

const UNFINISHED: Record<string, string> = {
  '"': "unterminated quoted string",
  "'": "unterminated character constant",
  "`": "unterminated raw quoted string",
  ":": "expected :=",
};

/** Returns all tokens. The last one is the end or an error. */
export function lex(input: string): Token[] {
  const tokens: Token[] = [];
  let at = 0;
  let line = 1;

  const push = (type: TokenType, end: number, text = input.slice(at, end)) => {
    tokens.push({ type, text, at, line });
    skip(end);
  };
  const skip = (end: number) => {
    line += input.slice(at, end).split("\n").length - 1;
    at = end;
  };
  const fail = (text: string) => {
    tokens.push({ type: "error", text, at, line });
    return tokens;
  };

  while (at < input.length) {
    const open = input.indexOf("{{", at);
    const trimsBefore = open >= 0 && /^-[ \t\r\n]/.test(input.slice(open + 2, open + 4));
    const text = input.slice(at, open < 0 ? undefined : open);
    const kept = trimsBefore ? text.replace(/[ \t\r\n]+$/, "") : text;
    if (kept !== "") push("text", at + kept.length);
    if (open < 0) break;

    skip(open);
    const inside = open + (trimsBefore ? 4 : 2);
    if (input.startsWith("/*", inside)) {
      const end = input.indexOf("*/", inside + 2);
      if (end < 0) return fail("unclosed comment");
      const close = closeAt(input, end + 2);
      if (close === undefined) return fail("comment ends before closing delimiter");
      skip(close.end);
      continue;
    }

    push("open", open + 2);
    skip(inside);
    try {
      lexAction(input, () => at, push, skip);
    } catch (error) {
      if (error instanceof ActionSyntaxError) return fail(error.message);
      throw error;
    }
  }

  push("end", at, "EOF");
  return tokens;
}

/** Matches an action's closing delimiter, including the whitespace after it if that is trimmed. */
function closeAt(input: string, at: number): { start: number; end: number } | undefined {
  const trims = /^[ \t\r\n]-\}\}/.test(input.slice(at, at + 4));
  if (!trims) return input.startsWith("}}", at) ? { start: at, end: at + 2 } : undefined;
  const [space = ""] = /^[ \t\r\n]*/.exec(input.slice(at + 4)) ?? [];
  return { start: at + 2, end: at + 4 + space.length };
}

/** Thrown when an action of a template is malformed. The message is Go's. */
class ActionSyntaxError extends Error {}

/**
 * Lexes an action through its closing delimiter.
 * @throws ActionSyntaxError
 */
function lexAction(
  input: string,
  position: () => number,
  push: (type: TokenType, end: number, text?: string) => void,
  skip: (end: number) => void,
): void {
  let depth = 0;
  for (;;) {
    const at = position();
    const close = closeAt(input, at);
    if (close) {
      if (depth > 0) throw new ActionSyntaxError("unclosed left paren");
      skip(close.start);
      push("close", close.end, "}}");
      return;
    }
    if (at >= input.length) throw new ActionSyntaxError("unclosed action");
    const found = tokenAt(input, at);
    if (input[at] === "(") depth++;
    if (input[at] === ")" && --depth < 0) throw new ActionSyntaxError("unexpected right paren");
    push(found.type, found.end);
  }
}

function tokenAt(input: string, at: number): { type: TokenType; end: number } {
  for (const [type, pattern] of PATTERNS) {
    pattern.lastIndex = at;
    const [text] = pattern.exec(input) ?? [];
    if (!text) continue;

    const end = at + text.length;
    if (type === "space") {
      return {
        type,
        end:
          /^[ \t\r\n]-\}\}/.test(input.slice(end - 1, end + 3)) && text.length > 1 ? end - 1 : end,
      };
    }
    if (type === "number") {
      WORD_HERE.lastIndex = end;
      const [next] = WORD_HERE.exec(input) ?? [];
      if (next) throw new ActionSyntaxError(`bad number syntax: ${quote(text + next)}`);
      return { type, end };
    }
    if (type === "identifier" || type === "field" || type === "variable") {
      TERMINATOR.lastIndex = end;
      if (!TERMINATOR.test(input)) {
        throw new ActionSyntaxError(`bad character ${codePoint(input, end)}`);
      }
      return { type: type === "identifier" ? wordType(text) : type, end };
    }
    return { type, end };
  }

  const char = input.charAt(at);
  const unfinished = UNFINISHED[char];
  if (unfinished !== undefined) throw new ActionSyntaxError(unfinished);
  if (/[\x20-\x7e]/.test(char)) return { type: "mark", end: at + 1 };
  throw new ActionSyntaxError(`unrecognized character in action: ${codePoint(input, at)}`);
}

const wordType = (word: string): TokenType =>
  KEYWORDS.includes(word) ? "keyword" : word === "true" || word === "false" ? "bool" : "identifier";

/** Formats the character at an offset as Go does, such as "U+002B '+'". */
function codePoint(input: string, at: number): string {
  const code = input.codePointAt(at)!;
  return `U+${code.toString(16).toUpperCase().padStart(4, "0")} '${String.fromCodePoint(code)}'`;
}
