// Probes and loads connect from the host. A Service is looked up in the clone, but any other
// address leads where it always has: a cluster IP, a NodePort or a port on localhost to the user's
// cluster. The load would then write to that cluster, and no fault would affect it. Pure.
import { isIP } from "node:net";
import type { ExperimentWithoutFaults } from "@flotilla/chaos-experiment";

/**
 * Matches the DNS name of a Service. Without "svc", a name such as "shop.localhost" could refer to
 * any host.
 */
const SERVICE_NAME = /^[a-z0-9-]+\.[a-z0-9-]+\.svc(\.cluster\.local)?$/;

const leavesClone = (url: string | undefined): boolean =>
  url !== undefined && !SERVICE_NAME.test(URL.parse(url)?.hostname ?? "");

/** Returns the fields of an experiment whose addresses wouldn't lead to the clone. */
export function findHostAddresses(spec: ExperimentWithoutFaults["spec"]): string[] {
  const fields: string[] = [];

  for (const [i, { http, prometheus, tcp, dns }] of spec.steadyState.entries()) {
    const probe = `spec.steadyState[${i}]`;
    if (leavesClone(http?.url)) fields.push(`${probe}.http.url`);
    if (leavesClone(prometheus?.url)) fields.push(`${probe}.prometheus.url`);
    if (tcp) fields.push(`${probe}.tcp`);
    // Queries for an IP address go through a tunnel into the cluster.
    if (dns?.server && !isIP(dns.server)) fields.push(`${probe}.dns.server`);
  }
  for (const [i, { http }] of spec.load.entries()) {
    if (leavesClone(http?.url)) fields.push(`spec.load[${i}].http.url`);
  }
  for (const [i, { prometheus }] of (spec.expect.alerts ?? []).entries()) {
    if (leavesClone(prometheus.url)) fields.push(`spec.expect.alerts[${i}].prometheus.url`);
  }
  return fields;
}
