import type { Status } from "@flotilla/api";
import { readJson } from "@flotilla/base";
import { openChannel } from "../kubectl/web-socket.ts";

/** The channels of the remote command protocol. A message's first byte is its channel. */
const CHANNEL = { stdin: 0, stdout: 1, stderr: 2, status: 3, resize: 4, close: 255 } as const;
/**
 * The supported versions of the remote command protocol. Only v5 can close stdin. containerd 1 has
 * v4.
 */
const PROTOCOLS = ["v5.channel.k8s.io", "v4.channel.k8s.io"];

/**
 * Connects this process's standard streams to a command in a container.
 * @throws Error if the command fails
 */
export async function streamCommand(
  url: string,
  options: { stdin: boolean; tty: boolean },
): Promise<void> {
  const { stdin, stdout, stderr } = process;
  const socket = await openChannel(url, { headers: {}, protocols: PROTOCOLS, tls: {} });

  const send = (channel: number, data: Uint8Array) =>
    socket.send(Buffer.concat([Buffer.of(channel), data]));
  const resize = () =>
    send(
      CHANNEL.resize,
      Buffer.from(JSON.stringify({ Width: stdout.columns, Height: stdout.rows })),
    );

  const isRaw = options.stdin && options.tty && stdin.isTTY;
  if (isRaw) stdin.setRawMode(true);
  if (options.tty && stdout.isTTY) {
    stdout.on("resize", resize);
    resize();
  }
  if (options.stdin) {
    stdin.on("data", (data: Buffer) => send(CHANNEL.stdin, data));
    stdin.on("end", () => send(CHANNEL.close, Buffer.of(CHANNEL.stdin)));
  }

  let status: Status | undefined;
  for await (const message of socket.messages) {
    const data = message.subarray(1);
    if (message[0] === CHANNEL.stdout) {
      stdout.write(data);
    } else if (message[0] === CHANNEL.stderr) {
      stderr.write(data);
    } else if (message[0] === CHANNEL.status && data.length > 0) {
      status = readJson<Status>(Buffer.from(data).toString());
    }
  }

  if (isRaw) stdin.setRawMode(false);
  if (options.stdin) stdin.destroy();
  if (status?.status === "Success") return;

  const code = status?.details?.causes?.find(({ reason }) => reason === "ExitCode")?.message;
  const reason = code
    ? `command terminated with exit code ${code}`
    : (status?.message ?? "the connection was closed");
  throw new Error(`execing command in container: ${reason}`);
}
