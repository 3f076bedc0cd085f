/**
 * Builds the syntax tree from tokens, following the precedence of operators. It also recognizes
 * macros.
 */
import type { MessageField, Node } from "./ast.ts";
import { CompileError, type Issue } from "./errors.ts";
import { isReserved, type Token, tokenize } from "./lexer.ts";
import { memberMacro } from "./macros.ts";

/**
 * The deepest nesting that is allowed, as in cel-go. The limit is needed because the later steps
 * are recursive.
 */
const MAX_DEPTH = 250;
/** The longest expression in code points, as in upstream. */
const MAX_LENGTH = 100_000;
/** The longest chain such as a+b+c…, because a chain is a deep tree as well. */
const MAX_CHAIN = 1_000;

const RELATIONS = new Set(["==", "!=", "<", "<=", ">", ">=", "in"]);

/**
 * Parses a CEL expression into a syntax tree.
 * @param binds whether cel.bind is a macro
 * @throws CompileError with the first syntax error
 */
export function parse(text: string, binds = false): Node {
  if (text.length > MAX_LENGTH) {
    throw new CompileError("", [
      {
        at: 0,
        message: `expression code point size exceeds limit: size: ${text.length}, limit ${MAX_LENGTH}`,
      },
    ]);
  }
  const issues: Issue[] = [];
  const tokens = tokenize(text, issues);
  try {
    const node = new Parser(text, tokens, binds).parseAll();
    if (issues.length === 0) return node;
  } catch (error) {
    if (!(error instanceof CompileError)) throw error;
    for (const issue of error.issues) issues.push(issue);
  }
  throw new CompileError(
    text,
    issues.sort((a, b) => a.at - b.at),
  );
}

class Parser {
  private readonly text: string;
  private readonly tokens: Token[];
  private readonly binds: boolean;
  private next = 0;
  private depth = 0;

  constructor(text: string, tokens: Token[], binds: boolean) {
    this.binds = binds;
    this.text = text;
    this.tokens = tokens;
  }

  parseAll(): Node {
    const node = this.expression();
    if (this.peek.kind !== "end") this.unexpected("<EOF>");
    return node;
  }

  private get peek(): Token {
    return this.tokens[this.next]!;
  }

  /** Returns the next token and moves on, unless it is the end. */
  private take(): Token {
    const token = this.peek;
    if (token.kind !== "end") this.next++;
    return token;
  }

  private is(text: string): boolean {
    const token = this.peek;
    return token.kind === "op" && token.text === text;
  }

  private accept(text: string): Token | undefined {
    return this.is(text) ? this.take() : undefined;
  }

  private expect(text: string): Token {
    return this.accept(text) ?? this.unexpected(`'${text}'`);
  }

  /** Expects the end of a list or a map, where another element might follow, too. */
  private expectEnd(bracket: string): void {
    if (this.accept(bracket)) return;
    const afterComma = this.tokens[this.next - 1]?.text === ",";
    this.unexpected(afterComma ? `'${bracket}'` : `{'${bracket}', ','}`);
  }

  /** Returns whether the text ends where an expression could begin. */
  private get atEnd(): boolean {
    return this.peek.kind === "end";
  }

  private fail(at: number, message: string): never {
    throw new CompileError(this.text, [{ at, message }]);
  }

  /**
   * Formats the error like cel-go's parser, which tries to recover by dropping the token if the
   * next one fits, or by assuming a missing bracket or colon.
   * @param expected the expected tokens, by default the start of an expression
   */
  private unexpected(expected = EXPRESSION): never {
    const token = this.peek;
    const next = this.tokens[this.next + 1];
    const fits =
      expected === EXPRESSION
        ? startsExpression(next)
        : expected.includes(next?.kind === "end" ? "<EOF>" : `'${next?.text}'`);
    if (next && fits) {
      this.fail(token.at, `Syntax error: extraneous input '${token.text}' expecting ${expected}`);
    }
    const isMissing =
      expected === "':'"
        ? startsExpression(token)
        : ["')'", "']'", "'}'"].includes(expected) && token.kind === "end";
    if (isMissing) this.fail(token.at, `Syntax error: missing ${expected} at '${token.text}'`);
    const issue = (at: Token) => ({
      at: at.at,
      message: `Syntax error: mismatched input '${at.text}' expecting ${expected}`,
    });
    // After a token that can't begin an expression, the parser still looks for one.
    const keepsScanning =
      expected === EXPRESSION && next?.kind === "end" && !")]}".includes(token.text);
    throw new CompileError(this.text, [issue(token), ...(keepsScanning ? [issue(next)] : [])]);
  }

