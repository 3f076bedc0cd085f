import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { type Clock, type Logger, type Random, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { replaceFile } from "@flotilla/process";
import { certificateFile, createNodeCsr, requestCertificate } from "./bootstrap.ts";

const RETRY_INTERVAL_MS = 60 * 60_000;
/**
 * How often the wall clock is read. One long timer would be late, because timers stop while the
 * host sleeps.
 */
const POLL_INTERVAL_MS = 60_000;

/**
 * Rotates the kubelet's client certificate after 70 to 90% of its lifetime, as upstream does. The
 * jitter spreads the CSRs of nodes that joined together. Resolves to true once the new certificate
 * is written; the kubelet must restart to use it. Resolves to false immediately if there is no
 * certificate to rotate.
 */
export async function renewCertificate(
  deps: { clock: Clock; random: Random; log: Logger; onFailure?: () => void },
  client: ApiClient,
  { directory, nodeName }: { directory: string; nodeName: string },
  signal: AbortSignal,
): Promise<boolean> {
  const { clock, random, log } = deps;
  const file = certificateFile(directory);
  if (!existsSync(file)) return false;

  const { validFrom, validTo } = new X509Certificate(readFileSync(file));
  const fromMs = Date.parse(validFrom);
  const toMs = Date.parse(validTo);
  const dueMs = fromMs + (toMs - fromMs) * (0.7 + 0.2 * random.next());

  while (!signal.aborted) {
    const leftMs = dueMs - clock.now();
    if (leftMs <= 0) {
      try {
        const { csr, key } = createNodeCsr(nodeName);
        const cert = await requestCertificate(deps, client, csr, signal);
        if (cert === undefined) return false;
        replaceFile(file, `${cert}${key}`, 0o600);
        log.info("the client certificate was renewed", {
          until: new X509Certificate(cert).validTo,
        });
        return true;
      } catch (error) {
        deps.onFailure?.();
        log.warn("could not renew the client certificate", {
          error: (error as Error).message,
          until: validTo,
        });
      }
    }
    await sleep(clock, leftMs > 0 ? Math.min(leftMs, POLL_INTERVAL_MS) : RETRY_INTERVAL_MS, signal);
  }

  return false;
}

/**
 * Returns when a PEM certificate expires, in milliseconds since the epoch. As upstream's metric, it
 * is Infinity without a valid one.
 */
export function getExpiry(cert: string | undefined, log: Logger): number {
  if (cert === undefined) return Number.POSITIVE_INFINITY;
  try {
    return Date.parse(new X509Certificate(cert).validTo);
  } catch (error) {
    // The kubelet must still run its static pods.
    log.warn("could not parse the client certificate", { error: (error as Error).message });
    return Number.POSITIVE_INFINITY;
  }
}
