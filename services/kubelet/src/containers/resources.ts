import {
  type Container,
  containerResources,
  hasPodLevelResources,
  type Pod,
  type PodSpec,
  podLimits,
  podQosClass,
  podRequests,
} from "@flotilla/api";
import * as cri from "@flotilla/rpc/gen/cri/v1/api.ts";
import { isSidecar, isStaticPod } from "../pods/pod.ts";
import { bytes, milliCpu } from "../pods/quantity.ts";

const SHARES_MIN = 2;
const SHARES_MAX = 262_144;
const QUOTA_PERIOD_US = 100_000;
const QUOTA_MIN_US = 1_000;

type Amounts = Record<string, string>;

/**
 * Returns the resource settings of a container. If it has no limit of its own, it gets the limit of the whole pod, because some
 * programs only read the limits of their own cgroup.
 */
export function linuxResources(
  pod: Pod,
  container: Container,
  node: { memory_bytes: number; oomScoreAdjMin: number },
): cri.LinuxContainerResources {
  const { requests = {}, limits = {} } = container.resources ?? {};
  const { cpu, memory } = pod.spec?.resources?.limits ?? {};
  const inherited = { ...(cpu ? { cpu } : {}), ...(memory ? { memory } : {}) };
  const oom = Math.max(node.oomScoreAdjMin, oomScoreAdj(pod, container, node.memory_bytes));
  return { ...cgroupSettings(requests, { ...inherited, ...limits }), oomScoreAdj: oom };
}

/**
 * Returns the resource settings of the pod as a whole (KEP-2837), for which our runtimes make a cgroup around its containers. Running
 * containers can't be moved there later. So a pod that a resize may give such resources has settings from its start, which only contain
 * its weight. Static and BestEffort pods can't get any, and the result for them is undefined.
 */
export function podResources(pod: Pod): cri.LinuxContainerResources | undefined {
  const spec = pod.spec!;
  if (hasPodLevelResources(spec)) return cgroupSettings(podRequests(spec), enforcedLimits(spec));
  return isStaticPod(pod) || podQosClass(spec) === "BestEffort" ? undefined : cgroupSettings(podRequests(spec), {});
}

/** Returns the limits of a pod's cgroup. The sum of the containers' limits only counts if each of them has one. */
function enforcedLimits(spec: PodSpec): Amounts {
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  const isLimited = (name: string) => spec.resources?.limits?.[name] || containers.every(({ resources }) => resources?.limits?.[name]);
  return Object.fromEntries(Object.entries(podLimits(spec)).filter(([name]) => isLimited(name)));
}

/** Converts requests and limits to cgroup settings (upstream's MilliCPUToShares and MilliCPUToQuota). */
function cgroupSettings(requests: Amounts, limits: Amounts): cri.LinuxContainerResources {
  const shareMilli = "cpu" in requests ? milliCpu(requests["cpu"]) : milliCpu(limits["cpu"]);
  const limitMilli = milliCpu(limits["cpu"]);
  return cri.LinuxContainerResources.create({
    cpuShares: Math.min(SHARES_MAX, Math.max(SHARES_MIN, Math.floor((shareMilli * 1024) / 1000))),
    ...(limitMilli > 0
      ? { cpuPeriod: QUOTA_PERIOD_US, cpuQuota: Math.max(QUOTA_MIN_US, Math.floor((limitMilli * QUOTA_PERIOD_US) / 1000)) }
      : {}),
    memoryLimitInBytes: bytes(limits["memory"]),
  });
}

/**
 * Returns the container's oom_score_adj. If memory runs out, the kernel kills the processes with the highest values first: those
 * of BestEffort pods, then Burstable, then Guaranteed ones.
 */
export function oomScoreAdj(pod: Pod, container: Container, memory_bytes: number): number {
  const priority = pod.spec?.priorityClassName;
  if (priority === "system-node-critical") return -997;
  switch (podQosClass(pod.spec!)) {
    case "Guaranteed":
      return -997;
    case "BestEffort":
      return 1000;
    case "Burstable": {
      const requestOf = (one: Container) => bytes(one.resources?.requests?.["memory"]);
      // A sidecar lives at least as long as the containers that need it, so it is protected like the least protected of them.
      const smallest = isSidecar(container) ? Math.min(...pod.spec!.containers.map(requestOf)) : 0;
      const request = Math.max(requestOf(container), smallest) + sharedRequest_bytes(pod);
      return Math.min(999, Math.max(3, 1000 - Math.floor((1000 * request) / memory_bytes)));
    }
  }
}

/** Returns a container's share of the memory that the pod requests in addition to its containers' requests, in bytes. */
function sharedRequest_bytes({ spec }: Pod): number {
  const whole = bytes(spec!.resources?.requests?.["memory"]);
  const rest = whole - bytes(containerResources(spec!, "requests")["memory"]);
  return rest > 0 ? Math.floor(rest / spec!.containers.length) : 0;
}
