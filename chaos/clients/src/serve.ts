import { type Clock, errorMessage, raceTimeout } from "@flotilla/base";
import type { Outcome } from "@flotilla/checkers";
import { type Connection, RejectedError, type Request, type Result } from "./connection.ts";

/** The extra time for a final read, which returns all data. The runner allows ten extra seconds. */
const FINAL_READ_EXTRA_MS = 7000;

export interface ServeDeps {
  clock: Clock;
  timeoutMs: number;
  connect: (first: Request, signal: AbortSignal) => Promise<Connection>;
  print: (line: string) => void;
}

async function respond(connection: Connection, { f, ...fields }: Request): Promise<Result> {
  if (f !== "leader") return connection.execute({ f, ...fields });
  if (!connection.findLeader) throw new RejectedError("this client can't find a leader");
  return { node: await connection.findLeader() };
}

/**
 * Performs the invocations one after another, and prints their completions. After an error, it
 * reconnects for the next one.
 */
export async function serve(
  lines: AsyncIterable<string>,
  { clock, timeoutMs, connect, print }: ServeDeps,
): Promise<void> {
  let connection: Connection | undefined;
  let lifetime = new AbortController();
  let replica: string | undefined;
  const disconnect = () => {
    lifetime.abort();
    lifetime = new AbortController();
    connection = undefined;
  };

  for await (const line of lines) {
    const { index, ...invocation }: Request & { index: number } = JSON.parse(line);
    const complete = (type: Outcome, fields: object) =>
      print(JSON.stringify({ type, index, ...fields }));
    const limitMs = timeoutMs + (invocation.final ? FINAL_READ_EXTRA_MS : 0);
    const deadlineMs = clock.monotonic() + limitMs;
    const withDeadline = <T>(promise: Promise<T>, what: string) =>
      raceTimeout(clock, deadlineMs - clock.monotonic(), promise, () => {
        throw new Error(`no ${what} within ${limitMs} ms`);
      });

    if (connection && invocation.replica !== replica) disconnect();
    replica = invocation.replica;
    try {
      connection ??= await withDeadline(connect(invocation, lifetime.signal), "connection");
      const { isMismatch, ...result } = await withDeadline(
        respond(connection, invocation),
        "response",
      );
      complete(isMismatch ? "fail" : "ok", { ...result, ...(replica && { node: replica }) });
    } catch (error) {
      const hadNoEffect = !connection || invocation.f === "read" || error instanceof RejectedError;
      complete(hadNoEffect ? "fail" : "info", { error: errorMessage(error) || String(error) });
      disconnect();
    }
  }
  lifetime.abort();
}
