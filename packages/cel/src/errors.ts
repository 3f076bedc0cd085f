/** The errors of expressions: at compile time, at run time, and when the cost limit is exceeded. */

export interface Issue {
  /** The offset in the expression in UTF-16 units. */
  at: number;
  message: string;
}

/**
 * Thrown when an expression has syntax or type errors. `message` has the layout of cel-go's error
 * printer.
 */
export class CompileError extends Error {
  override name = "CompileError";
  readonly issues: readonly Issue[];

  constructor(expression: string, issues: readonly Issue[]) {
    super(reportAll(expression, issues));
    this.issues = issues;
  }
}

/**
 * Thrown when an evaluation fails, for example because of a missing key, a division by zero or a
 * missing overload. `||` and `&&` may ignore such an error.
 */
export class EvaluationError extends Error {
  override name = "EvaluationError";

  /**
   * Creates the error without a stack trace. An expression can cause and ignore 100,000 errors, and
   * their traces would take most of the time.
   */
  constructor(message: string, options?: ErrorOptions) {
    const limit: unknown = Reflect.get(Error, "stackTraceLimit");
    Reflect.set(Error, "stackTraceLimit", 0);
    super(message, options);
    Reflect.set(Error, "stackTraceLimit", limit);
  }
}

/** Thrown when the cost limit is exceeded. No operator ignores this error. */
export class CostError extends Error {
  override name = "CostError";

  constructor(reason = "actual cost limit exceeded", options?: ErrorOptions) {
    super(`operation cancelled: ${reason}`, options);
  }
}

/** Thrown when a limit that upstream doesn't have is exceeded. */
export class WorkLimitError extends CostError {
  override name = "WorkLimitError";

  constructor(detail: string, options?: ErrorOptions) {
    super(`Flotilla's own cost limit exceeded: ${detail}`, options);
  }
}

/**
 * As in cel-go, a message has at most this many errors. Each repeats its line of the expression, so
 * their size is limited, too.
 */
const MAX_REPORTS = 100;
const MAX_REPORTS_CHARS = 100_000;

function reportAll(expression: string, issues: readonly Issue[]): string {
  const reports: string[] = [];
  let chars = 0;
  for (const issue of issues) {
    if (reports.length >= MAX_REPORTS || chars >= MAX_REPORTS_CHARS) break;
    const text = report(expression, issue);
    reports.push(text);
    chars += Math.max(text.length, expression.length);
  }
  if (reports.length < issues.length) {
    reports.push(`${issues.length - reports.length} more errors were truncated`);
  }
  return reports.join("\n");
}

function report(expression: string, { at, message }: Issue): string {
  if (expression === "") return `ERROR: <input>:1:0: ${message}`;
  const prefix = expression.slice(0, at);
  const line = prefix.split("\n").length;
  const column = [...prefix.slice(prefix.lastIndexOf("\n") + 1)].length;
  const text = expression.split("\n")[line - 1] ?? "";
  // Below characters that aren't ASCII, the marks are wide, too.
  const characters = [...text];
  const dots = characters.slice(0, column).map((char) => (isWide(char) ? "．" : "."));
  const mark = isWide(characters[column]) ? "＾" : "^";
  return `ERROR: <input>:${line}:${column + 1}: ${message}\n | ${text.replaceAll("\t", " ")}\n | ${dots.join("")}${mark}`;
}

const isWide = (char = ""): boolean => char > "\x7f";
