import { getRole } from "@flotilla/cluster-spec";
import { CONTROL_PLANE_COMPONENTS } from "@flotilla/cluster-spec/manifests/index.ts";
import { COMPONENT_STATES } from "@flotilla/control/nodes.ts";
import type { Collector, Sources } from "@flotilla/dashboard-server/core.ts";
import type { Key, ProcessEntry } from "@flotilla/recording";
import type { NodeComponent } from "@flotilla/rpc/node";
import type { Cluster } from "../../cluster/index.ts";
import { nodeRecorder } from "./nodes.ts";

const STATIC_PODS = new Set<string>(CONTROL_PLANE_COMPONENTS);
/**
 * Polls that are closer together than this show that a browser is connected, or that a fault is
 * about to be injected.
 */
const FAST_POLL_MS = 1000;

/**
 * Collects the nodes and the processes of the cluster's components. It only reads what the nodes'
 * agents have reported.
 */
export function processes(sources: Sources): Collector<Cluster> {
  const { clock, live } = sources;
  const known = new Map<Key<"process">, ProcessEntry>();
  const recordNodes = nodeRecorder(sources);
  let polledMs = Number.NEGATIVE_INFINITY;

  return {
    name: "processes",
    watchedMs: 80,
    idleMs: 2000,
    poll(cluster) {
      const existing = new Set<Key>();
      for (const node of cluster.all()) {
        node.agent.watchFast(clock.monotonic() - polledMs < FAST_POLL_MS);
        const isBlank = getRole(cluster, node.context.node) === "blank";
        // Components that run in regular pods, such as kube-proxy, are shown as pods.
        for (const component of node
          .knownComponents()
          .filter((each) => each.service || STATIC_PODS.has(each.component))) {
          // Until kubeadm has configured it, the kubelet has neither failed nor is it starting.
          const hasExited = COMPONENT_STATES[component.state] === "exited";
          if (isBlank && component.component === "kubelet" && hasExited) continue;

          const key: Key<"process"> = `process/${node.name}/${component.component}`;
          existing.add(key);
          known.set(key, record(sources, key, known.get(key), component));
        }
      }

      polledMs = clock.monotonic();
      for (const key of [...known.keys()].filter((each) => !existing.has(each))) {
        known.delete(key);
        live.delete(key);
      }
      recordNodes(cluster);
    },
  };
}

/**
 * Records a component's state, and reports whether it has exited or started since the last poll. It
 * may have done both.
 */
function record(
  { clock, live, sinceMs }: Sources,
  key: Key<"process">,
  before: ProcessEntry | undefined,
  now: NodeComponent,
): ProcessEntry {
  const state = COMPONENT_STATES[now.state];
  const wasRunning = before !== undefined && before.state !== "exited";
  const isSame = wasRunning && before.pid === now.pid;
  if (wasRunning && !isSame) {
    const at = Math.min(clock.now(), now.startedMs || Number.POSITIVE_INFINITY);
    live.report({ type: "process-exited", at, process: key, pid: before.pid });
  }
  const entry: ProcessEntry =
    state === "exited" || isSame
      ? { pid: 0, ...before, state, restarts: now.restarts }
      : { state, pid: now.pid, startedAt: now.startedMs, restarts: now.restarts };
  if (
    !before ||
    before.state !== state ||
    before.restarts !== now.restarts ||
    before.pid !== entry.pid
  ) {
    live.set(key, entry);
  }
  if (state !== "exited" && !isSame && now.startedMs >= sinceMs) {
    live.report({ type: "process-started", at: now.startedMs, process: key, pid: now.pid });
  }
  return entry;
}
