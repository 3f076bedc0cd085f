import { ScriptError } from "./syntax.ts";

/** Operators, from lowest to highest precedence. */
const LEVELS: readonly (readonly string[])[] = [
  ["||"],
  ["&&"],
  ["==", "!="],
  ["<=", ">=", "<", ">"],
  ["+", "-"],
  ["*", "/", "%"],
];

const OPERATIONS: Record<string, (a: number, b: number) => number | boolean> = {
  "||": (a, b) => a !== 0 || b !== 0,
  "&&": (a, b) => a !== 0 && b !== 0,
  "==": (a, b) => a === b,
  "!=": (a, b) => a !== b,
  "<=": (a, b) => a <= b,
  ">=": (a, b) => a >= b,
  "<": (a, b) => a < b,
  ">": (a, b) => a > b,
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => Math.trunc(a / b),
  "%": (a, b) => a % b,
};

/**
 * Evaluates an arithmetic expansion, $((…)).
 * @param value returns a variable's value
 * @throws ScriptError
 */
export function compute(text: string, value: (name: string) => string | undefined): number {
  const tokens = text.match(/\d+|[A-Za-z_]\w*|\|\||&&|[=!<>]=|\S/g) ?? [];
  let at = 0;

  const parseUnary = (): number => {
    const token = tokens[at++];
    if (token === "-") return -parseUnary();
    if (token === "+") return parseUnary();
    if (token === "!") return Number(parseUnary() === 0);
    if (token === "(") {
      const inner = parseBinary(0);
      if (tokens[at++] !== ")") throw new ScriptError("arithmetic syntax error");
      return inner;
    }

    if (token === undefined || !/^\w/.test(token)) throw new ScriptError("arithmetic syntax error");
    const number = Number(/^\d/.test(token) ? token : value(token) || 0);
    if (!Number.isInteger(number)) throw new ScriptError("arithmetic syntax error");
    return number;
  };

  const parseBinary = (depth: number): number => {
    const operators = LEVELS[depth];
    if (!operators) return parseUnary();
    let left = parseBinary(depth + 1);
    for (
      let operator = tokens[at];
      operator !== undefined && operators.includes(operator);
      operator = tokens[at]
    ) {
      at++;
      const right = parseBinary(depth + 1);
      if (right === 0 && (operator === "/" || operator === "%")) {
        throw new ScriptError("divide by zero");
      }
      left = Number(OPERATIONS[operator]!(left, right));
    }
    return left;
  };

  if (tokens.length === 0) return 0;
  const result = parseBinary(0);
  if (at < tokens.length) throw new ScriptError("arithmetic syntax error");
  return result;
}
