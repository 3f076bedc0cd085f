import type { Ingress } from "@flotilla/api";
import type { Gateway, HttpRoute } from "@flotilla/api/gateway-api.ts";

/** A hostname that an Ingress or a Gateway serves, and its proxy. */
export interface HostRoute {
  /** The host to match: "web.example.com", "*.example.com", or "" for all hosts. */
  host: string;
  /** The object that defines the route, such as "ingress default/web". */
  source: string;
  /** The proxy's IP address. Undefined until one is assigned. */
  address: string | undefined;
  /** The proxy's ports with and without TLS. */
  http: number | undefined;
  https: number | undefined;
  /** Whether the proxy has a certificate for the host, and therefore redirects http to https. */
  isSecure: boolean;
}

/** Lists the hosts of all Ingresses and Gateways, whichever controller serves them. */
export function buildHostRoutes(
  ingresses: readonly Ingress[],
  gateways: readonly Gateway[],
  routes: readonly HttpRoute[],
): HostRoute[] {
  return [
    ...ingresses.flatMap(ingressRoutes),
    ...routes.flatMap((route) => gatewayRoutes(route, gateways)),
  ];
}

function ingressRoutes({ metadata, spec, status }: Ingress): HostRoute[] {
  const hosts = new Set((spec?.rules ?? []).map(({ host }) => host ?? ""));
  if (spec?.defaultBackend) hosts.add("");
  const address = status?.loadBalancer?.ingress?.find(({ ip }) => ip)?.ip;
  const source = `ingress ${metadata.namespace}/${metadata.name}`;
  const secure = new Set((spec?.tls ?? []).flatMap((each) => each.hosts ?? []));
  return [...hosts].map((host) => ({
    host,
    source,
    address,
    http: 80,
    https: 443,
    isSecure: secure.has(host),
  }));
}

function gatewayRoutes({ metadata, spec }: HttpRoute, gateways: readonly Gateway[]): HostRoute[] {
  return (spec.parentRefs ?? []).flatMap(
    ({ kind = "Gateway", namespace = metadata.namespace, name, sectionName }) => {
      const gateway = gateways.find(
        (each) => each.metadata.name === name && each.metadata.namespace === namespace,
      );
      if (kind !== "Gateway" || !gateway) return [];

      const listeners = gateway.spec.listeners.filter(
        (each) => sectionName === undefined || each.name === sectionName,
      );
      const hosts = spec.hostnames?.length
        ? spec.hostnames
        : [...new Set(listeners.map(({ hostname }) => hostname ?? ""))];

      const portFor = (protocol: string) =>
        listeners.find((each) => each.protocol === protocol)?.port;
      const address = gateway.status?.addresses?.[0]?.value;
      const source = `httproute ${metadata.namespace}/${metadata.name}`;
      const http = portFor("HTTP");
      const https = portFor("HTTPS");

      return hosts.map((host) => ({
        host,
        source,
        address,
        http,
        https,
        isSecure: http === undefined,
      }));
    },
  );
}

/**
 * Finds the route for a host. An exact name wins over a wildcard, and a proxy with an address over
 * one without.
 */
export function findHostRoute(
  hostRoutes: readonly HostRoute[],
  host: string,
): HostRoute | undefined {
  const rank = (route: HostRoute) =>
    (route.host === host ? 2e3 : route.host.length) + (route.address ? 0.5 : 0);
  return hostRoutes
    .filter((route) => covers(route.host, host))
    .sort((a, b) => rank(b) - rank(a))[0];
}

const covers = (pattern: string, host: string): boolean =>
  pattern === "" ||
  pattern === host ||
  (pattern.startsWith("*.") && host.endsWith(pattern.slice(1)));
