import type { Readable, Writable } from "node:stream";
import { type CommandClient, exitStatus } from "@flotilla/streaming";
import type { Session } from "../backend.ts";

/**
 * How long an attached client still gets output after closing its stdin, if the container's stdin
 * stays open for other clients. It is then detached. The delay lets
 * `echo input | kubectl attach -i` show the response.
 */
export const LAST_OUTPUT_MS = 5_000;

/** Runs one exec or attach. The client gets the exit status last, after all output. */
export async function serveSession(
  client: CommandClient,
  open: () => Promise<Session>,
): Promise<void> {
  let closed = false;
  let session: Session | undefined;
  client.onClose(() => {
    closed = true;
    session?.abandon();
  });

  try {
    session = await open();
  } catch (error) {
    client.finish(internalError((error as Error).message));
    return;
  }
  if (closed) return session.abandon();

  const { stdin, stdout, stderr, resize, done } = session;
  const output = Promise.all([
    pump(stdout, client, (data) => client.stdout(data)),
    pump(stderr, client, (data) => client.stderr(data)),
  ]);

  if (stdin) {
    client.onStdin((data) => writeWithBackpressure(client, stdin, data));
    client.onStdinEnd(() => stdin.end());
  }
  client.onResize(({ width, height }) => resize(width, height));
  client.resume();

  const outcome = await done.then(exitStatus, (error: Error) => internalError(error.message));
  await output;
  client.finish(outcome);
}

/**
 * Copies a stream to the client, no faster than the client reads. Resolves at the end of the
 * stream.
 */
function pump(
  source: Readable | undefined,
  client: CommandClient,
  send: (data: Buffer) => boolean,
): Promise<void> {
  if (!source) return Promise.resolve();
  client.onDrain(() => source.resume());
  source.on("data", (data: Buffer) => {
    if (!send(data)) source.pause();
  });
  return new Promise((resolve) => {
    for (const event of ["end", "close", "error"]) source.on(event, () => resolve());
    client.onClose(() => resolve());
  });
}

/** Writes to the command's stdin, with backpressure on the client. */
function writeWithBackpressure(client: CommandClient, sink: Writable, data: Buffer): void {
  if (sink.writableEnded || sink.destroyed || sink.write(data)) return;
  client.pause();
  const resume = () => {
    sink.off("drain", resume);
    sink.off("close", resume);
    client.resume();
  };
  sink.once("drain", resume);
  sink.once("close", resume);
}

function internalError(message: string): object {
  return { metadata: {}, status: "Failure", message, reason: "InternalError", code: 500 };
}
