import { ApiError, type StatusCause } from "@flotilla/api";

/** A failure that a command reports. Its text is printed after "error: ". */
export class CommandError extends Error {
  override name = "CommandError";
  readonly code: number;

  constructor(message: string, code = 1, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** An error whose message is printed without a prefix. An empty message only sets the exit code. */
export class PlainError extends CommandError {
  override name = "PlainError";
}

/** An error in the middle of printing. The output up to that point is printed too. */
export class PartlyPrintedError extends CommandError {
  override name = "PartlyPrintedError";
  readonly printed: string;

  constructor(message: string, printed: string) {
    super(message);
    this.printed = printed;
  }
}

/** An aggregate of errors. Each is printed on its own line, without the "error: " prefix. */
export class AggregateCommandError extends Error {
  override name = "AggregateCommandError";
  readonly errors: readonly unknown[];

  constructor(errors: readonly unknown[]) {
    super(
      errors.length === 1
        ? formatError(errors[0])
        : `[${[...new Set(errors.map(formatError))].join(", ")}]`,
    );
    this.errors = errors;
  }
}

/** Thrown when the API server can't be reached. */
export class ConnectionError extends Error {
  override name = "ConnectionError";
  readonly server: string;

  constructor(server: string, cause: Error) {
    super(cause.message, { cause });
    this.server = server;
  }
}

export const formatError = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

/** Throws the collected errors, if any: a single one as it is, several as an aggregate. */
export function throwAll(errors: readonly unknown[]): void {
  if (errors.length === 0) return;
  throw errors.length === 1 ? errors[0] : new AggregateCommandError(errors);
}

/**
 * Returns an error about the arguments. Its second line names the command whose help explains them.
 */
export const usageError = (path: string, message: string): CommandError =>
  new CommandError(`${message}\nSee '${path} -h' for help and examples`);

/** Returns what was printed before a failure. */
export function printedBefore(thrown: unknown): string {
  if (thrown instanceof AggregateCommandError) return thrown.errors.map(printedBefore).join("");
  return thrown instanceof PartlyPrintedError ? thrown.printed : "";
}

/** Returns what kubectl prints about a failure, and its exit code. */
export function report(thrown: unknown): { text: string; code: number } {
  const error =
    thrown instanceof AggregateCommandError && thrown.errors.length === 1
      ? thrown.errors[0]
      : thrown;
  if (error instanceof ApiError && error.reason === "Invalid") {
    return { text: invalidText(error), code: 1 };
  }
  if (error instanceof AggregateCommandError) {
    return { text: error.errors.map((each) => `${formatErrorLine(each)}\n`).join(""), code: 1 };
  }
  if (error instanceof PlainError) return { text: withNewline(error.message), code: error.code };
  const standard = standardText(error);
  if (standard !== undefined) return { text: withNewline(standard), code: 1 };
  const message = formatError(error);
  return {
    text: withNewline(message.startsWith("error: ") ? message : `error: ${message}`),
    code: error instanceof CommandError ? error.code : 1,
  };
}

const withNewline = (text: string): string =>
  text === "" || text.endsWith("\n") ? text : `${text}\n`;

const formatErrorLine = (error: unknown): string => standardText(error) ?? formatError(error);

function standardText(error: unknown): string | undefined {
  if (error instanceof ApiError) {
    if (error.reason === "Unauthorized") {
      return `error: You must be logged in to the server (${error.message})`;
    }
    return error.reason
      ? `Error from server (${error.reason}): ${error.message}`
      : `Error from server: ${error.message}`;
  }
  if (!(error instanceof ConnectionError)) return undefined;
  if (/refused|ECONNREFUSED/.test(error.message)) {
    return `The connection to the server ${parseHost(error.server)} was refused - did you specify the right host or port?`;
  }
  return `Unable to connect to the server: ${error.message}`;
}

const parseHost = (server: string): string => server.replace(/^\w+:\/\//, "").replace(/\/.*$/, "");

/** Formats an Invalid error. If several fields are invalid, each gets its own line. */
function invalidText({ status: { message = "", details } }: ApiError): string {
  const { kind = "", name = "", causes = [] } = details ?? {};
  const named = kind !== "" || name !== "";
  const head = named ? `The ${kind} ${JSON.stringify(name)} is invalid` : "The request is invalid";
  if (causes.length === 0) {
    return withNewline(!named && message !== "" ? `${head}: ${message}` : head);
  }
  const lines = [...new Set(causes.map(causeText))];
  return lines.length === 1
    ? `${head}: ${lines[0]}\n`
    : `${head}: \n${lines.map((line) => `* ${line}\n`).join("")}`;
}

const causeText = ({ field = "", message = "" }: StatusCause): string => `${field}: ${message}`;
