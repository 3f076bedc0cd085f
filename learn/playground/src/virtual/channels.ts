import { EventEmitter } from "node:events";
import { Queue } from "@flotilla/base";
import { failure } from "@flotilla/client/rest/call.ts";
import type { Channel } from "@flotilla/kubectl";
import type { Channels } from "@flotilla/streaming";

type Message = (channel: number, data: Buffer) => void;

/** The server side of a WebSocket. Like the real one, it starts paused. */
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

  /** Does nothing, because the client never applies backpressure. */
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
    while (!this.isPaused) {
      const message = this.waiting.shift();
      if (!message) return;
      const [channel] = message;
      if (channel !== undefined) this.listener(channel, Buffer.from(message.subarray(1)));
    }
  }
}

/** A fake socket for a request to upgrade to a WebSocket with channels. */
export class FakeSocket extends EventEmitter {
  private readonly protocols: readonly string[];
  private readonly accepted: (channel: Channel) => void;
  private readonly refused: (error: Error) => void;

  constructor(
    protocols: readonly string[],
    accepted: (channel: Channel) => void,
    refused: (error: Error) => void,
  ) {
    super();
    this.protocols = protocols;
    this.accepted = accepted;
    this.refused = refused;
  }

  accept(): Channels {
    const channels = new AcceptedChannels(this.protocols[0] ?? "");
    this.accepted({
      messages: channels.toClient,
      send: (message) => channels.receive(message),
      close: () => channels.close(),
    });
    return channels;
  }

  /** Receives the HTTP response with which the server rejects the upgrade. */
  end(response: string): void {
    const status = Number(/^HTTP\/1\.1 (\d+)/.exec(response)?.[1]);
    this.refused(failure(status, Buffer.from(response.slice(response.indexOf("\r\n\r\n") + 4))));
  }
}
