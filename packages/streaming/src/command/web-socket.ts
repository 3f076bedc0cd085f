import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { type Channels, CLOSE, channelServer } from "../web-socket/channels.ts";
import { type CommandClient, type CommandStatus, parseSize, type TerminalSize } from "./client.ts";
import { COMMAND_PROTOCOLS, encodeOutcome } from "./protocols.ts";

const [STDIN, STDOUT, STDERR, ERROR, RESIZE] = [0, 1, 2, 3, 4] as const;

const accept = channelServer([
  ...COMMAND_PROTOCOLS,
  "v4.base64.channel.k8s.io",
  "base64.channel.k8s.io",
]);

/** Accepts a client that wants a command's streams as channels of a WebSocket. */
export async function acceptWebSocketCommand(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): Promise<CommandClient> {
  return new WebSocketCommand(await accept(request, socket, head));
}

/** A client that has each stream as a channel. */
export class WebSocketCommand implements CommandClient {
  private readonly channels: Channels;
  private stdinListener: (data: Buffer) => void = () => {};
  private stdinEndListener = () => {};
  private resizeListener: (size: TerminalSize) => void = () => {};

  constructor(channels: Channels) {
    this.channels = channels;
    channels.onMessage((channel, data) => this.message(channel, data));
  }

  stdout(data: Buffer): boolean {
    return this.channels.send(STDOUT, data);
  }

  stderr(data: Buffer): boolean {
    return this.channels.send(STDERR, data);
  }

  finish(status: CommandStatus): void {
    const outcome = encodeOutcome(this.channels.protocol, status);
    if (outcome.length > 0) this.channels.send(ERROR, outcome);
    this.channels.close();
  }

  onStdin(listener: (data: Buffer) => void): void {
    this.stdinListener = listener;
  }

  onStdinEnd(listener: () => void): void {
    this.stdinEndListener = listener;
  }

  onResize(listener: (size: TerminalSize) => void): void {
    this.resizeListener = listener;
  }

  onDrain(listener: () => void): void {
    this.channels.onDrain(listener);
  }

  onClose(listener: () => void): void {
    this.channels.onClose(listener);
  }

  pause(): void {
    this.channels.pause();
  }

  resume(): void {
    this.channels.resume();
  }

  private message(channel: number, data: Buffer): void {
    if (channel === STDIN && data.length > 0) {
      this.stdinListener(data);
    } else if (channel === CLOSE && data[0] === STDIN) {
      this.stdinEndListener();
    } else if (channel === RESIZE) {
      const size = parseSize(data);
      if (size) this.resizeListener(size);
    }
  }
}
