import { Reconciler } from "@flotilla/controller";
import type { ServerContext } from "./context.ts";

const KEY = "all";

export interface Repeated {
  name: string;
  periodMs: number;
  work(): Promise<void>;
}

/**
 * Runs the work periodically until the signal aborts, first after one period. Failures are retried
 * with backoff.
 */
export function repeat(
  deps: Pick<ServerContext, "clock" | "random" | "log">,
  signal: AbortSignal,
  { name, periodMs, work }: Repeated,
): Reconciler {
  const loop = new Reconciler(deps, {
    name,
    queue: { initialMs: Math.min(periodMs, 100), maxMs: periodMs },
    reconcile: async () => {
      await work();
      return { requeueAfterMs: periodMs };
    },
  });
  loop.queue.addAfter(KEY, periodMs);
  loop.start(signal);
  return loop;
}