  private nested<T>(parse: () => T): T {
    if (++this.depth > MAX_DEPTH) {
      this.fail(this.peek.at, `expression recursion limit exceeded: ${MAX_DEPTH}`);
    }
    try {
      return parse();
    } finally {
      this.depth--;
    }
  }

  private expression(): Node {
    return this.nested(() => {
      const test = this.logical("or");
      const at = this.accept("?");
      if (!at) return test;
      const then = this.logical("or");
      this.expect(":");
      return { kind: "conditional", at: at.at, test, then, otherwise: this.expression() };
    });
  }

  private logical(kind: "or" | "and"): Node {
    const parseOperand = (): Node =>
      kind === "or" ? this.logical("and") : this.binary(RELATIONS, () => this.sum());
    const first = parseOperand();
    const operator = kind === "or" ? "||" : "&&";
    if (!this.is(operator)) return first;
    const terms = [first];
    const { at } = this.peek;
    while (this.accept(operator)) terms.push(parseOperand());
    return { kind, at, terms };
  }

  private sum(): Node {
    return this.binary(SUMS, () => this.binary(PRODUCTS, () => this.unary()));
  }

  private binary(operators: ReadonlySet<string>, parseOperand: () => Node): Node {
    let left = parseOperand();
    for (let chain = 0; this.peek.kind === "op" && operators.has(this.peek.text); chain++) {
      const { text, at } = this.take();
      if (chain >= MAX_CHAIN) this.fail(at, `expression recursion limit exceeded: ${MAX_CHAIN}`);
      left = {
        kind: "call",
        at,
        name: text === "in" ? "@in" : `_${text}_`,
        target: undefined,
        args: [left, parseOperand()],
      };
    }
    return left;
  }

  private unary(): Node {
    const token = this.peek;
    for (const operator of ["!", "-"] as const) {
      let count = 0;
      while (this.accept(operator)) count++;
      if (count === 0) continue;

      return this.nested(() => {
        const { kind, value } = this.peek;
        if (
          operator === "-" &&
          count === 1 &&
          kind === "const" &&
          (typeof value === "bigint" || typeof value === "number")
        ) {
          this.next++;
          return this.suffixes({ kind: "const", at: token.at, value: -value });
        }

        const operand = this.member();
        // Two equal operators cancel each other out: --x is x.
        return count % 2 === 0
          ? operand
          : {
              kind: "call",
              at: token.at,
              name: `${operator}_`,
              target: undefined,
              args: [operand],
            };
      });
    }

    return this.member();
  }

  private member(): Node {
    return this.suffixes(this.primary());
  }

  private suffixes(first: Node): Node {
    let node = first;
    for (let chain = 0; ; chain++) {
      const token = this.peek;
      if (chain > MAX_CHAIN) {
        this.fail(token.at, `expression recursion limit exceeded: ${MAX_CHAIN}`);
      }
      if (this.accept(".") || this.accept(".?")) {
        node = this.selection(node, token);
      } else if (this.accept("[") || this.accept("[?")) {
        if (this.atEnd) this.unexpected(EXPRESSION.replace("'!', ", "'!', '?', "));
        const index = this.expression();
        this.expect("]");
        node = { kind: "index", at: token.at, operand: node, index, optional: token.text === "[?" };
      } else {
        return node;
      }
    }
  }

  private selection(operand: Node, dot: Token): Node {
    const name = this.take();
    const optional = dot.text === ".?";
    if (name.kind !== "ident" && name.kind !== "quoted") {
      this.fail(
        name.at,
        `Syntax error: no viable alternative at input '${dot.text}${name.kind === "end" ? "" : name.text}'`,
      );
    }
    if (name.kind === "quoted") this.fail(name.at, "unsupported syntax: '`'");
    if (optional || !this.is("(")) {
      return { kind: "select", at: dot.at, operand, field: name.text, optional };
    }
    const open = this.peek;
    const args = this.arguments();
    const macro = memberMacro(operand, name.text, args, open.at, this.binds);
    if (macro && "message" in macro) this.fail(macro.at, macro.message);
    return macro ?? { kind: "call", at: open.at, name: name.text, target: operand, args };
  }

  private arguments(): Node[] {
    this.expect("(");
    const args: Node[] = [];
    if (this.atEnd) this.unexpected(EXPRESSION.replace("'(', ", "'(', ')', "));
    while (!this.is(")")) {
      args.push(this.expression());
      if (!this.accept(",")) break;
      if (this.is(")")) this.unexpected();
    }
    this.expect(")");
    return args;
  }

