import { basename, dirname } from "node:path";
import { quantityValue } from "@flotilla/api";
import type { Logger } from "@flotilla/base";
import { NO_LIMITS, openCgroups } from "@flotilla/linux/cgroups.ts";
import type { KubeletConfig } from "../config.ts";
import { getPodsCgroup } from "../containers/sandbox-config.ts";
import { formatError } from "../errors.ts";
import type { LimitedCgroup } from "../eviction/observe.ts";
import { readNodeLimits } from "./node-cgroup.ts";

const PAGE_BYTES = 4096;

/**
 * Returns the cgroup of all pods, with the memory that they may use together: the node's, less the
 * reservations. The eviction threshold isn't subtracted, so that the kubelet evicts a pod before the
 * kernel kills one. Returns undefined if that limit isn't enforced.
 * See https://kubernetes.io/docs/tasks/administer-cluster/reserve-compute-resources/.
 */
export function describePodsCgroup(
  config: Pick<
    KubeletConfig,
    "cgroupRoot" | "enforcesAllocatable" | "systemReserved" | "kubeReserved"
  >,
  nodeBytes: number,
): LimitedCgroup | undefined {
  const path = getPodsCgroup(config.cgroupRoot);
  const reserved = [config.systemReserved, config.kubeReserved];
  const bytes = reserved.reduce((rest, { memory }) => rest - quantityValue(memory), nodeBytes);
  if (!path || !config.enforcesAllocatable || bytes <= 0) return undefined;
  return { path, memoryBytes: bytes - (bytes % PAGE_BYTES) };
}

/**
 * Sets the limit, unless the cgroup has it already. The runtime removes the cgroup with its last
 * container, and the kernel refuses a limit below the usage, so this must be repeated.
 */
export function limitPods({ path, memoryBytes }: LimitedCgroup, log: Logger): void {
  try {
    if (readNodeLimits(path).memoryBytes === memoryBytes) return;
    const limits = { ...NO_LIMITS, memoryLimitInBytes: memoryBytes };
    openCgroups(dirname(path).slice(1)).create(basename(path), limits);
  } catch (error) {
    log.error("Failed to update Node Allocatable Limits", { path, error: formatError(error) });
  }
}
