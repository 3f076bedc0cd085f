import type { Clock, Logger } from "@flotilla/base";

const REPEAT_MS = 10_000;

/**
 * Returns a function that creates the logger of a node. What happens to one hollow node usually
 * happens to thousands, so routine messages become debug messages, and each warning is logged at
 * most every ten seconds, with the number of those that were omitted.
 */
export function nodeLoggers(clock: Clock, log: Logger): (node: string) => Logger {
  const logged = new Map<string, { atMs: number; omitted: number }>();
  const limited = (level: "warn" | "error", message: string, keys: Record<string, unknown>) => {
    const last = logged.get(message);
    if (last && clock.monotonic() - last.atMs < REPEAT_MS) {
      last.omitted++;
      log.debug(message, keys);
      return;
    }
    logged.set(message, { atMs: clock.monotonic(), omitted: 0 });
    log[level](message, last?.omitted ? { ...keys, omitted: last.omitted } : keys);
  };
  const loggerWith = (fixed: Record<string, unknown>): Logger => ({
    debug: (message, keys) => log.debug(message, { ...fixed, ...keys }),
    info: (message, keys) => log.debug(message, { ...fixed, ...keys }),
    warn: (message, keys) => limited("warn", message, { ...fixed, ...keys }),
    error: (message, keys) => limited("error", message, { ...fixed, ...keys }),
    with: (keys) => loggerWith({ ...fixed, ...keys }),
  });
  return (node) => loggerWith({ node });
}
