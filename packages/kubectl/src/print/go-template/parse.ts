import { CommandError } from "../../errors.ts";
import { quote, unquote } from "../go-text.ts";
import { GoNumber } from "../go-values.ts";
import { isFunction } from "./functions.ts";
import { lex, type Token, type TokenType } from "./lex.ts";
import type { Command, Node, Operand, Pipe } from "./nodes.ts";

export interface Template {
  readonly text: string;
  readonly nodes: readonly Node[];
  /** The templates that `define` and `block` have made. */
  readonly defined: ReadonlyMap<string, readonly Node[]>;
}

/** The template's name in error messages. */
export const NAME = "output";

/**
 * Parses a Go template.
 * @throws CommandError with the message of Go's text/template
 */
export function parseGoTemplate(text: string): Template {
  const parser = new Parser(lex(text));
  return { text, nodes: parser.parse(), defined: parser.defined };
}

type End = "end" | "else";
const OPERANDS: readonly TokenType[] = [
  "bool",
  "char",
  "dot",
  "field",
  "identifier",
  "number",
  "string",
  "variable",
];
const LITERALS: readonly string[] = ["constant", "dot", "nil"];

class Parser {
  readonly defined = new Map<string, readonly Node[]>();
  private readonly tokens: readonly Token[];
  private next = 0;
  /** How far the tokens have been read. Errors name the line there. */
  private furthest = 0;
  private variables = ["$"];
  private ranges = 0;
  private actionLine = 0;

  constructor(tokens: readonly Token[]) {
    this.tokens = tokens;
  }

  parse(): Node[] {
    const nodes: Node[] = [];
    while (this.peek().type !== "end") {
      if (
        this.peek().type === "open" &&
        this.isKeyword("define", this.token(this.afterSpace(this.next + 1)))
      ) {
        this.define();
      } else {
        const node = this.textOrAction();
        if (node === "end" || node === "else") throw this.error(`unexpected {{${node}}}`);
        if (node) nodes.push(node);
      }
    }
    return nodes;
  }

  private define(): void {
    this.take();
    this.nextNonSpace();
    const name = this.templateName("define clause");
    this.expectClose("define clause");
    this.body(name, "define clause");
  }

  /** Parses a nested template, which has its own variable scope. */
  private body(name: string, context: string): void {
    const { variables, ranges } = this;
    [this.variables, this.ranges] = [["$"], 0];
    const { nodes, end } = this.list();
    [this.variables, this.ranges] = [variables, ranges];
    if (end !== "end") throw this.error(`unexpected {{${end}}} in ${context}`);
    const isEmpty = (list: readonly Node[]) =>
      list.every((node) => node.type === "text" && node.text.trim() === "");
    const before = this.defined.get(name);
    if (before && !isEmpty(before) && !isEmpty(nodes)) {
      throw this.error(`template: multiple definition of template ${quote(name)}`);
    }
    if (!before || isEmpty(before)) this.defined.set(name, nodes);
  }

  private list(): { nodes: Node[]; end: End } {
    const nodes: Node[] = [];
    while (this.peek().type !== "end") {
      const node = this.textOrAction();
      if (node === "end" || node === "else") return { nodes, end: node };
      nodes.push(node);
    }
    throw this.error("unexpected EOF");
  }

  private textOrAction(): Node | End {
    const token = this.take();
    if (token.type === "text") return { type: "text", text: token.text };
    if (token.type !== "open") throw this.unexpected(token, "input");
    this.actionLine = token.line;
    const node = this.action();
    this.actionLine = 0;
    return node;
  }

  private action(): Node | End {
    const token = this.nextNonSpace();
    const { text } = token;
    if (token.type !== "keyword" || text === "nil") {
      this.back();
      return { type: "print", pipe: this.pipe("command") };
    }

    switch (text) {
      case "if":
      case "with":
      case "range":
        return this.control(text);
      case "end":
        this.expectClose("end");
        return text;
      case "else":
        // The parser of the control structure reads the word after it: {{else if …}}.
        if (
          !this.isKeyword("if", this.peekNonSpace()) &&
          !this.isKeyword("with", this.peekNonSpace())
        ) {
          this.expectClose("else");
        }
        return text;
      case "break":
      case "continue": {
        const after = this.nextNonSpace();
        if (after.type !== "close") throw this.unexpected(after, `{{${text}}}`);
        if (this.ranges === 0) throw this.error(`{{${text}}} outside {{range}}`);
        return { type: text };
      }
      case "template":
        return this.call();
      case "block":
        return this.block();
      default:
        throw this.unexpected(token, "command");
    }
  }

