/**
 * Field tracking makes many passes over an object. A large object would block the API server
 * for seconds, so the functions that combine these passes are generators that yield between them.
 */

/** A computation of a `T`. Other requests may run wherever it yields. */
export type Steps<T> = Generator<void, T, void>;

/** Returns a promise if the caller should let other work run first. */
export type Pause = () => Promise<void> | undefined;

/** Runs all steps without a pause. */
export function runAtOnce<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

/** Runs all steps, and calls `pause` after each. */
export async function runWithPauses<T>(steps: Steps<T>, pause: Pause): Promise<T> {
  for (;;) {
    const step = steps.next();
    const paused = pause();
    if (paused) await paused;
    if (step.done) return step.value;
  }
}
