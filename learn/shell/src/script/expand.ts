import type { FileTree } from "../files.ts";
import { absolute } from "../files.ts";
import { compute } from "./arithmetic.ts";
import type { Option } from "./options.ts";
import { type Part, type Script, ScriptError, type Word } from "./syntax.ts";

/** The shell state that expansions can use. */
export interface Values {
  /** Returns the value of a variable, or of a parameter such as "1", "#" or "?". */
  get(name: string): string | undefined;
  set(name: string, value: string): void;
  /** The parameters "$@". */
  readonly args: readonly string[];
  /** Runs $(…) and returns its output. */
  captureOutput(script: Script): Promise<string>;
  readonly files: FileTree;
  readonly dir: string;
  readonly options: ReadonlySet<Option>;
}

/** A piece of an expanded word. "break" starts a new field. */
type Piece =
  { readonly text: string; readonly quoted: boolean; readonly splits: boolean } | "break";

/** Expands words to a command's arguments, with field splitting and globbing. */
export async function expandAll(words: readonly Word[], values: Values): Promise<string[]> {
  const result: string[] = [];
  for (const word of words) {
    for (const field of splitFields(await expandToPieces(word, values))) {
      result.push(...expandGlob(field, values));
    }
  }
  return result;
}

/** Expands a word to a single string, as for an assignment or a redirection target. */
export async function expandOne(word: Word, values: Values): Promise<string> {
  const pieces = await expandToPieces(word, values);
  return pieces.map((piece) => (piece === "break" ? " " : piece.text)).join("");
}

/** Expands a word to a pattern, as for `case`. */
export async function expandPattern(word: Word, values: Values): Promise<string> {
  const pieces = await expandToPieces(word, values);
  return pieces
    .map((piece) => (piece === "break" ? " " : piece.quoted ? escaped(piece.text) : piece.text))
    .join("");
}

/** Converts a pattern such as "*.txt" to a regular expression. */
export function compileGlob(pattern: string, anchored = true): RegExp {
  const source = pattern.replace(/\\([\s\S])|\[!?[^\]]+\]|[\s\S]/g, (token, literal?: string) => {
    if (literal !== undefined) return literal.replace(/\W/g, "\\$&");
    if (token === "*") return "[\\s\\S]*";
    if (token === "?") return "[\\s\\S]";
    if (token.length > 1) {
      return token.startsWith("[!")
        ? `[^${toCharacterClass(token.slice(2, -1))}]`
        : `[${toCharacterClass(token.slice(1, -1))}]`;
    }
    return token.replace(/[^\w\s]/g, "\\$&");
  });
  return new RegExp(anchored ? `^${source}$` : source);
}

/**
 * Converts the inside of a bracket expression. As in other shells, a reversed range such as "z-a"
 * matches nothing.
 */
const toCharacterClass = (text: string): string =>
  text
    .replace(/\\/g, "")
    .replace(/([\s\S])-([\s\S])/g, (range, from: string, to: string) => (from <= to ? range : ""));

const escaped = (text: string): string => text.replace(/[\\*?[\]]/g, "\\$&");

async function expandToPieces(word: Word, values: Values): Promise<Piece[]> {
  const pieces: Piece[] = [];
  for (const part of word) {
    const isHome =
      part === word[0] && part.kind === "text" && !part.quoted && /^~(\/|$)/.test(part.text);
    const expanded = isHome
      ? { ...part, text: (values.get("HOME") ?? "~") + part.text.slice(1) }
      : part;
    pieces.push(...(await piecesOfPart(expanded, values)));
  }
  return pieces;
}

async function piecesOfPart(part: Part, values: Values): Promise<Piece[]> {
  const { quoted } = part;
  const value = (text: string): Piece[] => [{ text, quoted, splits: !quoted }];
  if (part.kind === "text") return [{ text: part.text, quoted, splits: false }];
  if (part.kind === "output") {
    return value((await values.captureOutput(part.script)).replace(/\n+$/, ""));
  }
  if (part.kind === "sum") {
    return value(String(compute(await expandOne(part.text, values), (name) => values.get(name))));
  }
  if (part.name === "@" && quoted && part.operator === "") {
    return values.args.flatMap((text, at): Piece[] => [
      ...(at > 0 ? (["break"] as const) : []),
      { text, quoted, splits: false },
    ]);
  }

  const known = values.get(part.name);
  const { operator, other } = part;
  if (operator === "length") return value(String((known ?? "").length));
  if (/^[#%]/.test(operator)) {
    return value(removePrefixOrSuffix(known ?? "", await expandPattern(other, values), operator));
  }

  const isSet = known !== undefined && (!operator.startsWith(":") || known !== "");
  const kind = operator.at(-1);
  // Quotes around the whole expansion also apply to the word after the operator.
  const alternative = quoted ? other.map((each) => ({ ...each, quoted })) : other;
  if (kind === "+") return isSet ? expandToPieces(alternative, values) : [];
  if (isSet || kind === undefined) return known === undefined ? [] : value(known);

  if (kind === "?") {
    throw new ScriptError(
      `${part.name}: ${(await expandOne(other, values)) || "parameter not set"}`,
    );
  }
  if (kind === "=") values.set(part.name, await expandOne(other, values));
  return expandToPieces(alternative, values);
}

/** Removes the shortest or longest prefix or suffix that matches a pattern. */
function removePrefixOrSuffix(text: string, pattern: string, operator: string): string {
  const matches = compileGlob(pattern);
  const lengths = Array.from({ length: text.length + 1 }, (_, length) => length);
  if (operator.length > 1) lengths.reverse();
  const isPrefix = operator.startsWith("#");
  const length = lengths.find((length) =>
    matches.test(isPrefix ? text.slice(0, length) : text.slice(text.length - length)),
  );
  if (length === undefined) return text;
  return isPrefix ? text.slice(length) : text.slice(0, text.length - length);
}

interface Field {
  text: string;
  pattern: string;
  hasPattern: boolean;
}

function splitFields(pieces: readonly Piece[]): Field[] {
  const fields: Field[] = [];
  let current: Field | undefined;
  const add = (text: string, { quoted }: { quoted: boolean }) => {
    if (!current) {
      current = { text: "", pattern: "", hasPattern: false };
      fields.push(current);
    }
    current.text += text;
    current.pattern += quoted ? escaped(text) : text;
    current.hasPattern ||= !quoted && /[*?[]/.test(text);
  };
  for (const piece of pieces) {
    if (piece === "break") {
      current = undefined;
    } else if (!piece.splits) {
      add(piece.text, { quoted: piece.quoted });
    } else {
      for (const token of piece.text.match(/\s+|\S+/g) ?? []) {
        if (/\s/.test(token)) {
          current = undefined;
        } else {
          add(token, { quoted: false });
        }
      }
    }
  }
  return fields;
}

/**
 * Expands a field's pattern to the matching paths. A pattern that no file matches stays as it is.
 */
function expandGlob(
  { text, pattern, hasPattern }: Field,
  { files, dir, options }: Values,
): string[] {
  if (!hasPattern || options.has("noglob")) return [text];
  const found = files.match(
    pattern.startsWith("/") ? pattern : `${escaped(absolute(dir))}/${pattern}`,
    (part) => compileGlob(part),
  );
  const start = absolute(dir) === "/" ? 1 : absolute(dir).length + 1;
  return found.length === 0
    ? [text]
    : found.map((path) => (pattern.startsWith("/") ? path : path.slice(start)));
}
