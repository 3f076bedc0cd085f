import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import type { Clock } from "@flotilla/base";
import { SpdyConnection } from "../spdy/connection.ts";
import { negotiateProtocol, switchToSpdy } from "../spdy/handshake.ts";
import type { SpdyStream } from "../spdy/stream.ts";
import { type CommandClient, type CommandStatus, parseSize, type TerminalSize } from "./client.ts";
import { COMMAND_PROTOCOLS, encodeOutcome, supportsResize } from "./protocols.ts";

/** The time a client has to open its streams after the upgrade, as upstream. */
const STREAM_CREATION_TIMEOUT_MS = 30_000;

export interface StreamOptions {
  stdin: boolean;
  stdout: boolean;
  stderr: boolean;
  tty: boolean;
}

/**
 * Completes the upgrade and waits until the client has opened its streams.
 * @throws UpgradeError if negotiation fails; Error if the streams aren't opened
 */
export function acceptSpdyCommand(
  clock: Clock,
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  expected: StreamOptions,
): Promise<CommandClient> {
  const protocol = negotiateProtocol(request, COMMAND_PROTOCOLS, "channel.k8s.io");
  switchToSpdy(socket, protocol);

  const { tty, ...streams } = expected;
  const names = [
    "error",
    ...Object.entries({ ...streams, resize: tty && supportsResize(protocol) })
      .filter(([, requested]) => requested)
      .map(([name]) => name),
  ];

  return new Promise((resolve, reject) => {
    const opened = new Map<string, SpdyStream>();
    const timer = clock.setTimeout(() => {
      socket.destroy();
      reject(new Error("timed out waiting for client to create streams"));
    }, STREAM_CREATION_TIMEOUT_MS);
    socket.on("close", () => {
      timer.cancel();
      reject(new Error("the client disconnected before opening its streams"));
    });

    const connection = new SpdyConnection(socket, head, (stream) => {
      const name = stream.headers.get("streamtype") ?? "";
      // Data on an unexpected stream is dropped.
      if (!names.includes(name)) return stream.onData(() => {});
      opened.set(name, stream);
      if (!names.every((name) => opened.has(name))) return;
      timer.cancel();
      resolve(new SpdyCommand(connection, opened, protocol));
    });
  });
}

class SpdyCommand implements CommandClient {
  private readonly connection: SpdyConnection;
  private readonly streams: ReadonlyMap<string, SpdyStream>;
  private readonly protocol: string;

  constructor(
    connection: SpdyConnection,
    streams: ReadonlyMap<string, SpdyStream>,
    protocol: string,
  ) {
    this.connection = connection;
    this.streams = streams;
    this.protocol = protocol;
    this.pause();
  }

  stdout(data: Buffer): boolean {
    return this.streams.get("stdout")?.write(data) ?? true;
  }

  stderr(data: Buffer): boolean {
    return this.streams.get("stderr")?.write(data) ?? true;
  }

  finish(status: CommandStatus): void {
    this.streams.get("error")?.write(encodeOutcome(this.protocol, status));
    for (const stream of this.streams.values()) stream.end();
  }

  onStdin(listener: (data: Buffer) => void): void {
    this.streams.get("stdin")?.onData(listener);
  }

  onStdinEnd(listener: () => void): void {
    this.streams.get("stdin")?.onEnd(listener);
  }

  onResize(listener: (size: TerminalSize) => void): void {
    this.streams.get("resize")?.onData((data) => {
      for (const line of data.toString().split("\n")) {
        const size = line === "" ? undefined : parseSize(Buffer.from(line));
        if (size) listener(size);
      }
    });
  }

  onDrain(listener: () => void): void {
    this.connection.onDrain(listener);
  }

  onClose(listener: () => void): void {
    this.connection.onClose(listener);
  }

  pause(): void {
    this.connection.hold(this);
  }

  resume(): void {
    this.connection.release(this);
  }
}
