// Finds the stale UDP conntrack entries (upstream: conntrack.CleanStaleEntries). An entry lives as
// long as its client keeps sending, so it must be deleted for the client to get another endpoint.
import { joinHostPort } from "@flotilla/base";
import { allBackends, type Rule } from "@flotilla/forwarding";
import type { UdpFlow } from "@flotilla/linux/conntrack.ts";

/** The serving endpoints of each UDP address of a Service. Both have the form "ip:port". */
export type ServingEndpoints = ReadonlyMap<string, ReadonlySet<string>>;

/**
 * Lists the serving endpoints of each UDP Service address. As upstream, it omits Services without
 * serving endpoints, whose clients stay where they are.
 */
export function listServingEndpoints(rules: Iterable<Rule>): ServingEndpoints {
  const serving = new Map<string, Set<string>>();
  for (const rule of rules) {
    if (rule.protocol !== "UDP") continue;
    const endpoints = new Set([...allBackends(rule), ...(rule.serving ?? [])]);
    if (endpoints.size > 0) serving.set(joinHostPort(rule.address, rule.port), endpoints);
  }
  return serving;
}

/**
 * Returns whether a UDP flow to a Service leads to none of its serving endpoints. A flow that began
 * before its Service had rules is stale, too: it leads to no endpoint at all.
 */
export function isStale({ destination, translated }: UdpFlow, serving: ServingEndpoints): boolean {
  const endpoints = serving.get(joinHostPort(destination.host, destination.port));
  return endpoints !== undefined && !endpoints.has(joinHostPort(translated.host, translated.port));
}
