import { X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { isApiError, Nodes } from "@flotilla/api";
import { Backoff, type Clock, type Logger, type Random, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { replaceFile } from "@flotilla/process";
import { certificateFile, createNodeCsr, requestCertificate } from "./bootstrap.ts";

/** The backoff after a failed renewal, as in client-go's certificate manager. */
const RETRY_BACKOFF = { initialMs: 2_000, maxMs: 32_000, jitter: 0.1 };
/**
 * How often the wall clock is read. One long timer would be late, because timers stop while the
 * host sleeps.
 */
const POLL_INTERVAL_MS = 60_000;
const MAX_EXPIRED_MS = 300_000;

interface RenewalConfig {
  directory: string;
  nodeName: string;
  /** The names and addresses of the serving certificate. Without them, it is the client's. */
  servingHosts?: readonly string[];
}

/**
 * Rotates one of the kubelet's certificates after 70 to 90% of its lifetime, as upstream does. The
 * jitter spreads the CSRs of nodes that joined together. Resolves to true once the new certificate
 * is written; the kubelet must restart to use it. A missing certificate is requested at once.
 */
export async function renewCertificate(
  deps: { clock: Clock; random: Random; log: Logger; onFailure?: () => void },
  client: ApiClient,
  { directory, nodeName, servingHosts }: RenewalConfig,
  signal: AbortSignal,
): Promise<boolean> {
  const { clock, random, log } = deps;
  const use = servingHosts ? "server" : "client";
  const file = certificateFile(directory, use);
  const current = existsSync(file) ? new X509Certificate(readFileSync(file)) : undefined;

  const [fromMs, toMs] = current
    ? [Date.parse(current.validFrom), Date.parse(current.validTo)]
    : [0, 0];
  const dueMs = fromMs + (toMs - fromMs) * (0.7 + 0.2 * random.next());

  const backoff = new Backoff(RETRY_BACKOFF, random);
  while (!signal.aborted) {
    const leftMs = dueMs - clock.now();
    if (leftMs <= 0) {
      try {
        const { csr, key } = createNodeCsr(nodeName, servingHosts);
        const cert = await requestCertificate(deps, client, csr, signal, use);
        if (cert === undefined) return false;
        mkdirSync(directory, { recursive: true });
        replaceFile(file, `${cert}${key}`, 0o600);
        log.info(`the ${use} certificate was renewed`, {
          until: new X509Certificate(cert).validTo,
        });
        return true;
      } catch (error) {
        deps.onFailure?.();
        log.warn(`could not renew the ${use} certificate`, {
          error: (error as Error).message,
          until: current?.validTo,
        });
      }
    }
    await sleep(clock, leftMs > 0 ? Math.min(leftMs, POLL_INTERVAL_MS) : backoff.next(use), signal);
  }

  return false;
}

/**
 * Resolves to true once the client certificate has been expired for five minutes, and the API server
 * responds. The kubelet must then exit, so that its next start can bootstrap a new one. Upstream:
 * pkg/kubelet/certificate/transport.go.
 */
export async function waitUntilLockedOut(
  { clock, log }: { clock: Clock; log: Logger },
  client: Pick<ApiClient, "get">,
  { nodeName, expiresMs }: { nodeName: string; expiresMs: number },
  signal: AbortSignal,
): Promise<boolean> {
  while (!signal.aborted) {
    if (clock.now() > expiresMs + MAX_EXPIRED_MS) {
      const error = await client.get(Nodes, nodeName, { signal }).catch((error) => error);
      if (isApiError(error, "Unauthorized")) return true;
      log.error(
        "The currently active client certificate has expired, but the server is not responsive. A restart may be necessary to retrieve new initial credentials.",
      );
    }
    await sleep(clock, POLL_INTERVAL_MS, signal);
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
