import type * as grpc from "@grpc/grpc-js";

export type GrpcJs = typeof grpc;

let loading: Promise<GrpcJs> | undefined;

/**
 * Loads grpc-js on first use. It takes about 50 ms and 10 MB, which processes that never use it
 * don't pay.
 */
export const loadGrpcJs = (): Promise<GrpcJs> => (loading ??= import("@grpc/grpc-js"));

/**
 * Returns the message unchanged. It is the serializer and deserializer of every method, because
 * messages are encoded and decoded above the transport.
 */
export const passThrough = (message: Buffer): Buffer => message;