  private primary(): Node {
    const token = this.peek;
    if (token.kind === "const") {
      this.next++;
      if (token.value === 2n ** 63n) this.fail(token.at, "invalid int literal");
      return { kind: "const", at: token.at, value: token.value! };
    }

    if (this.accept("(")) {
      const inner = this.expression();
      this.expect(")");
      return inner;
    }
    if (this.accept("[")) return this.list(token.at, { optionalFirst: false });
    if (this.accept("[?")) return this.list(token.at, { optionalFirst: true });
    if (this.accept("{")) return this.map(token.at);

    const rooted = this.accept(".") !== undefined;
    const name = this.peek;
    if (name.kind !== "ident" && rooted) {
      this.fail(
        name.at,
        `Syntax error: no viable alternative at input '.${name.kind === "end" ? "" : name.text}'`,
      );
    }
    if (name.kind !== "ident") this.unexpected();

    this.next++;
    if (isReserved(name.text)) this.fail(name.at, `reserved identifier: ${name.text}`);

    if (this.is("(")) return this.globalCall(name);
    if (this.isMessage()) return this.message(name);
    return { kind: "ident", at: name.at, name: rooted ? `.${name.text}` : name.text };
  }

  private globalCall(name: Token): Node {
    const open = this.peek;
    const args = this.arguments();
    const [only] = args;
    if (name.text !== "has" || !only || args.length > 1) {
      return { kind: "call", at: open.at, name: name.text, target: undefined, args };
    }
    if (only.kind !== "select" || only.optional) {
      this.fail(only.at, "invalid argument to has() macro");
    }
    return { kind: "test", at: open.at, operand: only.operand, field: only.field };
  }

  private list(at: number, { optionalFirst }: { optionalFirst: boolean }): Node {
    const elements: { node: Node; optional: boolean }[] = [];
    let optional = optionalFirst;
    if (this.atEnd) this.unexpected(FIRST_ELEMENT);
    const isEmpty = this.accept(",");
    while (!isEmpty && !this.is("]") && !this.is(",") && !this.atEnd) {
      if (this.accept("?")) optional = true;
      elements.push({ node: this.expression(), optional });
      optional = false;
      if (!this.accept(",")) break;
    }
    this.expectEnd("]");
    return { kind: "list", at, elements };
  }

  private map(at: number): Node {
    const entries: { key: Node; value: Node; optional: boolean }[] = [];
    if (this.atEnd) this.unexpected(FIRST_ENTRY);
    const isEmpty = this.accept(",");
    while (!isEmpty && !this.is("}") && !this.is(",") && !this.atEnd) {
      const optional = this.accept("?") !== undefined;
      const key = this.expression();
      this.expect(":");
      entries.push({ key, value: this.expression(), optional });
      if (!this.accept(",")) break;
    }
    this.expectEnd("}");
    return { kind: "map", at, entries };
  }

  /**
   * Tells whether an object literal `Name{` or `a.b.Name{` follows, without consuming any tokens.
   */
  private isMessage(): boolean {
    let at = this.next;
    while (this.tokens[at]?.text === "." && this.tokens[at + 1]?.kind === "ident") at += 2;
    return this.tokens[at]?.kind === "op" && this.tokens[at]?.text === "{";
  }

  private message(first: Token): Node {
    let name = first.text;
    while (this.accept(".")) name += `.${this.take().text}`;
    const open = this.expect("{");
    const fields: MessageField[] = [];
    if (this.atEnd) this.unexpected("{'}', ',', '?', IDENTIFIER, ESC_IDENTIFIER}");
    while (!this.is("}")) {
      const optional = this.accept("?") !== undefined;
      const field = this.take();
      if (field.kind !== "ident" && field.kind !== "quoted") this.unexpected("IDENTIFIER");
      const { at } = this.expect(":");
      fields.push({ name: field.text, at, value: this.expression(), optional });
      if (!this.accept(",")) break;
    }
    this.expectEnd("}");
    return { kind: "message", at: open.at, name, fields };
  }
}

/** What an expression can begin with. */
const EXPRESSION =
  "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}";
const AFTER_BRACKET = EXPRESSION.replace("'-', '!', ", "',', '-', '!', '?', ");
const FIRST_ELEMENT = AFTER_BRACKET.replace("'[', ", "'[', ']', ");
const FIRST_ENTRY = AFTER_BRACKET.replace("'{', ", "'{', '}', ");
const startsExpression = (token: Token | undefined): boolean =>
  token !== undefined &&
  (token.kind === "const" ||
    token.kind === "ident" ||
    (token.kind === "op" && "[{(.-!".includes(token.text)));

const SUMS = new Set(["+", "-"]);
const PRODUCTS = new Set(["*", "/", "%"]);
