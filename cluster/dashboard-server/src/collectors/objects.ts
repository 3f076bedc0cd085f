import { listEntries } from "@flotilla/recording";
import type { AnyCluster, Collector, Sources } from "../collector.ts";
import { ingresses } from "../objects/ingresses.ts";
import { nodes } from "../objects/nodes.ts";
import { pods } from "../objects/pods.ts";
import { replicaSets } from "../objects/replica-sets.ts";
import { imagePulls, warnings } from "../objects/reports.ts";
import { services } from "../objects/services.ts";
import type { MakeView } from "../objects/view.ts";
import { ViewWatch } from "../objects/watch.ts";
import { WORKLOADS } from "../objects/workloads.ts";

/**
 * Watches pods, nodes, workloads, Services and events. The watches are always open: they are free
 * while nothing changes, and the recording must cover the time before the dashboard is opened.
 */
export function objects(sources: Sources): Collector<AnyCluster> {
  const { clock, random, log, live } = sources;
  const createWatch = (view: ReturnType<MakeView>) => new ViewWatch(view, sources.recordObject);
  const [serviceView, sliceView] = services(sources);
  const views = [nodes, ...WORKLOADS, replicaSets, ingresses, warnings, imagePulls].map((make) =>
    make(sources),
  );
  const watches = [...views, serviceView].map(createWatch);
  const podWatch = createWatch(pods(sources));
  const sliceWatch = createWatch(sliceView);
  let open: AbortController | undefined;
  let silent = new Set<string>();
  let caHash: string | undefined;
  const close = () => {
    open?.abort();
    open = undefined;
  };
  return {
    name: "objects",
    watchedMs: 200,
    idleMs: 5000,
    poll(cluster) {
      // A watch stays half-open and silent if its API server is paused or its packets are dropped.
      const now = new Set([...pausedServers(), ...networkFaults()]);
      if ([...now].some((key) => !silent.has(key))) close();
      silent = now;
      // `kubeadm init` has created another cluster on blank nodes.
      if (caHash !== cluster.status.caHash) close();
      caHash = cluster.status.caHash;
      if (open) return;
      const client = cluster.apiClient(); // throws as long as a new cluster has no kubeconfig
      open = new AbortController();
      const { signal } = open;
      const deps = { client, clock, random, log };
      for (const watch of watches) void watch.open(deps, signal);
      // Endpoints are listed or only counted as their pods are.
      void podWatch.open(deps, signal).then(() => sliceWatch.open(deps, signal));
    },
    suspend: close,
    close,
  };

  function pausedServers(): string[] {
    return [...listEntries(live.table, "process")]
      .filter(([key, { state }]) => state === "paused" && key.endsWith("/kube-apiserver"))
      .map(([key]) => key);
  }
  function networkFaults(): string[] {
    return [...listEntries(live.table, "fault")]
      .filter(([, { kind }]) => kind === "network")
      .map(([key]) => key);
  }
}
