import { joinHostPort, withTimeout } from "@flotilla/base";
import {
  type Collector,
  type EndpointCount,
  parseEndpointCounts,
  ratesBetween,
  type Sources,
  setConnectionRates,
} from "@flotilla/dashboard-server/core.ts";
import { getInside } from "../../access/index.ts";
import type { Cluster } from "../../cluster/index.ts";

const METRICS_PORT = 10249;
const TIMEOUT_MS = 1500;

/**
 * Collects the rate of connections to each Service's endpoints from the nodes' kube-proxies, while
 * the dashboard is open.
 */
export function connections({ clock, live, log }: Sources): Collector<Cluster> {
  let readings = new Map<string, { counts: EndpointCount[]; atMs: number }>();

  return {
    name: "connections",
    watchedMs: 3000,
    idleMs: undefined,
    async poll(cluster) {
      const before = readings;
      const after: typeof readings = new Map();

      const read = async (node: string, address: string): Promise<EndpointCount[]> => {
        try {
          const target = joinHostPort(address, METRICS_PORT);
          const metrics = await withTimeout(clock, TIMEOUT_MS, (signal) =>
            getInside(cluster.layout.forwardSocket, target, "/metrics", signal),
          );
          const reading = { counts: parseEndpointCounts(metrics), atMs: clock.monotonic() };
          after.set(node, reading);
          const last = before.get(node);
          return last ? ratesBetween(last.counts, reading.counts, reading.atMs - last.atMs) : [];
        } catch (error) {
          log.debug("could not read kube-proxy's metrics", { node, error });
          return [];
        }
      };

      const running = cluster.all().filter(({ state }) => state === "running");
      const rates = await Promise.all(
        running.map(({ name, context }) => read(name, context.node.address)),
      );
      readings = after;
      setConnectionRates(live, rates.flat());
    },
    suspend() {
      readings.clear();
      setConnectionRates(live, []);
    },
  };
}
