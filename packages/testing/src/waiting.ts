import { randomInt } from "node:crypto";
import { createServer, type Server } from "node:net";
import { hasErrorCode } from "@flotilla/base";

/**
 * The minimum timeout. On a busy host even quick operations can take this long, so shorter timeouts
 * would make tests flaky.
 */
const MIN_TIMEOUT_MS = 180_000;
/** After a slow attempt, the pause is at most this long. */
const LONG_PAUSE_MS = 1000;
/**
 * The minimum timeout of tests that run within one process. Only the pauses between attempts count,
 * at their nominal length, so the time in which a busy host doesn't run the process is excluded.
 */
const FAIL_FAST_TIMEOUT_MS = 10_000;

let failFast = false;

/**
 * Turns fail-fast mode on or off. The test runner enables this for unit tests that start no other
 * process.
 */
export function setFailFast(isEnabled: boolean): void {
  failFast = isEnabled;
}

/**
 * Retries `attempt` until it neither throws nor returns false, and returns its result. The backoff
 * grows from 5 ms to `pauseMs`. After a slow attempt, such as a kubectl call, it is twice the
 * attempt's duration, so that polling doesn't starve the system under test.
 * @param limitMs raises the timeout, which is three minutes, or ten seconds with `setFailFast`
 * @throws the last attempt's error on timeout
 */
export async function until<T>(
  attempt: () => T | Promise<T>,
  limitMs = 0,
  pauseMs = 250,
): Promise<T> {
  const end = performance.now() + Math.max(limitMs, MIN_TIMEOUT_MS);
  let pausedMs = 0;
  const hasTimedOut = () =>
    performance.now() > end || (failFast && pausedMs > Math.max(limitMs, FAIL_FAST_TIMEOUT_MS));

  for (let nextMs = 5; ; nextMs = Math.min(nextMs * 1.5, pauseMs)) {
    const began = performance.now();
    try {
      const result = await attempt();
      if (result !== false) return result;
      if (hasTimedOut()) throw new Error(`timed out, and still false: ${attempt}`);
    } catch (error) {
      if (hasTimedOut()) throw error;
    }

    pausedMs += nextMs;
    const slowMs = Math.min(2 * (performance.now() - began), LONG_PAUSE_MS);
    await new Promise((resolve) => setTimeout(resolve, Math.max(nextMs, slowMs)));
  }
}

/**
 * Polls `condition` until it returns a truthy value, and returns that. Errors are retried, too.
 * @param what the expected event, such as "the pod runs"
 * @throws Error with `what` and the last error on timeout
 */
export async function eventually<T>(
  what: string,
  condition: () => T | Promise<T>,
  limitMs?: number,
  pauseMs?: number,
): Promise<Exclude<NonNullable<T>, false>> {
  try {
    return (await until(async () => (await condition()) || false, limitMs, pauseMs)) as Exclude<
      NonNullable<T>,
      false
    >;
  } catch (error) {
    throw new Error(`${what}: did not happen; last: ${(error as Error).message}`, { cause: error });
  }
}

/**
 * The half-open port range for test servers. Ephemeral ports (32768 and above on Linux) won't do:
 * any outgoing connection could take one before the server binds it. The default NodePort range,
 * from 30000, is excluded as well.
 */
const PORTS = [15_000, 22_500] as const;
/** A port is reserved by listening on the port that is this much higher. */
const RESERVATION_OFFSET = PORTS[1] - PORTS[0];
const MAX_ATTEMPTS_PER_PORT = 1000;

/**
 * Returns `count` different TCP ports of 127.0.0.1 on which nothing listens, in ascending order. No
 * other test gets them while this process runs.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  for (let attempt = 0; ports.size < count; attempt++) {
    if (attempt === count * MAX_ATTEMPTS_PER_PORT) {
      throw new Error(`found no ${count} free ports between ${PORTS.join(" and ")}`);
    }
    const port = randomInt(...PORTS);
    if ((await reserve(port)) && (await isFree(port))) ports.add(port);
  }
  return [...ports].sort((a, b) => a - b);
}

/** Reserves a port. Only one process can hold the reservation, and it is released on exit. */
async function reserve(port: number): Promise<boolean> {
  const server = await listen(port + RESERVATION_OFFSET);
  server?.unref();
  return server !== undefined;
}

async function isFree(port: number): Promise<boolean> {
  const server = await listen(port);
  if (server) await new Promise((resolve) => server.close(resolve));
  return server !== undefined;
}

/** Resolves to undefined if the port is in use. */
function listen(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy());
  return new Promise((resolve, reject) => {
    server.once("error", (error) =>
      hasErrorCode(error, "EADDRINUSE") ? resolve(undefined) : reject(error),
    );
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}

export async function freePort(): Promise<number> {
  const [port] = await freePorts(1);
  return port!;
}
