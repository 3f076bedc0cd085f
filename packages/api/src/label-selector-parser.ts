/**
 * Parses label selectors with the grammar and the messages of upstream's apimachinery/pkg/labels
 * (selector.go).
 */
import { MAX_REQUIREMENTS } from "./limits.ts";
import { labelValueErrors, qualifiedNameErrors } from "./names.ts";
import type { Requirement, SelectorOperator } from "./selectors.ts";

/** The maximum number of tokens in a selector. It is enough for a set of 50,000 values. */
const MAX_TOKENS = 100_000;
const SYMBOLS = "=!(),><";
const BINARY_OPERATORS: readonly SelectorOperator[] = ["in", "notin", "=", "==", "!=", "gt", "lt"];
const OPERATOR_TOKENS: Record<string, SelectorOperator> = {
  in: "in",
  notin: "notin",
  "=": "=",
  "==": "==",
  "!=": "!=",
  ">": "gt",
  "<": "lt",
};

interface Token {
  type: "identifier" | "symbol" | "end" | "error";
  text: string;
}

const END: Token = { type: "end", text: "" };

/** Thrown when a label selector is malformed. The message is upstream's. */
export class SelectorSyntaxError extends Error {}

/**
 * Parses a label selector, and returns its requirements sorted by key.
 * @throws SelectorSyntaxError
 */
export function parseRequirements(text: string): Requirement[] {
  return new Parser(tokens(text))
    .parse()
    .sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0));
}

/** Returns why a label selector is malformed, or undefined if it can be parsed. */
export function findLabelSelectorProblem(text: string): string | undefined {
  try {
    parseRequirements(text);
    return undefined;
  } catch (error) {
    if (error instanceof SelectorSyntaxError) return error.message;
    throw error;
  }
}

function tokens(text: string): Token[] {
  const found: Token[] = [];
  let at = 0;

  while (at < text.length) {
    if (found.length > MAX_TOKENS) {
      throw new SelectorSyntaxError(`the selector has more than ${MAX_TOKENS} tokens`);
    }

    const char = text.charAt(at);
    if (/\s/.test(char)) {
      at++;
    } else if (SYMBOLS.includes(char)) {
      const two = text.slice(at, at + 2);
      const symbol = two === "==" || two === "!=" ? two : char;
      found.push({ type: "symbol", text: symbol });
      at += symbol.length;
    } else {
      let end = at;
      while (
        end < text.length &&
        !SYMBOLS.includes(text.charAt(end)) &&
        !/\s/.test(text.charAt(end))
      ) {
        end++;
      }
      found.push({ type: "identifier", text: text.slice(at, end) });
      at = end;
    }
  }

  found.push(END);
  return found;
}

class Parser {
  private readonly tokens: Token[];
  private at = 0;

  constructor(list: Token[]) {
    this.tokens = list;
  }

  parse(): Requirement[] {
    const requirements: Requirement[] = [];
    for (;;) {
      const token = this.peek();
      if (token.type === "end") return requirements;
      if (requirements.length >= MAX_REQUIREMENTS) {
        throw new SelectorSyntaxError(
          `the selector has more than ${MAX_REQUIREMENTS} requirements`,
        );
      }
      if (!startsRequirement(token)) {
        throw new SelectorSyntaxError(
          `found '${token.text}', expected: !, identifier, or 'end of string'`,
        );
      }

      try {
        requirements.push(this.requirement());
      } catch (error) {
        if (error instanceof SelectorSyntaxError) {
          throw new SelectorSyntaxError(`unable to parse requirement: ${error.message}`, {
            cause: error,
          });
        }
        throw error;
      }

      const next = this.take();
      if (next.type === "end") return requirements;
      if (next.text !== ",") {
        throw new SelectorSyntaxError(`found '${next.text}', expected: ',' or 'end of string'`);
      }

      const after = this.peek();
      if (!startsRequirement(after)) {
        throw new SelectorSyntaxError(`found '${after.text}', expected: identifier after ','`);
      }
    }
  }

  private requirement(): Requirement {
    let token = this.take();
    const negated = isSymbol(token, "!");
    if (negated) token = this.take();
    if (token.type !== "identifier") {
      throw new SelectorSyntaxError(`found '${token.text}', expected: identifier`);
    }
    const key = token.text;
    check("key", key, qualifiedNameErrors(key));
    const next = this.peek();
    if (negated) return { key, operator: "!", values: [] };
    if (next.type === "end" || isSymbol(next, ",")) return { key, operator: "exists", values: [] };
    return this.comparison(key);
  }

  private comparison(key: string): Requirement {
    const token = this.take();
    const operator = OPERATOR_TOKENS[token.text];
    if (operator === undefined) {
      throw new SelectorSyntaxError(
        `found '${token.text}', expected: ${BINARY_OPERATORS.join(", ")}`,
      );
    }
    const values = operator === "in" || operator === "notin" ? this.values() : [this.exactValue()];
    values.forEach((value, index) => {
      check(`values[${index}][${key}]`, value, labelValueErrors(value));
    });
    if (
      (operator === "gt" || operator === "lt") &&
      !values.every((value) => /^[+-]?[0-9]+$/.test(value))
    ) {
      throw new SelectorSyntaxError(
        `values[0]: Invalid value: ${JSON.stringify(values[0])}: for 'Gt', 'Lt' operators, the value must be an integer`,
      );
    }
    return { key, operator, values: [...new Set(values)].sort() };
  }

  private values(): string[] {
    const open = this.take();
    if (!isSymbol(open, "(")) throw new SelectorSyntaxError(`found '${open.text}' expected: '('`);
    const values: string[] = [];
    if (isSymbol(this.peek(), ")")) {
      this.take();
      throw new SelectorSyntaxError(
        "values: Invalid value: []: for 'in', 'notin' operators, values set can't be empty",
      );
    }
    for (;;) {
      const token = this.take();
      if (token.type === "identifier") {
        values.push(token.text);
      } else if (isSymbol(token, ",") || isSymbol(token, ")")) {
        values.push(""); // "(a,)" and "(,a)" also name the empty value
        this.at--;
      } else {
        throw new SelectorSyntaxError(`found '${token.text}', expected: ',', ')' or identifier`);
      }
      const next = this.take();
      if (isSymbol(next, ")")) return values;
      if (!isSymbol(next, ",")) {
        throw new SelectorSyntaxError(`found '${next.text}', expected: ',' or ')'`);
      }
    }
  }

  private exactValue(): string {
    const token = this.peek();
    if (token.type === "end" || isSymbol(token, ",")) return "";
    this.take();
    if (token.type !== "identifier") {
      throw new SelectorSyntaxError(`found '${token.text}', expected: identifier`);
    }
    return token.text;
  }

  private peek(): Token {
    return this.tokens[this.at] ?? END;
  }

  /** Returns the next token. The end token is never skipped, so that there is always a next one. */
  private take(): Token {
    const token = this.tokens[this.at] ?? END;
    if (token.type !== "end") this.at++;
    return token;
  }
}

const isSymbol = (token: Token, text: string): boolean =>
  token.type === "symbol" && token.text === text;
const startsRequirement = (token: Token): boolean =>
  token.type === "identifier" || isSymbol(token, "!");

function check(field: string, value: string, errors: readonly string[]): void {
  if (errors.length > 0) {
    throw new SelectorSyntaxError(
      `${field}: Invalid value: ${JSON.stringify(value)}: ${errors.join("; ")}`,
    );
  }
}
