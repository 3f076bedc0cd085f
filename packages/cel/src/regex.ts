/** Regular expressions in the syntax of RE2, which run in linear time. */
import {
  compilePattern,
  RegexBudgetError,
  RegexSizeError,
  testPattern,
  withRegexBudget,
} from "@flotilla/api/custom/regex.ts";
import { findFrom } from "@flotilla/api/custom/regex-search.ts";
import { EvaluationError, WorkLimitError } from "./errors.ts";
import type { Evaluation } from "./evaluation.ts";

const MAX_PATTERN_CHARS = 10_000;

const isLimitError = (error: unknown): error is Error =>
  error instanceof RegexBudgetError || error instanceof RegexSizeError;

/**
 * Compiles a regular expression for use in a CEL expression.
 * @throws EvaluationError with the message of Go's regexp; RegexBudgetError; RegexSizeError
 */
export function compileRegex(pattern: string): ReturnType<typeof compilePattern> {
  if (pattern.length > MAX_PATTERN_CHARS) throw new RegexSizeError();
  try {
    return compilePattern(pattern);
  } catch (error) {
    throw isLimitError(error)
      ? error
      : new EvaluationError((error as Error).message, { cause: error });
  }
}

/**
 * Runs a function within the evaluation's budget for regular expressions. Upstream's costs only
 * depend on the length of a pattern, so its real work is limited separately.
 * @throws WorkLimitError
 */
function limited<T>(evaluation: Evaluation, run: () => T): T {
  try {
    return withRegexBudget(evaluation.regexBudget, run);
  } catch (error) {
    throw isLimitError(error) ? new WorkLimitError(error.message, { cause: error }) : error;
  }
}

export function matches(text: string, pattern: string, evaluation: Evaluation): boolean {
  chargeRegex(text, pattern, evaluation);
  return limited(evaluation, () => testPattern(compileRegex(pattern), text));
}

/**
 * Charges for matching, as in upstream: a tenth of the text's length times a quarter of the
 * pattern's length.
 */
function chargeRegex(text: string, pattern: string, evaluation: Evaluation): void {
  evaluation.charge(Math.ceil((text.length + 1) / 10) * Math.ceil(pattern.length / 4));
}

/** Returns the matches from left to right, without overlaps. There are at most `max`. */
export function findAll(
  text: string,
  pattern: string,
  max: number,
  evaluation: Evaluation,
): string[] {
  chargeRegex(text, pattern, evaluation);
  return limited(evaluation, () => search(text, pattern, max, evaluation));
}

function search(text: string, pattern: string, max: number, evaluation: Evaluation): string[] {
  const compiled = compileRegex(pattern);
  evaluation.workOnItems(text.length);
  const runes = Array.from(text, (char) => char.codePointAt(0)!);
  const found: string[] = [];
  let from = 0;
  let lastEnd = -1;
  while (found.length < max && from <= runes.length) {
    const match = findFrom(compiled, runes, from, { meter: evaluation });
    if (!match) break;
    const { start, end } = match;
    // As in Go, an empty match directly after another match doesn't count.
    if (!(start === end && start === lastEnd)) {
      found.push(
        runes
          .slice(start, end)
          .map((rune) => String.fromCodePoint(rune))
          .join(""),
      );
    }
    lastEnd = end;
    from = end > start ? end : end + 1;
  }
  return found;
}
