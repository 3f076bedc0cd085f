import type { EndpointSlice } from "@flotilla/api";
import { joinHostPort } from "@flotilla/base";

/** One endpoint of one service port. */
export interface PortEndpoint {
  ip: string;
  port: number;
  local: boolean;
  ready: boolean;
  /** True if the endpoint's pod is terminating but still serving (KEP-1669). */
  servingTerminating: boolean;
  /** Names of the nodes and zones that should prefer this endpoint (topology hints). */
  forNodes: readonly string[];
  forZones: readonly string[];
}

/** The node and zone in which this proxy runs. */
export interface NodeTopology {
  nodeName: string;
  zone?: string;
}

/**
 * Returns the endpoints behind a service's port. Slices identify the port by its name and protocol.
 */
export function findEndpoints(
  slices: readonly EndpointSlice[],
  portName: string,
  protocol: string,
  nodeName: string,
): PortEndpoint[] {
  const found = new Map<string, PortEndpoint>();

  for (const slice of slices) {
    for (const port of slice.ports ?? []) {
      if ((port.name ?? "") !== portName || (port.protocol ?? "TCP") !== protocol || !port.port) {
        continue;
      }
      for (const endpoint of slice.endpoints ?? []) {
        // Only the first address is used, as the EndpointSlice API requires.
        const ip = endpoint.addresses[0];
        if (ip === undefined) continue;

        const { ready, serving, terminating } = endpoint.conditions ?? {};
        const next: PortEndpoint = {
          ip,
          port: port.port,
          local: endpoint.nodeName === nodeName,
          ready: ready ?? true, // a missing condition counts as ready
          servingTerminating: (serving ?? true) && (terminating ?? false),
          forNodes: (endpoint.hints?.forNodes ?? []).map(({ name }) => name),
          forZones: (endpoint.hints?.forZones ?? []).map(({ name }) => name),
        };

        const key = `${ip} ${port.port}`;
        // An endpoint that moves between slices may briefly be in both. The ready copy wins.
        if (!found.get(key)?.ready) found.set(key, next);
      }
    }
  }

  return [...found.values()];
}

/**
 * Returns the endpoints that take connections: the ready ones, or else those that are terminating
 * but still serve. With `local` (traffic policy Local), only endpoints on this node count.
 * Otherwise endpoints with a hint for this node or zone are preferred.
 */
export function chooseBackends(
  endpoints: readonly PortEndpoint[],
  local: boolean,
  topology: NodeTopology,
): string[] {
  const inScope = local ? endpoints.filter((e) => e.local) : endpoints;
  const allReady = inScope.filter((e) => e.ready);
  const ready = local ? allReady : filterByHints(allReady, topology);
  const chosen = ready.length > 0 ? ready : inScope.filter((e) => e.servingTerminating);
  return chosen.map((e) => joinHostPort(e.ip, e.port)).sort();
}

/**
 * Returns the endpoints with a hint for this node, else those with a hint for its zone, else all.
 * Hints are only used if every endpoint has one, since endpoints without a hint would otherwise get
 * no traffic.
 */
function filterByHints(
  ready: readonly PortEndpoint[],
  { nodeName, zone }: NodeTopology,
): readonly PortEndpoint[] {
  const hintedFor = (hints: "forNodes" | "forZones", localValue: string | undefined) =>
    localValue !== undefined && ready.every((e) => e[hints].length > 0)
      ? ready.filter((e) => e[hints].includes(localValue))
      : [];
  return (
    [hintedFor("forNodes", nodeName), hintedFor("forZones", zone), ready].find(
      ({ length }) => length > 0,
    ) ?? []
  );
}
