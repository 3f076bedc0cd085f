import { beforeFirst } from "@flotilla/base";
import {
  type Command,
  type Part,
  type Pipeline,
  type Redirect,
  type Script,
  ScriptError,
  type Statement,
  type Word,
} from "./syntax.ts";
import { WordReader } from "./words.ts";

/**
 * Parses a POSIX shell script.
 * @throws ScriptError
 */
export const parseScript = (text: string): Script => commands(new WordReader(text, commands), "");

function commands(reader: WordReader, end: string): Script {
  const parser = new Parser(reader);
  const script = parser.script();
  if (end === "" && reader.at < reader.text.length) throw parser.unexpected();
  parser.finish();
  return script;
}

const RESERVED = ["then", "elif", "else", "fi", "do", "done", "esac", "}"];
const FUNCTION = /[A-Za-z_]\w*[ \t]*\([ \t]*\)/y;
const ASSIGNMENT = /^([A-Za-z_]\w*)=/;
const REDIRECT = /&>>?|\d*(?:<<-?|>>|>&|<&|<|>)/y;

interface HereDocument {
  readonly redirect: { target: Word };
  readonly end: string;
  readonly literal: boolean;
  readonly withoutTabs: boolean;
}

class Parser {
  private readonly reader: WordReader;
  /** The here-documents that begin at the next line. */
  private pendingHereDocuments: HereDocument[] = [];

  constructor(reader: WordReader) {
    this.reader = reader;
  }

  /** Parses commands up to a terminator such as "done" or a closing parenthesis. */
  script(): Script {
    const statements: Statement[] = [];
    for (;;) {
      this.skipNewlines();
      const { reader } = this;
      const isAtEnd =
        reader.at >= reader.text.length || reader.startsWith(")") || reader.startsWith(";;");
      if (isAtEnd || RESERVED.some((word) => this.isAt(word))) return statements;
      statements.push(this.statement());
    }
  }

  /**
   * Checks that no here-document is pending at the end of the input.
   * @throws ScriptError if a here-document is missing
   */
  finish(): void {
    if (this.pendingHereDocuments.length > 0) {
      throw new ScriptError("syntax error: the here-document isn't complete", {
        isUnfinished: true,
      });
    }
  }

  unexpected(): ScriptError {
    const { text, at } = this.reader;
    const found = /^(\n|&&|\|\||;;|[^\s;&|()]+|.)/.exec(text.slice(at))?.[0];
    if (found === undefined) {
      return new ScriptError("syntax error: unexpected end of file", { isUnfinished: true });
    }
    return new ScriptError(
      `syntax error: unexpected ${found === "\n" ? "newline" : JSON.stringify(found)}`,
    );
  }

