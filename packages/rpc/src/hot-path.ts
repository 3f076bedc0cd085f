import { builtinDial } from "./client/connection.ts";
import { grpcJsDial } from "./client/grpc-js-connection.ts";
import type { Dial } from "./client/stream.ts";
import type { Transport } from "./server/listener.ts";

/**
 * Returns the transport for etcd's channels and flotilla.api.v1. All other channels use grpc-js.
 * Like GODEBUG, the choice applies to a whole process, so it comes from the environment.
 * `flotilla up --grpc-transport` sets the variable for all components.
 * @throws Error if the variable has an unknown value
 */
export function hotPathTransport(): Transport {
  const value = process.env["FLOTILLA_GRPC_TRANSPORT"] || "builtin";
  if (value === "builtin" || value === "grpc-js") return value;
  throw new Error(
    `FLOTILLA_GRPC_TRANSPORT must be "builtin" or "grpc-js", not ${JSON.stringify(value)}`,
  );
}

/** Opens connections to etcd and to flotilla.api.v1. */
export const hotPathDial: Dial = (target, tls, events) =>
  (hotPathTransport() === "builtin" ? builtinDial : grpcJsDial())(target, tls, events);
