import { getControllerRef, isConditionTrue, type Pod, Pods } from "@flotilla/api";
import { summarizePod } from "@flotilla/api/kinds/core/pod/columns.ts";
import { type ClusterEvent, type Key, type PodEntry, podHealth } from "@flotilla/recording";
import type { Sources } from "../collector.ts";
import type { ObjectView } from "./view.ts";

/** The state kept per pod to detect changes. Entire pods would take much more memory. */
export interface PodState {
  entry: PodEntry;
  /** For each container, the IDs of its current run and of its last terminated run. */
  containers: Map<string, { run?: string; end?: string; exitCode: number; reason: string }>;
}

/**
 * Whether a pod mirrors a static pod of the control plane. The dashboard shows those as processes.
 */
const isControlPlanePod = ({ metadata: { annotations, labels, namespace } }: Pod): boolean =>
  namespace === "kube-system" &&
  labels?.["tier"] === "control-plane" &&
  annotations?.["kubernetes.io/config.mirror"] !== undefined;

const getPodKey = ({ metadata: { namespace, name } }: Pod): Key<"pod"> =>
  `pod/${namespace}/${name}`;

/**
 * With more pods than this, those that don't run on real nodes are unlisted: they have no entry, no
 * events and no recorded versions.
 */
const MAX_LISTED = 1000;
/** This many pods of each workload are listed in any case. They connect it to its Services. */
const LISTED_PER_OWNER = 3;

export function pods({ live, unlisted }: Sources): ObjectView<Pod> {
  const known = new Map<string, PodState>();
  const listedByOwner = new Map<string | undefined, number>();

  const countListed = ({ owner }: PodEntry, change: 1 | -1) => {
    const count = (listedByOwner.get(owner) ?? 0) + change;
    if (count > 0) {
      listedByOwner.set(owner, count);
    } else {
      listedByOwner.delete(owner);
    }
  };

  const mayList = ({ node, owner }: PodEntry): boolean => {
    if (known.size < MAX_LISTED || (listedByOwner.get(owner) ?? 0) < LISTED_PER_OWNER) return true;
    const entry = live.get<"node">(`node/${node}`);
    return entry !== undefined && entry.pool === undefined;
  };

  return {
    type: Pods,
    // Unlike a list from the watch cache, a consistent one has pages.
    options: { consistentRead: true },
    getKey: (pod) => (unlisted.has(getPodKey(pod)) ? undefined : getPodKey(pod)),
    set(pod, at, isInitial) {
      if (isControlPlanePod(pod)) return;
      const key = getPodKey(pod);
      const before = known.get(key);
      const current = podState(pod, at);
      const { entry } = current;

      if (!before && !mayList(entry)) {
        return unlisted.set(key, {
          node: entry.node,
          health: podHealth(entry),
          owner: entry.owner,
        });
      }

      // What has changed since an unlisted pod's previous version is unknown.
      const wasUnlisted = unlisted.delete(key);
      if (!isInitial && !wasUnlisted) {
        for (const event of podEvents(key, before, current, at)) live.report(event);
      }

      if (before) countListed(before.entry, -1);
      countListed(entry, 1);
      known.set(key, current);
      live.set(key, entry);
    },
    delete(namespace, name, at) {
      const key: Key<"pod"> = `pod/${namespace}/${name}`;
      unlisted.delete(key);
      const before = known.get(key);
      if (!before) return;
      known.delete(key);
      countListed(before.entry, -1);
      live.delete(key);
      live.report({ type: "pod-deleted", at, pod: key });
    },
  };
}

/**
 * Returns the workload of a pod. The pods of a Deployment belong to a ReplicaSet whose name ends in
 * the hash of the template.
 */
function findWorkloadKey(pod: Pod): Key<"workload"> | undefined {
  const owner = getControllerRef(pod);
  if (!owner) return undefined;
  const hash = pod.metadata.labels?.["pod-template-hash"];
  const isReplicaSet = owner.kind === "ReplicaSet";
  if (isReplicaSet && !(hash && owner.name.endsWith(`-${hash}`))) return undefined;
  const [kind, name] = isReplicaSet
    ? ["Deployment", owner.name.slice(0, -hash!.length - 1)]
    : [owner.kind, owner.name];
  return `workload/${pod.metadata.namespace}/${kind}/${name}`;
}

export function podState(pod: Pod, nowMs: number): PodState {
  const { status, restarts } = summarizePod(pod, nowMs);
  const owner = findWorkloadKey(pod);
  const controller = getControllerRef(pod);
  const addresses = pod.status?.podIPs?.map(({ ip }) => ip).filter((ip) => ip !== undefined);
  const unschedulable = pod.status?.conditions?.find(
    ({ type, status }) => type === "PodScheduled" && status === "False",
  )?.message;
  const entry: PodEntry = {
    node: pod.spec?.nodeName ?? "",
    status,
    ready: isConditionTrue(pod.status?.conditions, "Ready"),
    restarts: Number.parseInt(restarts, 10),
    ...(owner ? { owner } : {}),
    ...(controller?.kind === "ReplicaSet"
      ? { replicaSet: `replicaset/${pod.metadata.namespace}/${controller.name}` }
      : {}),
    ...(addresses ? { addresses } : {}),
    ...(unschedulable ? { unschedulable } : {}),
    createdAt: Date.parse(pod.metadata.creationTimestamp ?? ""),
  };

  const statuses = [
    ...(pod.status?.initContainerStatuses ?? []),
    ...(pod.status?.containerStatuses ?? []),
  ];
  const containers = new Map(
    statuses.map(({ name, containerID, state, lastState }) => {
      const terminated = state?.terminated ?? lastState?.terminated;
      const run =
        state?.running || state?.terminated ? (containerID ?? state.running?.startedAt) : undefined;
      const end = terminated && (terminated.containerID ?? terminated.finishedAt);
      return [
        name,
        { run, end, exitCode: terminated?.exitCode ?? 0, reason: terminated?.reason ?? "" },
      ];
    }),
  );

  return { entry, containers };
}

/**
 * Returns the events between two states of a pod.
 * @param before undefined if the pod is new
 */
export function podEvents(
  pod: Key<"pod">,
  before: PodState | undefined,
  after: PodState,
  at: number,
): ClusterEvent[] {
  const events: ClusterEvent[] = [];
  const { node, ready, owner } = after.entry;
  if (!before) events.push({ type: "pod-created", at, pod, ...(owner ? { owner } : {}) });
  if (node !== "" && node !== before?.entry.node) {
    events.push({ type: "pod-scheduled", at, pod, node });
  }
  for (const [container, { run, end, exitCode, reason }] of after.containers) {
    const known = before?.containers.get(container);
    // The last termination often belongs to the previous run, so it is reported first.
    if (end !== undefined && end !== known?.end && end !== run) {
      events.push({ type: "container-exited", at, pod, container, exitCode, reason });
    }
    if (run !== undefined && run !== known?.run) {
      events.push({ type: "container-started", at, pod, container });
    }
    if (end !== undefined && end !== known?.end && end === run) {
      events.push({ type: "container-exited", at, pod, container, exitCode, reason });
    }
  }
  if (ready !== (before?.entry.ready ?? false)) {
    events.push({ type: ready ? "pod-ready" : "pod-not-ready", at, pod });
  }
  return events;
}
