import type { Node } from "./ast.ts";
import { parse } from "./parser.ts";

/**
 * Returns whether a valid expression reads a field of a variable, as `claims.email` does, also with
 * `?` or has().
 */
export function readsField(expression: string, variable: string, field: string): boolean {
  const visit = (part: unknown): boolean => {
    if (typeof part !== "object" || part === null) return false;
    const node = part as Node;
    const reads = (node.kind === "select" || node.kind === "test") && node.field === field;
    return (
      (reads && node.operand.kind === "ident" && node.operand.name === variable) ||
      Object.values(part).some(visit)
    );
  };
  return visit(parse(expression));
}
