// A fake HTTP request and response for components in one process. They implement the members of
// Node's classes that components use.
import { EventEmitter } from "node:events";
import { Queue } from "@flotilla/base";
import type { HttpRequest, HttpResponse } from "@flotilla/client/rest/http-transport.ts";

type Headers = Record<string, string | string[] | undefined>;

/** A fake of Node's IncomingMessage. */
export class FakeRequest extends EventEmitter {
  readonly url: string;
  readonly method: string;
  readonly headers: Headers;
  readonly rawHeaders: string[];
  readonly complete = true;
  readonly httpVersionMajor = 1;
  readonly socket = { remoteAddress: "127.0.0.1" };
  private readonly body: Uint8Array | undefined;

  constructor({
    path,
    method,
    headers,
    body,
  }: Pick<HttpRequest, "path" | "method" | "headers" | "body">) {
    super();
    this.url = path;
    this.method = method;
    this.headers = Object.fromEntries(
      Object.entries(headers).map(([name, value]) => [
        name.toLowerCase(),
        [value].flat().join(", "),
      ]),
    );
    this.rawHeaders = Object.entries(headers).flatMap(([name, value]) =>
      [value].flat().flatMap((each) => [name, each]),
    );
    this.body = body;
  }

  /** Sends the body once there is a listener. */
  send(): void {
    const deliver = () => {
      if (this.body) this.emit("data", Buffer.from(this.body));
      this.emit("end");
    };
    if (this.listenerCount("end") > 0) return deliver();
    this.on("newListener", (event) => event === "end" && queueMicrotask(deliver));
  }

  resume(): void {}
  destroy(): void {}
}

/** A fake of Node's ServerResponse. */
export class FakeResponse extends EventEmitter {
  statusCode = 200;
  headersSent = false;
  destroyed = false;
  /** The number of buffered bytes, which stays 0 because the reader never applies backpressure. */
  readonly writableLength = 0;
  private readonly headers: Headers = {};
  private readonly respond: (response: HttpResponse) => void;
  private readonly chunks = new Queue<Uint8Array>();

  constructor(respond: (response: HttpResponse) => void) {
    super();
    this.respond = respond;
  }

  setHeader(name: string, value: string | string[]): void {
    this.headers[name.toLowerCase()] = value;
  }

  writeHead(code: number, headers: Headers = {}): this {
    this.statusCode = code;
    for (const [name, value] of Object.entries(headers)) this.headers[name.toLowerCase()] = value;
    this.flushHeaders();
    return this;
  }

  flushHeaders(): void {
    if (this.headersSent) return;
    this.headersSent = true;
    this.respond({ status: this.statusCode, headers: this.headers, body: this.chunks });
  }

  write(chunk: Uint8Array | string): boolean {
    this.flushHeaders();
    this.chunks.push(Buffer.from(chunk as string));
    return true;
  }

  end(chunk?: Uint8Array | string): void {
    if (this.destroyed) return;
    if (chunk !== undefined) this.write(chunk);
    this.flushHeaders();
    this.emit("finish");
    this.destroy();
  }

  destroy(): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.chunks.end();
    this.emit("close");
  }
}
