import { type Part, type Script, ScriptError, type Word } from "./syntax.ts";

const NAME = /[A-Za-z_]\w*|[0-9@*#?$!-]/y;
const OPERATOR = /:?[-=+?]|##?|%%?/y;
const UNQUOTED_END = /[\s;&|<>()]/;

/** Reads words with their quotes and everything that begins with "$". */
export class WordReader {
  readonly text: string;
  at = 0;
  /** Parses commands up to a closing parenthesis or backquote. */
  private readonly commands: (reader: WordReader, end: string) => Script;

  constructor(text: string, commands: WordReader["commands"]) {
    this.text = text;
    this.commands = commands;
  }

  startsWith(text: string): boolean {
    return this.text.startsWith(text, this.at);
  }

  take(text: string): boolean {
    if (!this.startsWith(text)) return false;
    this.at += text.length;
    return true;
  }

  match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text)?.[0];
    this.at += found?.length ?? 0;
    return found;
  }

  /** Reads a word. Returns undefined if there is none here. */
  word(): Word | undefined {
    const parts = this.parts((char) => UNQUOTED_END.test(char));
    return parts.length === 0 ? undefined : parts;
  }

  /** Reads up to a character for which `ends` is true. */
  private parts(ends: (char: string) => boolean): Part[] {
    const parts: Part[] = [];
    for (
      let char = this.text[this.at];
      char !== undefined && !ends(char);
      char = this.text[this.at]
    ) {
      if (this.take("'")) {
        parts.push({ kind: "text", quoted: true, text: this.until("'") });
      } else if (this.take('"')) {
        parts.push(...this.quoted('"'));
      } else if (this.take("\\")) {
        if (!this.take("\n")) {
          parts.push({ kind: "text", quoted: true, text: this.text[this.at++] ?? "" });
        }
      } else if (char === "$" || char === "`") {
        parts.push(this.expansion({ quoted: false }));
      } else {
        parts.push({ kind: "text", quoted: false, text: this.text.charAt(this.at++) });
      }
    }
    return mergeAdjacentText(parts);
  }

  private until(end: string): string {
    const stop = this.text.indexOf(end, this.at);
    if (stop < 0) throw new ScriptError(`unterminated quoted string`, { isUnfinished: true });
    const text = this.text.slice(this.at, stop);
    this.at = stop + end.length;
    return text;
  }

  /**
   * Reads text in which only $, ` and \ have a meaning: a string in double quotes, or a
   * here-document, which ends with the text.
   */
  quoted(end: string | undefined): Part[] {
    const parts: Part[] = [{ kind: "text", quoted: true, text: "" }];
    for (;;) {
      const char = this.text[this.at];
      if (char === undefined) {
        if (end !== undefined) {
          throw new ScriptError("unterminated quoted string", { isUnfinished: true });
        }
        return mergeAdjacentText(parts);
      }
      if (char === end) {
        this.at++;
        return mergeAdjacentText(parts);
      }
      if (
        char === "\\" &&
        /[$`"\\\n]/.test(this.text[this.at + 1] ?? "") &&
        (end !== undefined || this.text[this.at + 1] !== '"')
      ) {
        if (this.text[this.at + 1] !== "\n") {
          parts.push({ kind: "text", quoted: true, text: this.text.charAt(this.at + 1) });
        }
        this.at += 2;
      } else if (char === "$" || char === "`") {
        parts.push(this.expansion({ quoted: true }));
      } else {
        parts.push({ kind: "text", quoted: true, text: char });
        this.at++;
      }
    }
  }

  private expansion({ quoted }: { quoted: boolean }): Part {
    if (this.take("`")) {
      const script = this.until("`").replace(/\\([\\`$])/g, "$1");
      return {
        kind: "output",
        quoted,
        script: this.commands(new WordReader(script, this.commands), ""),
      };
    }
    this.at++;
    if (this.take("((")) return { kind: "sum", quoted, text: this.arithmetic() };
    if (this.take("(")) {
      const script = this.commands(this, ")");
      if (!this.take(")")) {
        throw new ScriptError('syntax error: expecting ")"', { isUnfinished: true });
      }
      return { kind: "output", quoted, script };
    }
    if (this.take("{")) return this.inBraces(quoted);
    const name = this.match(NAME);
    if (name === undefined) return { kind: "text", quoted, text: "$" };
    return { kind: "variable", quoted, name, operator: "", other: [] };
  }

  private inBraces(quoted: boolean): Part {
    const isLength =
      /^#[A-Za-z_@*0-9]/.test(this.text.slice(this.at, this.at + 2)) && this.take("#");
    const name = this.match(NAME);
    if (name === undefined) throw new ScriptError("syntax error: bad substitution");
    const operator = isLength ? "length" : (this.match(OPERATOR) ?? "");
    const other = this.parts((char) => char === "}");
    if (!this.take("}")) throw new ScriptError('syntax error: missing "}"', { isUnfinished: true });
    if (operator === "" && other.length > 0) {
      throw new ScriptError("syntax error: bad substitution");
    }
    return { kind: "variable", quoted, name, operator, other };
  }

  /** Reads the expression in $((…)). */
  private arithmetic(): Word {
    const parts: Part[] = [];
    for (let open = 0; open > 0 || !this.startsWith("))");) {
      const char = this.text[this.at];
      if (char === undefined) {
        throw new ScriptError('syntax error: missing "))"', { isUnfinished: true });
      }
      if (char === "$" || char === "`") {
        parts.push(this.expansion({ quoted: true }));
        continue;
      }
      if (char === "(") open++;
      if (char === ")") open--;
      parts.push({ kind: "text", quoted: true, text: char });
      this.at++;
    }
    this.at += 2;
    return mergeAdjacentText(parts);
  }
}

/** Merges adjacent text parts. */
function mergeAdjacentText(parts: readonly Part[]): Part[] {
  const result: Part[] = [];
  for (const part of parts) {
    const last = result.at(-1);
    if (part.kind === "text" && last?.kind === "text" && last.quoted === part.quoted) {
      result[result.length - 1] = { ...last, text: last.text + part.text };
    } else {
      result.push(part);
    }
  }
  return result;
}
