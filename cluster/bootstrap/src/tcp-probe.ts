import { connect } from "node:net";

/**
 * Timeout for a probe. The kernel completes the TCP handshake immediately, even if the host's
 * processes are busy.
 */
const TIMEOUT_MS = 2_000;

/** Returns whether this address accepts TCP connections within two seconds. */
export function isTcpReachable(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: TIMEOUT_MS });
    const finish = (result: boolean) => {
      resolve(result);
      socket.destroy();
    };
    socket.once("connect", () => finish(true));
    socket.once("timeout", () => finish(false));
    socket.once("error", () => finish(false));
  });
}
