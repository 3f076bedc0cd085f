// The workload protocol: the runner writes each invocation to a client's stdin as one line of JSON,
// and the client prints one line with the outcome. docs/guides/workloads.md specifies it.
import type { ClientOperation, Invocation, ModelName, Value } from "@flotilla/checkers";
import { boundedOutput } from "../watch/output.ts";
import type { Replica } from "./replicas.ts";

const MAX_TEXT_LENGTH = 200;

/** An invocation, or the question which server leads the data of a key. */
export type Request = Omit<Invocation, "f"> & { f: Invocation["f"] | "leader" };

export type Completion = Pick<ClientOperation, "type" | "value" | "error" | "node" | "term">;

/** Thrown when a client has printed an invalid completion. */
export class ProtocolError extends Error {
  override name = "ProtocolError";
}

/**
 * Formats an invocation for a client. The fields are always in this order and without spaces, so
 * that a shell script can parse them.
 */
export const invocationLine = (
  index: number,
  { f, key, final, value }: Request,
  replica?: Replica,
): string =>
  `${JSON.stringify({ type: "invoke", index, f, key, final, replica: replica?.ip, port: replica?.port, value })}\n`;

/**
 * Returns the fields of a completion, or undefined for any other line, which is the client's log.
 */
export function completionFields(line: string): Record<string, unknown> | undefined {
  if (!line.trimStart().startsWith("{")) return undefined;
  try {
    const fields: Record<string, unknown> = JSON.parse(line);
    // A JSON logger may have a type "info", too.
    return fields["type"] === "ok" ||
      fields["type"] === "fail" ||
      (fields["type"] === "info" && "index" in fields)
      ? fields
      : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/**
 * Validates the completion of an invocation.
 * @throws ProtocolError
 */
export function parseCompletion(
  fields: Record<string, unknown>,
  index: number,
  invocation: Request,
  model: ModelName,
  replica?: Replica,
): Completion {
  // Without this check, one line too many would attribute every later outcome to the wrong
  // operation.
  if (fields["index"] !== index) {
    throw new ProtocolError(`expected the index ${index}, but got ${brief(fields)}`);
  }
  const type = fields["type"] === "ok" ? "ok" : fields["type"] === "fail" ? "fail" : "info";

  // A client that ignores `replica` reads the primary each time, and all replicas would seem to
  // agree.
  if (replica && type === "ok" && fields["node"] !== replica.ip) {
    throw new ProtocolError(
      `expected the node ${replica.ip} for a read of that replica, but got ${brief(fields)}`,
    );
  }

  const isList = model === "set" || (model === "queue" && invocation.f === "read");
  const hasResult = type === "ok" && (invocation.f === "read" || invocation.f === "dequeue");
  const text = (name: "error" | "node" | "term") => {
    const value = fields[name] ?? "";
    return value === "" ? {} : { [name]: brief(value) };
  };

  return {
    type,
    value: hasResult ? parseResult(fields, isList) : invocation.value,
    ...text("error"),
    ...text("node"),
    ...text("term"),
  };
}

const isInteger = (value: unknown): value is number => Number.isSafeInteger(value);

function parseResult(fields: Record<string, unknown>, isList: boolean): Value {
  const { value } = fields;
  if (isList) {
    if (Array.isArray(value) && value.every(isInteger)) return value;
    throw new ProtocolError(
      `expected a value that is an array of integers, but got ${brief(fields)}`,
    );
  }
  if (value === null || isInteger(value)) return value;
  throw new ProtocolError(`expected a value that is an integer or null, but got ${brief(fields)}`);
}

/** Formats a value as one short line that is safe to print. */
const brief = (value: unknown): string =>
  boundedOutput(
    (typeof value === "string" ? value : JSON.stringify(value)).slice(0, MAX_TEXT_LENGTH),
  ).replace(/\s+/g, " ");
