/**
 * Timeout of each connection attempt with retries, as in upstream's former userspace proxy. An
 * unreachable node costs only 250 ms.
 */
export const RETRY_TIMEOUTS_MS: readonly number[] = [250, 500, 1000, 2000];
/**
 * Without retries there is one attempt, which lasts as long as a direct one with Linux's default
 * `tcp_syn_retries`.
 */
export const SINGLE_TIMEOUT_MS: readonly number[] = [127_000];

/** Splits "10.0.0.1:80" or "[fd00::1]:80" into host and port. */
export function splitHostPort(target: string): { host: string; port: number } {
  const at = target.lastIndexOf(":");
  const host = target.startsWith("[") ? target.slice(1, at - 1) : target.slice(0, at);
  return { host, port: Number(target.slice(at + 1)) };
}
