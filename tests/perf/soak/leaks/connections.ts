import { connect } from "node:net";

const REQUEST = "GET / HTTP/1.0\r\n\r\n";
const AT_A_TIME = 16;
const TIMEOUT_MS = 10_000;

/** Makes connections to a Service, each for one request. Returns how many of them failed. */
export async function makeConnections(host: string, port: number, count: number): Promise<number> {
  let started = 0;
  let failed = 0;
  const worker = async () => {
    while (started < count) {
      started += 1;
      if (!(await request(host, port))) failed += 1;
    }
  };
  await Promise.all(Array.from({ length: AT_A_TIME }, worker));
  return failed;
}

function request(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    let hasResponded = false;
    const socket = connect({ host, port, timeout: TIMEOUT_MS }, () => socket.write(REQUEST));
    socket.on("data", () => (hasResponded = true));
    socket.on("timeout", () => socket.destroy());
    socket.on("error", () => {});
    socket.on("close", () => resolve(hasResponded));
  });
}