  private control(type: "if" | "with" | "range"): Node {
    const variables = this.variables.length;
    const pipe = this.pipe(type);
    const inside = type === "range" ? 1 : 0;
    this.ranges += inside;
    const { nodes: list, end } = this.list();
    this.ranges -= inside;
    let fallback: readonly Node[] = [];
    if (end === "else" && type !== "range" && this.isKeyword(type, this.peekNonSpace())) {
      this.nextNonSpace();
      fallback = [this.control(type)];
    } else if (end === "else") {
      const rest = this.list();
      if (rest.end !== "end") throw this.error(`expected end; found {{${rest.end}}}`);
      fallback = rest.nodes;
    }
    this.variables.length = variables;
    return { type, pipe, list, fallback };
  }

  private call(): Node {
    const { at } = this.peekNonSpace();
    const name = this.templateName("template clause");
    if (this.peekNonSpace().type === "close") {
      this.nextNonSpace();
      return { type: "template", at, name, pipe: undefined };
    }
    return { type: "template", at, name, pipe: this.pipe("template clause") };
  }

  private block(): Node {
    const { at } = this.peekNonSpace();
    const name = this.templateName("block clause");
    const pipe = this.pipe("block clause");
    this.body(name, "block clause");
    return { type: "template", at, name, pipe };
  }

  private templateName(context: string): string {
    const token = this.nextNonSpace();
    if (token.type !== "string") throw this.unexpected(token, context);
    return this.unquote(token.text);
  }

  private pipe(context: string, end: "close" | ")" = "close"): Pipe {
    const { at } = this.peekNonSpace();
    const { variables, assigns } = this.declarations(context);
    const commands: Command[] = [];
    for (;;) {
      const token = this.nextNonSpace();
      if (token.type === end || (end === ")" && token.text === end)) break;
      if (!OPERANDS.includes(token.type) && token.text !== "(" && token.text !== "nil") {
        throw this.unexpected(token, context);
      }
      this.back();
      commands.push(this.command());
    }
    if (commands.length === 0) throw this.error(`missing value for ${context}`);
    const literal = commands.findIndex(
      ({ words: [first] }, stage) => stage > 0 && first && LITERALS.includes(first.type),
    );
    if (literal > 0) throw this.error(`non executable command in pipeline stage ${literal + 1}`);
    return { type: "pipe", at, variables, assigns, commands };
  }

  /** Reads `$a :=`, `$a =` or, for range, `$a, $b :=`. */
  private declarations(context: string): { variables: string[]; assigns: boolean } {
    const variables: string[] = [];
    for (;;) {
      const start = this.next;
      const { type, text } = this.peekNonSpace();
      if (type !== "variable") return { variables, assigns: false };
      this.nextNonSpace();
      const after = this.peekNonSpace().text;
      if (after !== "=" && after !== ":=" && after !== ",") {
        this.next = start;
        return { variables, assigns: false };
      }
      this.nextNonSpace();
      variables.push(text);
      this.variables.push(text);
      if (after !== ",") return { variables, assigns: after === "=" };
      if (context !== "range" || variables.length > 1) {
        throw this.error(`too many declarations in ${context}`);
      }
      const next = this.peekNonSpace();
      if (next.type !== "variable" && next.type !== "close" && next.text !== ")") {
        throw this.error("range can only initialize variables");
      }
    }
  }

  private command(): Command {
    const { at } = this.peekNonSpace();
    const words: Operand[] = [];
    for (;;) {
      this.peekNonSpace();
      const operand = this.operand();
      if (operand) words.push(operand);
      const token = this.take();
      if (token.type === "space") continue;
      if (token.type === "close" || token.text === ")") {
        this.back();
      } else if (token.text !== "|") {
        throw this.unexpected(token, "operand");
      }
      if (words.length === 0) throw this.error("empty command");
      return { type: "command", at, words };
    }
  }