  private skipBlanks(): void {
    while (this.reader.match(/[ \t]+|\\\n|#[^\n]*/y));
  }

  private skipNewlines(): void {
    for (this.skipBlanks(); this.reader.take("\n"); this.skipBlanks()) this.hereDocuments();
  }

  private hereDocuments(): void {
    const { reader } = this;
    for (const { redirect, end, literal, withoutTabs } of this.pendingHereDocuments) {
      let body = "";
      for (;;) {
        const line = reader.match(/[^\n]*\n?/y) ?? "";
        const text = withoutTabs ? line.replace(/^\t+/, "") : line;
        if (text.replace("\n", "") === end) break;
        if (reader.at >= reader.text.length) {
          throw new ScriptError("syntax error: the here-document isn't complete", {
            isUnfinished: true,
          });
        }
        body += text;
      }
      redirect.target = literal
        ? [{ kind: "text", quoted: true, text: body }]
        : new WordReader(body, commands).quoted(undefined);
    }
    this.pendingHereDocuments = [];
  }

  /** Returns whether the next token is exactly this word. */
  private isAt(word: string): boolean {
    const { text, at } = this.reader;
    return text.startsWith(word, at) && !/[^\s;&|<>()]/.test(text[at + word.length] ?? " ");
  }

  private takeWord(word: string): boolean {
    this.skipBlanks();
    return this.isAt(word) && this.reader.take(word);
  }

  private expect(word: string): void {
    this.skipNewlines();
    if (!this.takeWord(word)) throw this.unexpected();
  }

  private statement(): Statement {
    const parts: Statement["parts"][number][] = [{ after: "", pipeline: this.pipeline() }];
    for (;;) {
      this.skipBlanks();
      const after = (["&&", "||"] as const).find((operator) => this.reader.take(operator));
      if (!after) break;
      this.skipNewlines();
      parts.push({ after, pipeline: this.pipeline() });
    }
    const background = this.reader.take("&");
    if (!background && !this.reader.startsWith(";;")) this.reader.take(";");
    return { parts, background };
  }

  private pipeline(): Pipeline {
    const negated = this.takeWord("!");
    const list = [this.command()];
    for (
      this.skipBlanks();
      this.reader.startsWith("|") && !this.reader.startsWith("||");
      this.skipBlanks()
    ) {
      this.reader.take("|");
      this.skipNewlines();
      list.push(this.command());
    }
    return { commands: list, negated };
  }

  private command(): Command {
    this.skipBlanks();
    const compound = this.compound();
    if (!compound) return this.simple();
    const redirects: Redirect[] = [];
    for (this.skipBlanks(); this.redirect(redirects); this.skipBlanks());
    return { ...compound, redirects };
  }

  private compound(): Command | undefined {
    const { reader } = this;
    const redirects: Redirect[] = [];
    if (this.takeWord("{")) {
      return { kind: "group", subshell: false, body: this.bodyUntil("}"), redirects };
    }
    if (this.takeWord("if")) return this.condition();

    const loop = (["while", "until"] as const).find((word) => this.takeWord(word));
    if (loop) {
      const test = this.bodyUntil("do");
      return {
        kind: "while",
        until: loop === "until",
        test,
        body: this.bodyUntil("done"),
        redirects,
      };
    }
    if (this.takeWord("for")) return this.forLoop();
    if (this.takeWord("case")) return this.parseCase();

    const definition = reader.match(FUNCTION);
    if (definition) {
      this.skipNewlines();
      return {
        kind: "function",
        name: beforeFirst(definition, "(").trimEnd(),
        body: this.command(),
        redirects,
      };
    }

    if (!reader.take("(")) return undefined;
    const body = this.script();
    if (!reader.take(")")) throw this.unexpected();
    return { kind: "group", subshell: true, body, redirects };
  }

  /** Reads commands and the word that must follow them. */
  private bodyUntil(end: string): Script {
    const body = this.script();
    if (body.length === 0) throw this.unexpected();
    this.expect(end);
    return body;
  }

  private condition(): Command {
    const cases = [];
    do {
      const test = this.bodyUntil("then");
      cases.push({ test, body: this.script() });
    } while (this.takeWord("elif"));
    const otherwise = this.takeWord("else") ? this.script() : [];
    this.expect("fi");
    return { kind: "if", cases, otherwise, redirects: [] };
  }

  private forLoop(): Command {
    this.skipBlanks();
    const name = this.reader.match(/[A-Za-z_]\w*/y);
    if (name === undefined) throw this.unexpected();
    this.skipNewlines();
    let words: Word[] | undefined;
    if (this.takeWord("in")) words = this.words();
    this.skipBlanks();
    this.reader.take(";");
    this.expect("do");
    return { kind: "for", name, words, body: this.bodyUntil("done"), redirects: [] };
  }

  private parseCase(): Command {
    const [word = []] = this.words(1);
    this.expect("in");
    const cases = [];
    for (this.skipNewlines(); !this.takeWord("esac"); this.skipNewlines()) {
      this.reader.take("(");
      const patterns: Word[] = [];
      do patterns.push(...this.words(1));
      while (this.reader.take("|"));
      if (patterns.length === 0 || !this.reader.take(")")) throw this.unexpected();
      cases.push({ patterns, body: this.script() });
      this.reader.take(";;");
    }
    return { kind: "case", word, cases, redirects: [] };
  }

  private words(max = Number.POSITIVE_INFINITY): Word[] {
    const words: Word[] = [];
    while (words.length < max) {
      this.skipBlanks();
      const word = this.reader.word();
      if (!word) break;
      words.push(word);
    }
    this.skipBlanks();
    return words;
  }

  private simple(): Command {
    const assignments: [string, Word][] = [];
    const words: Word[] = [];
    const redirects: Redirect[] = [];
    for (this.skipBlanks(); ; this.skipBlanks()) {
      if (this.redirect(redirects)) continue;
      const word = this.reader.word();
      if (!word) break;
      const assignment = words.length === 0 ? parseAssignment(word) : undefined;
      if (assignment) {
        assignments.push(assignment);
      } else {
        words.push(word);
      }
    }
    if (assignments.length + words.length + redirects.length === 0) throw this.unexpected();
    return { kind: "simple", assignments, words, redirects };
  }

  private redirect(redirects: Redirect[]): boolean {
    const { reader } = this;
    const found = reader.match(REDIRECT);
    if (found === undefined) return false;

    const operator = found.replace(/^\d+/, "");
    const number = found.slice(0, -operator.length);
    this.skipBlanks();
    const target = reader.word();
    if (!target) throw this.unexpected();

    const from = number ? Number(number) : operator.startsWith("<") ? 0 : 1;
    if (operator.startsWith("<<")) {
      const end = target.map((part) => (part.kind === "text" ? part.text : "")).join("");
      const redirect = { from, kind: "<<" as const, target };
      redirects.push(redirect);
      this.pendingHereDocuments.push({
        redirect,
        end,
        literal: target.some(({ quoted }) => quoted),
        withoutTabs: operator === "<<-",
      });
    } else if (operator.startsWith("&")) {
      const output: Part = { kind: "text", quoted: true, text: "1" };
      redirects.push(
        { from: 1, kind: operator === "&>>" ? ">>" : ">", target },
        { from: 2, kind: "&", target: [output] },
      );
    } else {
      redirects.push({ from, kind: operator.endsWith("&") ? "&" : (operator as ">"), target });
    }
    return true;
  }
}

/**
 * Parses a word of the form "NAME=value", which sets a variable if it precedes a command's name.
 */
function parseAssignment([first, ...rest]: Word): [string, Word] | undefined {
  const name =
    first?.kind === "text" && !first.quoted ? ASSIGNMENT.exec(first.text)?.[1] : undefined;
  if (name === undefined || first?.kind !== "text") return undefined;
  const text = first.text.slice(name.length + 1);
  return [name, text === "" ? rest : [{ ...first, text }, ...rest]];
}
