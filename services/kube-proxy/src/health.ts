import type { Node } from "@flotilla/api";
import { type IpFamily, rfc3339 } from "@flotilla/base";
import { HealthMetrics, type Page, servePages, type ZPages } from "@flotilla/process";
import type { Progress } from "./mode.ts";

export interface ProxyHealth {
  healthy: boolean;
  lastUpdatedMs: number;
}

export interface HealthState extends ProxyHealth {
  nowMs: number;
  nodeEligible: boolean;
  families: readonly IpFamily[];
}

/**
 * Returns the proxy's health. The proxy is healthy from its first sync on, unless rules have been
 * waiting for two sync periods, which is upstream's limit.
 * @param lastSyncMs 0 before the first sync
 */
export function proxyHealth(
  lastSyncMs: number,
  progress: Progress | undefined,
  syncPeriodMs: number,
): ProxyHealth {
  const { lastUpdatedMs, waitingMs } = progress ?? { lastUpdatedMs: lastSyncMs, waitingMs: 0 };
  return { healthy: lastSyncMs > 0 && waitingMs < 2 * syncPeriodMs, lastUpdatedMs };
}

/**
 * Returns whether load balancers may send new connections to this node. One that is about to be
 * removed gets none (KEP-3836).
 */
export const isEligible = (node: Node | undefined): boolean =>
  !node?.metadata.deletionTimestamp &&
  !node?.spec?.taints?.some(({ key }) => key === "ToBeDeletedByClusterAutoscaler");

type Responder = (path: string, accept: string | undefined) => Promise<Page | undefined>;

/**
 * Serves /healthz (whether this node should get traffic) and /livez (whether the proxy works). See
 * KEP-3836.
 */
export function healthResponder(state: () => HealthState): Responder {
  return async (path) => {
    if (path !== "/healthz" && path !== "/livez") return undefined;
    const { healthy, lastUpdatedMs, nowMs, nodeEligible, families } = state();
    const ok = healthy && (path === "/livez" || nodeEligible);
    // As in upstream, a healthy response reports the current time as lastUpdated.
    const times = { lastUpdated: rfc3339(ok ? nowMs : lastUpdatedMs), currentTime: rfc3339(nowMs) };
    // The rules of all IP families are written in one transaction, so they share one health status.
    const status = Object.fromEntries(
      families.map((family) => [family, { lastUpdated: rfc3339(lastUpdatedMs), healthy }]),
    );
    const body = JSON.stringify({
      ...times,
      ...(path === "/healthz" ? { nodeEligible } : {}),
      healthy,
      status,
    });
    return { code: ok ? 200 : 503, type: "application/json", body };
  };
}

/** Prometheus' text format. */
const EXPOSITION = "text/plain; version=0.0.4";
const METRICS_PATHS = ["/flagz", "/healthz", "/metrics", "/metrics/slis", "/proxyMode", "/statusz"];

export function metricsResponder(
  render: () => Promise<string>,
  proxyMode: string,
  zPages: ZPages,
): Responder {
  const health = new HealthMetrics();
  return async (path, accept) => {
    if (path === "/metrics/slis") return { code: 200, type: EXPOSITION, body: await health.text() };
    if (path === "/metrics") return { code: 200, type: EXPOSITION, body: await render() };
    if (path === "/proxyMode") return { code: 200, type: "text/plain", body: proxyMode };
    if (path === "/healthz") {
      health.record("ping", "healthz", true);
      return { code: 200, type: "text/plain", body: "ok" };
    }
    return zPages.page(path, accept, METRICS_PATHS);
  };
}

/**
 * Serves HTTP on an address such as "0.0.0.0:10256" or "[::]:10256".
 * @throws Node's system error if it can't be bound
 */
export function serve(bindAddress: string, responder: Responder): Promise<{ close(): void }> {
  const at = bindAddress.lastIndexOf(":");
  return servePages(
    bindAddress.slice(0, at).replace(/^\[|\]$/g, ""),
    Number(bindAddress.slice(at + 1)),
    responder,
  );
}
