import type { Readable, Writable } from "node:stream";
import { type CommandClient, exitStatus } from "@flotilla/streaming";
import type { Session } from "../backend.ts";

/**
 * How long an attached client still gets output after its own input has ended, if the container's input stays open for other clients.
 * Then the client is detached. The delay lets `echo question | kubectl attach -i` show the answer.
 */
export const LAST_OUTPUT_MS = 5_000;

/** Runs one exec or attach. The client gets the exit status last, after all output. */
export async function serveSession(client: CommandClient, open: () => Promise<Session>): Promise<void> {
  let gone = false;
  let session: Session | undefined;
  client.onClose(() => {
    gone = true;
    session?.abandon();
  });
  try {
    session = await open();
  } catch (error) {
    client.finish(internalError((error as Error).message));
    return;
  }
  if (gone) return session.abandon();
  const { stdin, stdout, stderr, resize, done } = session;
  const output = Promise.all([pump(stdout, client, (data) => client.stdout(data)), pump(stderr, client, (data) => client.stderr(data))]);
  if (stdin) {
    client.onStdin((data) => writeHeldBack(client, stdin, data));
    client.onStdinEnd(() => stdin.end());
  }
  client.onResize(({ width, height }) => resize(width, height));
  client.resume();
  const outcome = await done.then(exitStatus, (error: Error) => internalError(error.message));
  await output;
  client.finish(outcome);
}

/** Copies a stream to the client, no faster than the client reads. Resolves at the end of the stream. */
function pump(source: Readable | undefined, client: CommandClient, send: (data: Buffer) => boolean): Promise<void> {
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

/** Writes input to the command. If the command doesn't read fast enough, the client is paused until it does. */
function writeHeldBack(client: CommandClient, sink: Writable, data: Buffer): void {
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
