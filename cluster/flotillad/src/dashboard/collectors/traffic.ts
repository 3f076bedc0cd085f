import { readFileSync } from "node:fs";
import { loadKubeconfig } from "@flotilla/client";
import { listControlPlanes } from "@flotilla/cluster-spec";
import {
  type Collector,
  PerTargetRunner,
  parseCounters,
  type RequestCounts,
  requestCounts,
  type Sources,
} from "@flotilla/dashboard-server/core.ts";
import type { Key } from "@flotilla/recording";
import type { Cluster } from "../../cluster/index.ts";
import { ApiServerReader } from "../api-server-reader.ts";

const METRICS_PATH =
  "/metrics?name[]=apiserver_request_total&name[]=apiserver_longrunning_requests";

/**
 * Collects each API server's request rate. A scrape costs the server a few milliseconds, so it only
 * runs while the dashboard is open.
 */
export function traffic({ clock, live }: Sources): Collector<Cluster> {
  const servers = new Map<string, ApiServerReader>();
  const before = new Map<string, RequestCounts & { atMs: number }>();
  const runner = new PerTargetRunner();
  let caHash: string | undefined;

  const scrape = async (cluster: Cluster, name: string) => {
    const key: Key<"traffic"> = `traffic/${name}`;
    try {
      const counts = requestCounts(
        parseCounters(await readerFor(cluster, name).read(METRICS_PATH)),
      );
      const atMs = clock.monotonic();
      const last = before.get(name);
      before.set(name, { ...counts, atMs });
      // Counters reset when the server restarts.
      if (!last || counts.reads < last.reads) return;
      const rate = (what: "reads" | "writes" | "errors") =>
        Math.round(((counts[what] - last[what]) * 1000) / (atMs - last.atMs));
      live.set(key, {
        reads: rate("reads"),
        writes: rate("writes"),
        errors: rate("errors"),
        watches: counts.watches,
      });
    } catch {
      // On any error, the API server shows no traffic. Another collector reports that it is down.
      before.delete(name);
      live.delete(key);
    }
  };
  const readerFor = (cluster: Cluster, name: string): ApiServerReader => {
    const known = servers.get(name);
    if (known) return known;
    const node = listControlPlanes(cluster).find((each) => each.name === name)!;
    const config = loadKubeconfig(cluster.layout.superAdminKubeconfig, (path) =>
      readFileSync(path, "utf8"),
    );
    const reader = new ApiServerReader(cluster.layout, node, config);
    servers.set(name, reader);
    return reader;
  };
  const closeReaders = () => {
    for (const [name, reader] of servers) {
      reader.close();
      live.delete(`traffic/${name}`);
    }
    servers.clear();
    before.clear();
  };
  return {
    name: "traffic",
    watchedMs: 1000,
    idleMs: undefined,
    poll(cluster) {
      if (caHash !== cluster.status.caHash) closeReaders();
      caHash = cluster.status.caHash;

      for (const { name } of listControlPlanes(cluster)) {
        runner.run(name, () => scrape(cluster, name));
      }
    },
    suspend: closeReaders,
    close: closeReaders,
  };
}
