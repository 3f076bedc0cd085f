/**
 * A method of a service as ts-proto generates it for grpc-js: its path and the functions that
 * encode and decode its messages.
 */
export interface Method<
  Q,
  R,
  RequestStream extends boolean = boolean,
  ResponseStream extends boolean = boolean,
> {
  readonly path: string;
  readonly requestStream: RequestStream;
  readonly responseStream: ResponseStream;
  requestSerialize(request: Q): Buffer;
  requestDeserialize(bytes: Buffer): Q;
  responseSerialize(response: R): Buffer;
  responseDeserialize(bytes: Buffer): R;
}

/** A method with one request and one response. */
export type UnaryMethod<Q, R> = Method<Q, R, false, false>;
/** A method with one request and any number of responses. */
export type ServerStreamMethod<Q, R> = Method<Q, R, false, true>;
/** A method with any number of requests. */
export type ClientStreamMethod<Q, R> = Method<Q, R, true>;

// biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
export type Service = Readonly<Record<string, Method<any, any>>>;
