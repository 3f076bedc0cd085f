import type { AnyCluster, Collector, Sources } from "../collector.ts";

/** Collects the overall cluster state, including which sections are unavailable. */
export function clusterState({ live, unknown, host, isLocked }: Sources): Collector<AnyCluster> {
  let hasResponded = false;
  return {
    name: "cluster",
    watchedMs: 200,
    idleMs: 5000,
    poll({ spec, state, serviceProxy }) {
      hasResponded ||= !unknown.has("objects");
      live.set(`cluster/${spec.name}`, {
        name: spec.name,
        state: state.desired === "stopped" ? "stopped" : hasResponded ? "running" : "starting",
        server: `https://127.0.0.1:${spec.apiPort}`,
        failover: spec.failover,
        servicesPort: serviceProxy?.port,
        unknown: [...unknown].sort(),
        ...(host.isOverloaded && { isOverloaded: true }),
        ...(isLocked() && { isLocked: true }),
      });
    },
  };
}
