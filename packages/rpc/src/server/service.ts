import { MAX_STREAMS } from "../http2/limits.ts";
import type { Method, Service } from "../method.ts";
import { decode } from "../protobuf/message.ts";
import { Code, RpcError } from "../rpc-error.ts";
import type { Router, Session, StreamCall, UnaryCall } from "./router.ts";

/**
 * The function that handles a method, depending on the method's kind. An error that it throws fails
 * the call.
 */
export type Handler<M> =
  M extends Method<infer Q, infer R, false, false>
    ? (request: Q, call: UnaryCall) => R | Promise<R>
    : M extends Method<infer Q, infer R, false, true>
      ? (request: Q, replies: ResponseStream<R>) => void | Promise<void>
      : M extends Method<infer Q, infer R, true, boolean>
        ? (bidi: BidiStream<Q, R>) => void
        : never;

/** The handlers of a service. Calls of a method without a handler fail with UNIMPLEMENTED. */
export type Handlers<S> = { readonly [K in keyof S]?: Handler<S[K]> };

/** The sending side of a streaming call. */
export class ResponseStream<R> {
  readonly call: StreamCall;
  // biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
  private readonly method: Method<any, R>;

  // biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
  constructor(call: StreamCall, method: Method<any, R>) {
    this.call = call;
    this.method = method;
  }

  send(response: R): void {
    this.call.send(this.method.responseSerialize(response));
  }

  end(): void {
    this.call.end();
  }

  fail(error: unknown): void {
    this.call.fail(error);
  }
}

/** A client-streaming or bidirectional call. */
export class BidiStream<Q, R> extends ResponseStream<R> {
  onRequest: (request: Q) => void = () => {};
}

/** Registers the handlers of one service, such as KVService of the generated code. */
export function serve<S extends Service>(router: Router, service: S, handlers: Handlers<S>): void {
  for (const [name, method] of Object.entries(service)) {
    const handler = handlers[name];
    if (!handler) continue;
    if (method.requestStream) {
      // biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
      router.streaming(method.path, bidiStream(method, handler as Handler<Method<any, any, true>>));
    } else if (method.responseStream) {
      router.streaming(method.path, stream(method, handler as never), "server_stream");
    } else {
      router.unary(method.path, unary(method, handler as never));
    }
  }
}

/** @throws WireError */
const decodeRequest = <Q>(method: Method<Q, unknown>, bytes: Buffer): Q =>
  decode({ decode: method.requestDeserialize }, bytes);

/** Number of running handlers per connection, including the handlers of canceled calls. */
const running = new WeakMap<Session, number>();

/**
 * Runs a handler, and fails the call if it throws. A canceled call frees its stream immediately,
 * but its handler keeps running. Handlers are therefore counted too, or a client could start any
 * number of them by resetting its streams (rapid reset, CVE-2023-44487).
 * @throws RpcError RESOURCE_EXHAUSTED
 */
function runHandler(call: UnaryCall | StreamCall, handle: () => Promise<void>): void {
  const { session } = call;
  const count = running.get(session) ?? 0;
  if (count >= MAX_STREAMS) {
    throw new RpcError(Code.RESOURCE_EXHAUSTED, "too many running calls on this connection");
  }
  running.set(session, count + 1);
  const finished = () => void running.set(session, (running.get(session) ?? 1) - 1);
  handle().then(finished, (error) => {
    finished();
    call.fail(error);
  });
}

const unary =
  // biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
    (method: Method<any, any>, handler: Handler<Method<any, any, false, false>>) =>
    (bytes: Buffer, call: UnaryCall): void => {
      // Decoded outside the promise, so that a malformed request is rejected synchronously.
      const request = decodeRequest(method, bytes);
      runHandler(call, () => respond(method, handler, request, call));
    };

async function respond(
  // biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
  method: Method<any, any>,
  // biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
  handler: Handler<Method<any, any, false, false>>,
  request: unknown,
  call: UnaryCall,
): Promise<void> {
  call.reply(method.responseSerialize(await handler(request, call)));
}

const stream =
  // biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
    (method: Method<any, any>, handler: Handler<Method<any, any, false, true>>) =>
    (call: StreamCall): void => {
      call.onMessage = (bytes) => {
        const replies = new ResponseStream(call, method);
        const request = decodeRequest(method, bytes);
        runHandler(call, async () => handler(request, replies));
      };
    };

const bidiStream =
  // biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
    (method: Method<any, any>, handler: Handler<Method<any, any, true>>) =>
    (call: StreamCall): void => {
      // biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
      const bidi = new BidiStream<any, any>(call, method);
      call.onMessage = (bytes) => bidi.onRequest(decodeRequest(method, bytes));
      call.onEnd = () => call.end();
      handler(bidi);
    };
