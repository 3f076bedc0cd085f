import { CompileError, type Issue } from "./errors.ts";
import { parseBytes, parseStringLiteral } from "./literals.ts";
import { Uint, type Value } from "./values.ts";

export interface Token {
  kind: "ident" | "quoted" | "const" | "op" | "end";
  /** The operator, the identifier, or the literal as it is written. */
  text: string;
  /** The offset in the source text. */
  at: number;
  value?: Value;
}

/** Words that can't be identifiers. Fields may still have these names. */
const RESERVED = new Set(
  "as break const continue else for function if import let loop package namespace return var void while".split(
    " ",
  ),
);
export const isReserved = (word: string): boolean => RESERVED.has(word);

const SPACE = /[\t\n\f\r ]+|\/\/[^\n]*/y;
const NUMBER =
  /0[xX][0-9a-fA-F]+[uU]?|(?:\d+\.\d+|\.\d+)(?:[eE][+-]?\d+)?|\d+[eE][+-]?\d+|\d+[uU]?/y;
const IDENT = /[_a-zA-Z][_a-zA-Z0-9]*/y;
/** A field name in backticks, such as `content-type`. */
const QUOTED = /`([a-zA-Z0-9_.\-/ ]+)`/y;
/** Only the start of a literal: the prefixes r (raw) and b (bytes), and the opening quote. */
const STRING = /(?:[rR]?[bB]?|[bB][rR])(?:"""|'''|"|')/y;
const OPERATOR = /\.\?|\[\?|&&|\|\||==|!=|<=|>=|[-+*/%<>!?:.,()[\]{}]/y;
const KEYWORDS = new Map<string, Value>(Object.entries({ true: true, false: false, null: null }));
const MAX_INT_MAGNITUDE = 2n ** 63n;
const UINT_LIMIT = 2n ** 64n;

/** Skips unrecognized input and reports it in `issues`. */
export function tokenize(text: string, issues: Issue[]): Token[] {
  const tokens: Token[] = [];
  let at = 0;

  const matchHere = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    return pattern.exec(text);
  };
  const reject = (message: string, where: number): never => {
    throw new CompileError(text, [{ at: where, message }]);
  };
  const failSyntax = (message: string, where: number): never =>
    reject(`Syntax error: ${message}`, where);
  const skip = (end: number) => {
    issues.push({
      at,
      message: `Syntax error: token recognition error at: '${text.slice(at, end)}'`,
    });
    at = end;
  };

  while (at < text.length) {
    const start = at;
    let found = matchHere(SPACE);
    if (found) {
      at += found[0].length;
    } else if ((found = matchHere(STRING))) {
      const quote = found[0].replace(/^[rb]*/i, "");
      const prefix = found[0].slice(0, -quote.length);
      const { value, end } = scanStringLiteral(text, start, prefix, quote, failSyntax);
      if (value === undefined) {
        skip(end);
      } else {
        at = end;
        tokens.push({ kind: "const", text: text.slice(start, end), at: start, value });
      }
    } else if (
      (found = matchHere(NUMBER)) &&
      !(found[0].startsWith(".") && tokens.at(-1)?.kind === "ident")
    ) {
      at += found[0].length;
      tokens.push({
        kind: "const",
        text: found[0],
        at: start,
        value: parseNumber(found[0], reject, start),
      });
    } else if ((found = matchHere(IDENT))) {
      at += found[0].length;
      const word = found[0];
      const keyword = KEYWORDS.get(word);
      if (word === "in") {
        tokens.push({ kind: "op", text: word, at: start });
      } else if (keyword !== undefined) {
        tokens.push({ kind: "const", text: word, at: start, value: keyword });
      } else {
        tokens.push({ kind: "ident", text: word, at: start });
      }
    } else if ((found = matchHere(QUOTED))) {
      at += found[0].length;
      tokens.push({ kind: "quoted", text: found[0].slice(1, -1), at: start });
    } else if ((found = matchHere(OPERATOR))) {
      at += found[0].length;
      tokens.push({ kind: "op", text: found[0], at: start });
    } else if ("=&|".includes(text.charAt(at))) {
      // Half of ==, && or ||. The character in place of the second half is skipped too.
      skip(Math.min(at + 2, text.length));
    } else {
      skip(at + String.fromCodePoint(text.codePointAt(at)!).length);
    }
  }

  tokens.push({ kind: "end", text: "<EOF>", at: text.length });
  return tokens;
}

function parseNumber(
  literal: string,
  fail: (message: string, at: number) => never,
  at: number,
): Value {
  if (/[uU]$/.test(literal)) {
    const value = BigInt(literal.slice(0, -1));
    return value < UINT_LIMIT ? new Uint(value) : fail("invalid uint literal", at);
  }
  if (/^0[xX]/.test(literal) || /^\d+$/.test(literal)) {
    const value = BigInt(literal);
    // 2^63 is accepted here, because it is valid after a minus. The parser checks this.
    return value <= MAX_INT_MAGNITUDE ? value : fail("invalid int literal", at);
  }
  return Number.isFinite(Number(literal)) ? Number(literal) : fail("invalid double literal", at);
}

/** Returns no value if the literal is unterminated. */
function scanStringLiteral(
  text: string,
  start: number,
  prefix: string,
  quote: string,
  fail: (message: string, at: number) => never,
): { value?: Value; end: number } {
  const raw = /r/i.test(prefix);
  const open = start + prefix.length + quote.length;
  let at = open;
  while (!text.startsWith(quote, at)) {
    const char = text[at];
    if (char === undefined || (quote.length === 1 && (char === "\n" || char === "\r"))) {
      return { end: Math.min(at, text.length) };
    }
    at += char === "\\" && !raw ? 2 : 1;
  }
  const body = text.slice(open, at);
  try {
    const value = /b/i.test(prefix) ? parseBytes(body, raw) : parseStringLiteral(body, raw);
    return { value, end: at + quote.length };
  } catch (error) {
    return fail((error as Error).message, start);
  }
}
