// Replaces gRPC's two transports, which need sockets. Simulated processes have their own `Dial`.
import type { Dial } from "@flotilla/rpc";

export const builtinDial: Dial = (target) => {
  throw new Error(`a connection to ${target} is not available in a browser`);
};

export const grpcJsDial = (): Dial => builtinDial;
