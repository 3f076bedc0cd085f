/**
 * Interrupts a synchronous validation that turns out to be expensive, so that the API server can
 * repeat it in another thread. The expensive parts report estimates of their time. Unlike a clock,
 * these don't make a cheap validation look expensive on a busy host.
 */

let leftMicroseconds = Number.POSITIVE_INFINITY;

/**
 * Reports work that is about to be done. Outside of `runInTimeSlice`, it has no effect.
 * @throws Error if the slice is used up. So does every later call, in case that error is caught.
 */
export function spendTime(microseconds: number): void {
  leftMicroseconds -= microseconds;
  if (leftMicroseconds < 0) throw new Error("the time slice is used up");
}

/**
 * Runs a function that has no side effects. Calls can't be nested.
 * @returns undefined if it didn't fit into the slice, whatever it has returned or thrown then
 */
export function runInTimeSlice<T>(sliceMs: number, run: () => T): T | undefined {
  leftMicroseconds = sliceMs * 1000;
  try {
    const result = run();
    return leftMicroseconds >= 0 ? result : undefined;
  } catch (error) {
    if (leftMicroseconds >= 0) throw error;
    return undefined;
  } finally {
    leftMicroseconds = Number.POSITIVE_INFINITY;
  }
}
