import {
  type Client,
  type ClientDuplexStream,
  type ClientOptions,
  type ClientReadableStream,
  type ClientUnaryCall,
  credentials,
  type Metadata,
  makeGenericClientConstructor,
  type ServiceError,
} from "@grpc/grpc-js";
import type { Method, Service } from "../method.ts";

/**
 * Creates clients with grpc-js, in order to test that our server works with the common gRPC
 * library.
 */

type Callback<R> = (error: ServiceError | null, response: R) => void;

interface Unary<Q, R> {
  (request: Q, callback: Callback<R>): ClientUnaryCall;
  (request: Q, metadata: Metadata, callback: Callback<R>): ClientUnaryCall;
}

export type GrpcJsClient<S> = Client & {
  [K in keyof S]: S[K] extends Method<infer Q, infer R, false, false>
    ? Unary<Q, R>
    : S[K] extends Method<infer Q, infer R, false, true>
      ? (request: Q, metadata?: Metadata) => ClientReadableStream<R>
      : S[K] extends Method<infer Q, infer R, true, true>
        ? (metadata?: Metadata) => ClientDuplexStream<Q, R>
        : never;
};

/**
 * Creates a grpc-js client for a service, without TLS.
 * @param address "host:port" or "unix:///path"
 */
export function grpcJsClient<S extends Service>(
  service: S,
  address: string,
  options: ClientOptions = {},
): GrpcJsClient<S> {
  const Constructor = makeGenericClientConstructor(service, "");
  return new Constructor(
    address,
    credentials.createInsecure(),
    options,
  ) as unknown as GrpcJsClient<S>;
}
