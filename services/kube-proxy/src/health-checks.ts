import { type EndpointSlice, needsHealthCheck, type Service } from "@flotilla/api";
import { getIpFamily, joinHostPort, type Logger } from "@flotilla/base";
import type { Page } from "@flotilla/process";
import { findEndpoints } from "./endpoints.ts";
import { groupByService, shouldProxy } from "./rules.ts";

/** Tells an external load balancer whether this node has endpoints of a service. */
export interface HealthCheck {
  port: number;
  namespace: string;
  name: string;
  /** Number of ready endpoints on this node with different addresses. */
  localEndpoints: number;
}

/**
 * Returns the health checks by their healthCheckNodePort, for all services whose external traffic
 * must reach a node with an endpoint. This function is pure.
 */
export function planHealthChecks(
  services: readonly Service[],
  slices: readonly EndpointSlice[],
  nodeName: string,
): Map<number, HealthCheck> {
  const checked = services.filter(
    (service) =>
      shouldProxy(service) && service.spec?.healthCheckNodePort && needsHealthCheck(service.spec),
  );
  const slicesOf = checked.length > 0 ? groupByService(slices) : new Map<string, EndpointSlice[]>();
  const checks = new Map<number, HealthCheck>();
  for (const { metadata, spec } of checked) {
    const { namespace, name } = metadata;
    const port = spec.healthCheckNodePort;
    if (namespace === undefined || name === undefined || !port) continue;
    const serviceSlices = slicesOf.get(`${namespace}/${name}`) ?? [];
    const endpoints = (spec.ports ?? []).flatMap((p) =>
      findEndpoints(serviceSlices, p.name ?? "", p.protocol ?? "TCP", nodeName),
    );
    const ips = [...new Set(endpoints.filter((e) => e.local && e.ready).map((e) => e.ip))];
    // A dual-stack pod must not get twice the weight.
    const ipv6 = ips.filter((ip) => getIpFamily(ip) === "IPv6").length;
    const localEndpoints = Math.max(ipv6, ips.length - ipv6);
    checks.set(port, { port, namespace, name, localEndpoints });
  }
  return checks;
}

/**
 * Builds the response in upstream's format. Load balancers of cloud providers read the status code,
 * and some the weight.
 */
export function healthCheckPage(
  { namespace, name, localEndpoints }: HealthCheck,
  serviceProxyHealthy: boolean,
): Page {
  return {
    code: localEndpoints > 0 && serviceProxyHealthy ? 200 : 503,
    type: "application/json",
    headers: { "X-Load-Balancing-Endpoint-Weight": String(localEndpoints) },
    body: JSON.stringify(
      { service: { namespace, name }, localEndpoints, serviceProxyHealthy },
      null,
      "\t",
    ),
  };
}

interface HealthCheckDeps {
  log: Logger;
  /** Serves HTTP on an address. Rejects if the address can't be bound. */
  serve(address: string, responder: () => Promise<Page>): Promise<{ close(): void }>;
  healthy(): boolean;
}

/** Owns one small HTTP server for each health check and address of this node. */
export class HealthCheckServers {
  private readonly deps: HealthCheckDeps;
  private readonly servers = new Map<string, Promise<{ close(): void } | undefined>>();
  private checks: ReadonlyMap<number, HealthCheck> = new Map();

  constructor(deps: HealthCheckDeps) {
    this.deps = deps;
  }

  sync(checks: ReadonlyMap<number, HealthCheck>, addresses: readonly string[]): void {
    this.checks = checks;
    const desired = new Map(
      [...checks.keys()].flatMap((port) =>
        addresses.map((ip) => [joinHostPort(ip, port), port] as const),
      ),
    );
    for (const [address, server] of this.servers) {
      if (desired.has(address)) continue;
      this.servers.delete(address);
      void server.then((open) => open?.close());
    }
    for (const [address, port] of desired) if (!this.servers.has(address)) this.open(address, port);
  }

  private open(address: string, port: number): void {
    // If the service is deleted between two syncs, the check reports no endpoints.
    const respond = async () =>
      healthCheckPage(
        this.checks.get(port) ?? { port, namespace: "", name: "", localEndpoints: 0 },
        this.deps.healthy(),
      );
    const opening = this.deps.serve(address, respond).catch((error) => {
      this.deps.log.warn("could not serve a health check, will retry", {
        address,
        code: error.code,
      });
      // The entry is removed so that the next sync retries.
      if (this.servers.get(address) === opening) this.servers.delete(address);
      return undefined;
    });
    this.servers.set(address, opening);
  }
}
