/**
 * The exec and attach client, over a WebSocket with the v5.channel.k8s.io protocol: a message's
 * first byte is its channel.
 */
import type { Status } from "@flotilla/api";
import { readJson } from "@flotilla/base";
import type { Call } from "../command.ts";
import { concatBytes } from "../concat-bytes.ts";
import { CommandError, PlainError } from "../errors.ts";
import type { Query } from "../server/server.ts";

const STDIN = 0;
const STDOUT = 1;
const STDERR = 2;
const RESULT = 3;
/** Signals that a channel is closed. The next byte is the channel. */
const CLOSE = 255;
const PROTOCOLS = ["v5.channel.k8s.io", "v4.channel.k8s.io"];

export interface RemoteOptions {
  readonly path: string;
  readonly query: Query;
  readonly command: readonly string[];
  /** Whether to forward stdin. */
  readonly stdin: boolean;
  /** The key sequence that detaches from the container and leaves it running. */
  readonly detachKeys?: Uint8Array;
}

/**
 * Resolves when the process exits with code 0 or the user detaches.
 * @throws PlainError with the exit code
 */
export async function runRemote(
  { env, server }: Pick<Call, "env" | "server">,
  { path, query, command, stdin, detachKeys }: RemoteOptions,
): Promise<void> {
  // `command` is repeated once per argument, so it goes into the path instead of `query`.
  const parameters = new URLSearchParams();
  for (const arg of command) parameters.append("command", arg);
  const commandQuery = command.length > 0 ? `?${parameters}` : "";
  const channel = await server.upgrade(
    path + commandQuery,
    { ...query, stdin: stdin || undefined, stdout: true, stderr: true },
    PROTOCOLS,
  );

  const stop = () => channel.close();
  env.signal.addEventListener("abort", stop);
  const leaveRawMode = stdin && query["tty"] ? env.terminal?.enterRawMode() : undefined;
  const keys = leaveRawMode && detachKeys ? untilDetached(env.stdin, detachKeys, stop) : env.stdin;
  if (stdin) void sendInput(keys, channel);

  let result: Status | undefined;
  try {
    for await (const message of channel.messages) {
      const content = message.subarray(1);
      if (message[0] === STDOUT && content.length > 0) {
        env.print(content);
      } else if (message[0] === STDERR && content.length > 0) {
        env.printErr(new TextDecoder().decode(content));
      } else if (message[0] === RESULT && content.length > 0) {
        result = readJson<Status>(new TextDecoder().decode(content));
      }
    }
  } finally {
    env.signal.removeEventListener("abort", stop);
    leaveRawMode?.();
    channel.close();
  }
  if (result?.status === "Failure") throw toCommandError(result);
}

/**
 * Forwards keys until the detach sequence is typed. As upstream, a partial match is buffered until
 * the next key.
 */
async function* untilDetached(
  keys: AsyncIterable<Uint8Array> | undefined,
  sequence: Uint8Array,
  detach: () => void,
): AsyncGenerator<Uint8Array> {
  let matched = 0;
  for await (const chunk of keys ?? []) {
    const passed: number[] = [];
    for (const key of chunk) {
      if (key !== sequence[matched]) {
        passed.push(...sequence.subarray(0, matched));
        matched = key === sequence[0] ? 1 : 0;
        if (matched === 0) passed.push(key);
      } else if (++matched === sequence.length) {
        return detach();
      }
    }
    if (passed.length > 0) yield Uint8Array.from(passed);
  }
}

async function sendInput(
  keys: AsyncIterable<Uint8Array> | undefined,
  channel: { send(message: Uint8Array): void },
): Promise<void> {
  if (keys) {
    for await (const chunk of keys) channel.send(concatBytes([Uint8Array.of(STDIN), chunk]));
  }
  channel.send(Uint8Array.from([CLOSE, STDIN]));
}

function toCommandError({ message = "", details }: Status): CommandError {
  const code = details?.causes?.find(({ reason }) => reason === "ExitCode")?.message;
  return code === undefined
    ? new CommandError(message)
    : new PlainError(`command terminated with exit code ${code}`, Number(code));
}
