import { randomInt } from "node:crypto";
import { createServer, type ListenOptions, type Server } from "node:net";

/**
 * The minimum timeout. On a busy host even quick operations can take this long, so shorter timeouts
 * would make tests flaky.
 */
const MIN_TIMEOUT_MS = 180_000;
/** After a slow attempt, the pause is at most this long. */
const LONG_PAUSE_MS = 1000;

/**
 * Retries `attempt` until it neither throws nor returns false, and returns its result. The backoff
 * grows from 5 ms to `pauseMs`. After a slow attempt, such as a kubectl call, it is twice the
 * attempt's duration, so that polling doesn't starve the system under test.
 * @param limitMs the timeout. Values below three minutes have no effect.
 * @throws the last attempt's error on timeout
 */
export async function until<T>(
  attempt: () => T | Promise<T>,
  limitMs = MIN_TIMEOUT_MS,
  pauseMs = 250,
): Promise<T> {
  const timeoutMs = Math.max(limitMs, MIN_TIMEOUT_MS);
  const end = performance.now() + timeoutMs;
  for (let nextMs = 5; ; nextMs = Math.min(nextMs * 1.5, pauseMs)) {
    const began = performance.now();
    try {
      const result = await attempt();
      if (result !== false) return result;
      if (performance.now() > end)
        throw new Error(`still false after ${timeoutMs / 1000} s: ${attempt}`);
    } catch (error) {
      if (performance.now() > end) throw error;
    }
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
const PORTS = [15_000, 30_000] as const;

/**
 * Returns `count` different TCP ports of 127.0.0.1 on which nothing listens, in ascending order. No
 * other test gets them while this process runs.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  while (ports.size < count) {
    const port = randomInt(...PORTS);
    if ((await reserve(port)) && (await isFree(port))) ports.add(port);
  }
  return [...ports].sort((a, b) => a - b);
}

/**
 * Reserves a port for this process by binding an abstract Unix socket (see unix(7)). Only one
 * process can hold it, and it is released on exit.
 */
async function reserve(port: number): Promise<boolean> {
  const server = await listen({ path: `\0flotilla-test-port-${port}` });
  server?.unref();
  return server !== undefined;
}

async function isFree(port: number): Promise<boolean> {
  const server = await listen({ port, host: "127.0.0.1" });
  if (server) await new Promise((resolve) => server.close(resolve));
  return server !== undefined;
}

function listen(address: ListenOptions): Promise<Server | undefined> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once("error", () => resolve(undefined));
    server.listen(address, () => resolve(server));
  });
}

export async function freePort(): Promise<number> {
  const [port] = await freePorts(1);
  return port!;
}
