// Random number service: GET /32 returns 32 random bytes.
import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { serve, sleep } from "../shared/serve.ts";

/** Simulated work, so that the service has visible latency. */
const DELAY_MS = 100;
const LIMIT_BYTES = 65_536;

/** As in the original DockerCoins, it works on one request at a time: at most ten per second. */
let queue = Promise.resolve();

serve("rng", async (request) => {
  const size = /^\/(\d+)$/.exec(request.url ?? "")?.[1];
  if (size === undefined) return { type: "text/plain", body: `RNG running on ${hostname()}\n` };
  if (Number(size) > LIMIT_BYTES) {
    return { code: 400, type: "text/plain", body: `at most ${LIMIT_BYTES} bytes\n` };
  }

  // A client that has given up costs no time, so the queue can't grow without limit.
  queue = queue.then(() => (request.socket.destroyed ? undefined : sleep(DELAY_MS)));
  await queue;
  return { type: "application/octet-stream", body: randomBytes(Number(size)) };
});
