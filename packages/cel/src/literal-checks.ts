/** Checks arguments that are constants, so that a wrong one causes an error at compile time. */
import type { Node } from "./ast.ts";
import type { Compiler } from "./compiler.ts";
import { parseClauses, typeProblem } from "./library/format.ts";
import { compileRegex } from "./regex.ts";
import { parseDuration, parseTimestamp } from "./time.ts";
import { isDyn, typeText } from "./types.ts";

/** The functions that parse a string, each with the position of that argument. */
const PARSERS = new Map<string, [number, (text: string) => unknown]>([
  ["matches", [1, compileRegex]],
  ["find", [1, compileRegex]],
  ["findAll", [1, compileRegex]],
  ["duration", [0, parseDuration]],
  ["timestamp", [0, parseTimestamp]],
]);

const getStringLiteral = (node: Node | undefined): string | undefined =>
  node?.kind === "const" && typeof node.value === "string" ? node.value : undefined;

/**
 * Reports a call's literal argument if the function could never parse it, such as a malformed
 * format string.
 * @param args the arguments of a call of the function `name`. A receiver is the first one
 */
export function checkLiterals(
  compiler: Compiler,
  name: string,
  at: number,
  args: readonly Node[],
): void {
  if (name === "format") return checkFormat(compiler, at, args);
  const [index, parse] = PARSERS.get(name) ?? [];
  const argument = index === undefined ? undefined : args[index];
  if (!argument) return;
  const text = getStringLiteral(argument);
  try {
    if (text !== undefined) parse?.(text);
  } catch {
    // The parsers have different error classes, and each only fails for malformed text.
    compiler.issue(argument.at, `invalid ${name} argument`);
  }
}

function checkFormat(compiler: Compiler, at: number, [receiver, list]: readonly Node[]): void {
  const text = getStringLiteral(receiver);
  if (text === undefined || list?.kind !== "list") return;
  const { elements } = list;
  const report = (where: number, message: string) => void compiler.issue(where, message);
  let used = 0;
  try {
    for (const verb of parseClauses(text, elements.length)) {
      const { node } = elements[used++]!;
      const type = compiler.types.get(node)!;
      const problem = isDyn(type)
        ? undefined
        : typeProblem(verb, typeText(type).replace(/\(.*/, ""), { mayBeSpecial: true });
      if (problem) return report(node.at, problem);
    }
  } catch (error) {
    return report(at, (error as Error).message);
  }
  if (used < elements.length) {
    report(
      at,
      `too many arguments supplied to string.format (expected ${used}, got ${elements.length})`,
    );
  }
}
