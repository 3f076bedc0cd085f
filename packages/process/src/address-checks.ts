import { isIPv6 } from "node:net";
import { setFlagsFromString } from "node:v8";

/**
 * Node validates addresses with a long regular expression. V8 spends 8 ms of CPU time optimizing it
 * when a process opens its first port, 5% of a small component's startup. This compiles it without
 * optimization, which takes 1 ms.
 */
export function compileAddressChecks(): void {
  setFlagsFromString("--no-regexp-optimization");
  // V8 interprets a regular expression at first, and compiles it when it is used again.
  for (let use = 0; use < 2; use++) isIPv6("::1");
  setFlagsFromString("--regexp-optimization");
}
