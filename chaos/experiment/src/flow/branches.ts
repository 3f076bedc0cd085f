import { CompileError, compile, EvaluationError, INT, type Program, STRING } from "@flotilla/cel";
import type { Branch } from "./types.ts";

/** The variables available to the expressions of a task's branches. */
export interface TaskResult {
  exitCode: number;
  /** The container's log, trimmed. */
  stdout: string;
}

/**
 * Compiles a branch's expression as CEL. Chaos Mesh's expressions look like CEL, and those in its
 * documentation mean the same in both.
 */
const compileExpression = (expression: string): Program =>
  compile(expression, { variables: { exitCode: INT, stdout: STRING } });

export class InvalidExpressionError extends Error {
  override name = "InvalidExpressionError";
}

/**
 * Compiles a branch's CEL expression to check it.
 * @throws InvalidExpressionError unless a branch's expression compiles and yields a boolean
 */
export function validateExpression(expression: string): void {
  try {
    const { type } = compileExpression(expression);
    if (type.kind === "simple" && type.name === "bool") return;
  } catch (error) {
    if (!(error instanceof CompileError)) throw error;
    throw new InvalidExpressionError(error.message, { cause: error });
  }
  throw new InvalidExpressionError("must be a boolean expression, such as exitCode == 0");
}

/**
 * Returns whether a branch's condition holds for a task's result. An expression that fails for this
 * result, for example by a division by zero, doesn't hold.
 */
export function holds({ expression }: Branch, result: TaskResult): boolean {
  if (!expression) return true;
  try {
    return compileExpression(expression).evaluate({ ...result }) === true;
  } catch (error) {
    if (error instanceof EvaluationError) return false;
    throw error;
  }
}
