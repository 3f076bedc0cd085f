import { EventEmitter } from "node:events";
import { Queue } from "@flotilla/base";
import { failure } from "@flotilla/client/rest/call.ts";
import type { Channel } from "@flotilla/kubectl";
import type { Channels } from "@flotilla/streaming";

type Message = (channel: number, data: Buffer) => void;

/** The side of a WebSocket that has accepted it. Like the real one, it is paused at first. */
class AcceptedChannels extends EventEmitter implements Channels {
  readonly protocol: string;
  readonly toClient = new Queue<Uint8Array>();
  private readonly waiting: Uint8Array[] = [];
  private listener: Message = () => {};
  private isPaused = true;

  constructor(protocol: string) {
    super();
    this.protocol = protocol;
  }

  receive(message: Uint8Array): void {
    this.waiting.push(message);
    this.deliver();
  }

  send(channel: number, data: Uint8Array): boolean {
    this.toClient.push(Buffer.concat([Uint8Array.of(channel), data]));
    return true;
  }

  onMessage(listener: Message): void {
    this.listener = listener;
  }

  /** The client takes everything at once. */
  onDrain(): void {}

  onClose(listener: () => void): void {
    this.on("close", listener);
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.deliver();
  }

  close(): void {
    this.toClient.end();
    this.emit("close");
  }

  private deliver(): void {
    while (!this.isPaused && this.waiting.length > 0) {
      const message = this.waiting.shift()!;
      this.listener(message[0]!, Buffer.from(message.subarray(1)));
    }
  }
}

/** A connection that asks to become a WebSocket with channels. Components see it as a socket. */
export class PretendedSocket extends EventEmitter {
  private readonly protocols: readonly string[];
  private readonly accepted: (channel: Channel) => void;
  private readonly refused: (error: Error) => void;

  constructor(protocols: readonly string[], accepted: (channel: Channel) => void, refused: (error: Error) => void) {
    super();
    this.protocols = protocols;
    this.accepted = accepted;
    this.refused = refused;
  }

  accept(): Channels {
    const channels = new AcceptedChannels(this.protocols[0] ?? "");
    this.accepted({ messages: channels.toClient, send: (message) => channels.receive(message), close: () => channels.close() });
    return channels;
  }

  /** Takes an HTTP response, with which the server refuses. */
  end(response: string): void {
    const status = Number(/^HTTP\/1\.1 (\d+)/.exec(response)?.[1]);
    this.refused(failure(status, Buffer.from(response.slice(response.indexOf("\r\n\r\n") + 4))));
  }
}
