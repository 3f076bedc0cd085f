import { CODE_NAMES } from "../code-names.ts";

/** Counts the calls of one method. It consists of plain numbers, because every call updates it. */
export class CallStats {
  readonly type: "unary" | "bidi_stream" | "server_stream";
  started = 0;
  received = 0;
  receivedBytes = 0;
  sent = 0;
  sentBytes = 0;
  /** How many calls have ended with each status code, indexed by code. */
  readonly handled: number[] = CODE_NAMES.map(() => 0);

  /** An optional function that is called at the start of each call, and its result at the end. */
  startTimer: (() => () => void) | undefined;

  constructor(type: CallStats["type"]) {
    this.type = type;
  }

  finish(code: number): void {
    this.handled[code] = (this.handled[code] ?? 0) + 1;
  }

  receive(message: Uint8Array): void {
    this.received++;
    this.receivedBytes += message.length;
  }

  send(framed: Uint8Array): void {
    this.sent++;
    this.sentBytes += framed.length;
  }
}
