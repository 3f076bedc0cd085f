import type { Clock } from "@flotilla/base";

/** Ordinary writes are finished long before this. */
const SLICE_MS = 20;

export type Pace = () => Promise<void> | undefined;

/**
 * Returns a function to await between the steps of a write. If the write has run for a while, the
 * function lets the event loop serve other requests first. So a large object blocks the server only
 * for its longest step, not for the sum of its steps.
 */
export function pacer(clock: Pick<Clock, "monotonic" | "isSimulated">): Pace {
  if (clock.isSimulated) return () => undefined;
  let startMs = clock.monotonic();
  const pause = async () => {
    // Two event loop iterations, because the first may finish before sockets have been polled.
    await new Promise<void>((resolve) => setImmediate(() => setImmediate(resolve)));
    startMs = clock.monotonic();
  };
  return () => (clock.monotonic() - startMs < SLICE_MS ? undefined : pause());
}
