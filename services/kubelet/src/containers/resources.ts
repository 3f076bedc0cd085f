import {
  type Container,
  containerResources,
  hasPodLevelResources,
  type PodSpec,
  podLimits,
  podQosClass,
  podRequests,
  quantityValue,
} from "@flotilla/api";
import * as cri from "@flotilla/rpc/cri";
import { isSidecar, isStaticPod, type Pod } from "../pods/pod.ts";
import { bytes, milliCpu } from "../pods/quantity.ts";

const MIN_SHARES = 2;
const MAX_SHARES = 262_144;
const QUOTA_PERIOD_US = 100_000;
const MIN_QUOTA_US = 1_000;

type Quantities = Record<string, string>;

/**
 * Returns the resource settings of a container. Without a container limit, it gets the pod-level
 * limit, because some processes only read the limits of their own cgroup.
 */
export function linuxResources(
  pod: Pod,
  container: Container,
  node: { memoryBytes: number; oomScoreAdjMin: number },
): cri.LinuxContainerResources {
  const { requests = {}, limits = {} } = container.resources ?? {};
  const { cpu, memory } = pod.spec?.resources?.limits ?? {};
  const inherited = { ...(cpu ? { cpu } : {}), ...(memory ? { memory } : {}) };
  const oom = Math.max(node.oomScoreAdjMin, oomScoreAdj(pod, container, node.memoryBytes));
  return { ...cgroupSettings(requests, { ...inherited, ...limits }), oomScoreAdj: oom };
}

/**
 * Returns the settings of the pod-level cgroup that our runtimes create. Static pods can't be
 * resized, so they only get one if they specify pod-level resources (KEP-2837); otherwise the
 * result is undefined.
 */
export function podResources(pod: Pod): cri.LinuxContainerResources | undefined {
  if (isStaticPod(pod) && !hasPodLevelResources(pod.spec)) return undefined;
  const { requests, limits } = podAmounts(pod.spec);
  return cgroupSettings(requests, limits);
}

export type PodCgroupResources = { requests: Quantities; limits: Quantities };

/**
 * Returns the requests and limits of a pod's cgroup. The sum of the containers' limits only counts
 * if each of them has one.
 */
export function podAmounts(spec: PodSpec): PodCgroupResources {
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  const isLimited = (name: string) =>
    hasLimit(spec, name) || containers.every((container) => hasLimit(container, name));
  return {
    requests: podRequests(spec),
    limits: Object.fromEntries(Object.entries(podLimits(spec)).filter(([name]) => isLimited(name))),
  };
}

/** Returns whether a container has a limit for a resource. A limit of zero means unlimited. */
const hasLimit = ({ resources }: Pick<Container, "resources">, name: string): boolean =>
  quantityValue(resources?.limits?.[name]) > 0;

/**
 * Converts requests and limits to cgroup settings (upstream's MilliCPUToShares and
 * MilliCPUToQuota).
 */
export function cgroupSettings(
  requests: Quantities,
  limits: Quantities,
): cri.LinuxContainerResources {
  const shareMilli = "cpu" in requests ? milliCpu(requests["cpu"]) : milliCpu(limits["cpu"]);
  const limitMilli = milliCpu(limits["cpu"]);
  return cri.LinuxContainerResources.create({
    cpuShares: Math.min(MAX_SHARES, Math.max(MIN_SHARES, Math.floor((shareMilli * 1024) / 1000))),
    ...(limitMilli > 0
      ? {
          cpuPeriod: QUOTA_PERIOD_US,
          cpuQuota: Math.max(MIN_QUOTA_US, Math.floor((limitMilli * QUOTA_PERIOD_US) / 1000)),
        }
      : {}),
    memoryLimitInBytes: bytes(limits["memory"]),
  });
}

/**
 * Returns the container's oom_score_adj. If memory runs out, the kernel kills the processes with
 * the highest values first: the processes of BestEffort pods, then Burstable, then Guaranteed ones.
 */
export function oomScoreAdj(pod: Pod, container: Container, memoryBytes: number): number {
  const priority = pod.spec?.priorityClassName;
  if (priority === "system-node-critical") return -997;
  switch (podQosClass(pod.spec)) {
    case "Guaranteed":
      return -997;
    case "BestEffort":
      return 1000;
    case "Burstable": {
      const getRequest = (one: Container) => bytes(one.resources?.requests?.["memory"]);
      // A sidecar lives at least as long as the containers that need it, so it is protected like
      // the least protected of them.
      const smallest = isSidecar(container) ? Math.min(...pod.spec.containers.map(getRequest)) : 0;
      const request = Math.max(getRequest(container), smallest) + sharedRequestBytes(pod);
      return Math.min(999, Math.max(3, 1000 - Math.floor((1000 * request) / memoryBytes)));
    }
  }
}

/**
 * Returns a container's share of the memory that the pod requests in addition to its containers'
 * requests, in bytes.
 */
function sharedRequestBytes({ spec }: Pod): number {
  const podLevel = bytes(spec.resources?.requests?.["memory"]);
  const rest = podLevel - bytes(containerResources(spec, "requests")["memory"]);
  return rest > 0 ? Math.floor(rest / spec.containers.length) : 0;
}
