import type { Clock } from "@flotilla/base";

/** A clock with real time, for tests that use real sockets. */
export const realClock: Clock = {
  now: () => Date.now(),
  monotonic: () => performance.now(),
  setTimeout: (fn, ms) => ((timer) => ({ cancel: () => clearTimeout(timer) }))(setTimeout(fn, ms)),
  setInterval: (fn, ms) =>
    ((timer) => ({ cancel: () => clearInterval(timer) }))(setInterval(fn, ms)),
};
