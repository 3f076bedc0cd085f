import { connect } from "node:net";

/** The kernel of a machine answers at once, even if its processes are busy. */
const PATIENCE_MS = 2_000;

/** Whether something accepts TCP connections at this address. Silence for two seconds counts as no. */
export function answers(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: PATIENCE_MS });
    const end = (result: boolean) => {
      resolve(result);
      socket.destroy();
    };
    socket.once("connect", () => end(true));
    socket.once("timeout", () => end(false));
    socket.once("error", () => end(false));
  });
}
