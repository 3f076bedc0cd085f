import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { replyToPings } from "@flotilla/base";
import { type WebSocket, WebSocketServer } from "ws";

/**
 * Channel of v5 for closing others: the message `[255, n]` means that no more data comes on channel
 * n.
 */
export const CLOSE = 255;

const MAX_UNSENT_BYTES = 1024 * 1024;
const MAX_MESSAGE_BYTES = 32 * 1024 * 1024;
const NORMAL_CLOSURE = 1000;
const DIGIT_ZERO = 0x30;

export interface Channels {
  /** The negotiated protocol; "" if the client named none. */
  readonly protocol: string;
  /** Sends data. Returns false on backpressure: wait for onDrain before sending more. */
  send(channel: number, data: Uint8Array): boolean;
  onMessage(listener: (channel: number, data: Buffer) => void): void;
  onDrain(listener: () => void): void;
  onClose(listener: () => void): void;
  pause(): void;
  resume(): void;
  /** Closes the connection once everything has been sent. */
  close(): void;
}

/**
 * Creates a WebSocket server for the channel protocols.
 * @returns a function that accepts WebSockets of the first protocol in the list that the client
 *   offers too.
 */
export function channelServer(
  protocols: readonly string[],
): (request: IncomingMessage, socket: Duplex, head: Buffer) => Promise<Channels> {
  const server = new WebSocketServer({
    noServer: true,
    autoPong: false,
    perMessageDeflate: false,
    maxPayload: MAX_MESSAGE_BYTES,
    handleProtocols: (offered) => protocols.find((protocol) => offered.has(protocol)) ?? false,
  });
  return (request, socket, head) =>
    new Promise((resolve) =>
      server.handleUpgrade(request, socket, head, (connection) => {
        // Messages that arrive before there is a listener would be lost.
        connection.pause();
        resolve(new WebSocketChannels(connection));
      }),
    );
}

/**
 * Carries several streams over one WebSocket. A message is one byte with the channel's number,
 * followed by the data. For clients that can only send text it is a digit followed by the data in
 * base64.
 */
class WebSocketChannels implements Channels {
  private readonly socket: WebSocket;
  private readonly base64: boolean;
  private readonly drainListeners = new Set<() => void>();

  constructor(socket: WebSocket) {
    this.socket = socket;
    this.base64 = socket.protocol.includes("base64");
    replyToPings(socket);
    socket.on("error", () => {});
  }

  get protocol(): string {
    return this.socket.protocol;
  }

  send(channel: number, data: Uint8Array): boolean {
    const { socket } = this;
    if (socket.readyState !== socket.OPEN) return true;
    socket.send(this.encode(channel, data), () => {
      if (socket.bufferedAmount <= MAX_UNSENT_BYTES) {
        for (const listener of this.drainListeners) listener();
      }
    });
    return socket.bufferedAmount <= MAX_UNSENT_BYTES;
  }

  private encode(channel: number, data: Uint8Array): Buffer | string {
    if (this.base64) {
      return String.fromCharCode(DIGIT_ZERO + channel) + Buffer.from(data).toString("base64");
    }
    const message = Buffer.allocUnsafe(data.length + 1);
    message[0] = channel;
    message.set(data, 1);
    return message;
  }

  onMessage(listener: (channel: number, data: Buffer) => void): void {
    this.socket.on("message", (message: Buffer, isBinary) => {
      if (message.length === 0 || (!isBinary && !this.base64)) return;
      if (this.base64) {
        listener(
          message.readUInt8(0) - DIGIT_ZERO,
          Buffer.from(message.toString("latin1", 1), "base64"),
        );
      } else {
        listener(message.readUInt8(0), message.subarray(1));
      }
    });
  }

  onDrain(listener: () => void): void {
    this.drainListeners.add(listener);
  }

  onClose(listener: () => void): void {
    this.socket.on("close", listener);
  }

  pause(): void {
    this.socket.pause();
  }

  resume(): void {
    this.socket.resume();
  }

  close(): void {
    // The other side's closing message must still be read.
    this.socket.resume();
    this.socket.close(NORMAL_CLOSURE);
  }
}
