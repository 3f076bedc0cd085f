import { CompileError, compile, EvaluationError, INT, type Program, STRING } from "@flotilla/cel";
import type { Branch } from "./types.ts";

/** The variables available to the expressions of a task's branches. */
export interface TaskResult {
  exitCode: number;
  /** The container's log, trimmed. */
  stdout: string;
}

/** Chaos Mesh's expressions look like CEL, and those in its documentation mean the same in both. */
const compileExpression = (expression: string): Program =>
  compile(expression, { variables: { exitCode: INT, stdout: STRING } });

/** Returns why an expression is invalid, or undefined if it is valid. */
export function expressionError(expression: string | undefined): string | undefined {
  if (!expression) return undefined;
  try {
    const { type } = compileExpression(expression);
    return type.kind === "simple" && type.name === "bool"
      ? undefined
      : "must be a boolean expression, such as exitCode == 0";
  } catch (error) {
    if (error instanceof CompileError) return error.message;
    throw error;
  }
}

/**
 * Whether a branch follows a task. An expression that fails for this result, for example by a
 * division by zero, doesn't hold.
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