  private operand(): Operand | undefined {
    const term = this.term();
    if (!term || this.peek().type !== "field") return term;
    const { at } = this.peek();
    const names: string[] = [];
    while (this.peek().type === "field") names.push(this.take().text.slice(1));
    if (LITERALS.includes(term.type)) {
      throw this.error(
        `unexpected . after term ${quote("text" in term ? term.text : term.type === "dot" ? "." : "nil")}`,
      );
    }
    if (term.type === "field" || term.type === "variable") {
      return { ...term, at, names: [...term.names, ...names] };
    }
    return { type: "chain", at, from: term, names };
  }

  private term(): Operand | undefined {
    const token = this.nextNonSpace();
    const { type, text, at } = token;

    switch (type) {
      case "identifier":
        if (!isFunction(text)) throw this.error(`function ${quote(text)} not defined`);
        return { type: "function", at, name: text };
      case "dot":
        return { type, at };
      case "field":
        return { type, at, names: [text.slice(1)] };
      case "variable":
        if (!this.variables.includes(text)) throw this.error(`undefined variable ${quote(text)}`);
        return { type, at, name: text, names: [] };
      case "bool":
        return { type: "constant", at, text, value: text === "true" };
      case "number":
      case "char":
        return { type: "constant", at, text, value: this.number(text) };
      case "string":
        return { type: "constant", at, text, value: this.unquote(text) };
    }

    if (text === "nil") return { type: "nil", at };
    if (text === "(") return this.pipe("parenthesized pipeline", ")");
    this.back();
    return undefined;
  }

  private unquote(text: string): string {
    const value = unquote(text);
    if (value === undefined) throw this.error("invalid syntax");
    return value;
  }

  private number(text: string): GoNumber {
    if (text.startsWith("'")) {
      const value = unquote(text);
      const code = value?.codePointAt(0);
      if (code === undefined || value !== String.fromCodePoint(code)) {
        throw this.error(`malformed character constant: ${text}`);
      }
      return new GoNumber(code, "int");
    }
    const value = Number(text.replaceAll("_", "").replace(/^([-+]?)0(\d+)$/, "$10o$2"));
    const signed = /^[-+]0[xob]/i.test(text)
      ? Number(text.slice(1)) * (text[0] === "-" ? -1 : 1)
      : value;
    if (Number.isNaN(signed) || !/\d/.test(text)) {
      throw this.error(`illegal number syntax: ${quote(text)}`);
    }
    return new GoNumber(signed, /^[-+]?0x/i.test(text) || !/[.eE]/.test(text) ? "int" : "float64");
  }

  private expectClose(context: string): void {
    const token = this.nextNonSpace();
    if (token.type !== "close") throw this.unexpected(token, context);
  }

  private readonly isKeyword = (word: string, { type, text }: Token): boolean =>
    type === "keyword" && text === word;

  private token(at: number): Token {
    return this.tokens[Math.min(at, this.tokens.length - 1)]!;
  }

  private take(): Token {
    this.furthest = Math.max(this.furthest, this.next);
    return this.token(this.next++);
  }

  private peek(): Token {
    this.furthest = Math.max(this.furthest, this.next);
    return this.token(this.next);
  }

  private back(): void {
    this.next--;
  }

  private afterSpace(at: number): number {
    return this.token(at).type === "space" ? at + 1 : at;
  }

  private nextNonSpace(): Token {
    this.next = this.afterSpace(this.next);
    return this.take();
  }

  private peekNonSpace(): Token {
    this.next = this.afterSpace(this.next);
    return this.peek();
  }

  private unexpected(token: Token, context: string): CommandError {
    const { type, text, line } = token;
    if (type !== "error") return this.error(`unexpected ${tokenText(token)} in ${context}`);
    if (this.actionLine === 0 || this.actionLine === line) return this.error(text);
    return this.error(
      `${text}${text.endsWith(" action") ? "" : " in action"} started at ${NAME}:${this.actionLine}`,
    );
  }

  private error(message: string): CommandError {
    return new CommandError(`template: ${NAME}:${this.token(this.furthest).line}: ${message}`);
  }
}

function tokenText({ type, text }: Token): string {
  if (type === "end") return "EOF";
  if (type === "keyword") return `<${text}>`;
  const chars = [...text];
  return chars.length > 10 ? `${quote(chars.slice(0, 10).join(""))}...` : quote(text);
}
