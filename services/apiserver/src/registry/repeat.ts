import { Reconciler } from "@flotilla/controller";
import type { ServerContext } from "./context.ts";

const KEY = "all";

export interface Repeated {
  name: string;
  period_ms: number;
  work(): Promise<void>;
}

/** Runs the work periodically until the signal aborts, first after one period. Failures are retried with backoff. */
export function repeat(
  deps: Pick<ServerContext, "clock" | "random" | "log">,
  signal: AbortSignal,
  { name, period_ms, work }: Repeated,
): Reconciler {
  const loop = new Reconciler(deps, {
    name,
    queue: { initial_ms: Math.min(period_ms, 100), max_ms: period_ms },
    reconcile: async () => {
      await work();
      return { requeueAfter_ms: period_ms };
    },
  });
  loop.queue.addAfter(KEY, period_ms);
  loop.start(signal);
  return loop;
}
