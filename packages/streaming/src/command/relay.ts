import type { SpdyConnection } from "../spdy/connection.ts";
import type { SpdyStream } from "../spdy/stream.ts";
import type { CommandClient, CommandStatus } from "./client.ts";
import type { StreamOptions } from "./spdy.ts";

/**
 * The protocol for kubelet connections. Every kubelet supports it, and it reports the exit status
 * as a Status object.
 */
export const RELAY_PROTOCOL = "v4.channel.k8s.io";

/**
 * Opens the streams to the kubelet and proxies them to the client, with backpressure in both
 * directions. Resolves when the client has received the exit status or has disconnected.
 */
export async function relayCommand(
  client: CommandClient,
  kubelet: SpdyConnection,
  requested: StreamOptions,
): Promise<void> {
  const ended = new Promise<void>((resolve) => {
    // Let the listeners for the last frames run first.
    kubelet.onClose(() => setImmediate(resolve));
    client.onClose(() => {
      kubelet.destroy();
      resolve();
    });
  });

  const open = (name: string) => kubelet.open(new Map([["streamtype", name]]));
  const outcome = collect(await open("error"));
  if (requested.stdin) forwardStdin(client, kubelet, await open("stdin"));

  const output: Promise<void>[] = [];
  for (const name of ["stdout", "stderr"] as const) {
    if (!requested[name]) continue;
    const stream = await open(name);
    stream.onData((data) => {
      if (!client[name](data)) kubelet.hold(client);
    });
    output.push(new Promise((resolve) => stream.onEnd(resolve)));
  }
  client.onDrain(() => kubelet.release(client));

  if (requested.tty) {
    const resize = await open("resize");
    client.onResize(({ width, height }) =>
      resize.write(Buffer.from(`${JSON.stringify({ Width: width, Height: height })}\n`)),
    );
  }
  client.resume();

  const status = await Promise.race([
    Promise.all([outcome, ...output]).then(([text]) => parseStatus(text)),
    ended.then(() => LOST),
  ]);
  client.finish(status);
  kubelet.close();
}

function forwardStdin(client: CommandClient, kubelet: SpdyConnection, stdin: SpdyStream): void {
  client.onStdin((data) => {
    if (!stdin.write(data)) client.pause();
  });
  client.onStdinEnd(() => stdin.end());
  kubelet.onDrain(() => client.resume());
}

const MAX_OUTCOME_BYTES = 1024 * 1024;

function collect(stream: SpdyStream): Promise<string> {
  let text = "";
  stream.onData((data) => {
    if (text.length < MAX_OUTCOME_BYTES) text += data;
  });
  return new Promise((resolve) => stream.onEnd(() => resolve(text)));
}

const failure = (
  message: string,
): CommandStatus & { metadata: object; reason: string; code: number } => ({
  metadata: {},
  status: "Failure",
  message,
  reason: "InternalError",
  code: 500,
});

const LOST = failure(
  "Internal error occurred: the connection to the kubelet ended before the command did",
);

function parseStatus(text: string): CommandStatus {
  try {
    return JSON.parse(text) as CommandStatus;
  } catch {
    return failure(`Internal error occurred: the kubelet sent a malformed status: ${text}`);
  }
}
