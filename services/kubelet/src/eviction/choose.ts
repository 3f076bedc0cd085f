import { podLimits, podRequests, quantityValue } from "@flotilla/api";
import {
  getGracePeriod,
  initContainers,
  isCritical,
  mainContainers,
  type Pod,
} from "../pods/pod.ts";
import type { Observation } from "./observe.ts";
import { amountIn, SIGNALS, type Threshold } from "./thresholds.ts";
import { type EvictionCandidate, sum } from "./usage.ts";

/** Formats a number of bytes as upstream does: "10Mi", "52340Ki". */
export function bytesText(value: number): string {
  for (const [unit, suffix] of [
    [2 ** 30, "Gi"] as const,
    [2 ** 20, "Mi"] as const,
    [2 ** 10, "Ki"] as const,
  ]) {
    if (value >= unit && value % unit === 0) return `${value / unit}${suffix}`;
  }
  return String(value);
}

/**
 * Returns why a pod has to be evicted because it has written more than its limits allow, or
 * undefined if it hasn't.
 */
export function overLimit({
  pod,
  disk,
  volumes,
}: EvictionCandidate): { signal: string; message: string } | undefined {
  for (const { name, emptyDir } of pod.spec?.volumes ?? []) {
    const limit = emptyDir?.sizeLimit;
    if (limit && quantityValue(limit) > 0 && (volumes.get(name) ?? 0) > quantityValue(limit)) {
      return {
        signal: "emptydirfs.limit",
        message: `Usage of EmptyDir volume ${JSON.stringify(name)} exceeds the limit ${JSON.stringify(limit)}. `,
      };
    }
  }

  const podLevel = podLimits(pod.spec)["ephemeral-storage"];
  if (podLevel !== undefined && sum(disk) + sum(volumes) > quantityValue(podLevel)) {
    return {
      signal: "ephemeralpodfs.limit",
      message: `Pod ephemeral local storage usage exceeds the total limit of containers ${podLevel}. `,
    };
  }

  for (const { name, resources } of mainContainers(pod)) {
    const limit = resources?.limits?.["ephemeral-storage"];
    if (limit !== undefined && (disk.get(name) ?? 0) > quantityValue(limit)) {
      return {
        signal: "ephemeralcontainerfs.limit",
        message: `Container ${name} exceeded its local ephemeral storage limit ${JSON.stringify(limit)}. `,
      };
    }
  }
  return undefined;
}

/**
 * Returns how much more than its request a pod uses of a resource. Inodes and PIDs can't be
 * requested.
 */
function computeExcess(
  resource: string,
  { pod, memory, disk, volumes, processes = 0 }: EvictionCandidate,
): number {
  const used =
    resource === "pids"
      ? processes
      : resource === "memory"
        ? sum(memory)
        : sum(disk) + sum(volumes);
  return used - quantityValue(podRequests(pod.spec)[resource]);
}

/**
 * Sorts pods in the order of their eviction. Pods that use more than they have requested come
 * first, then those with a lower priority, then those that exceed their request the most. Critical
 * pods are never evicted, so they are omitted.
 */
export function rank(
  threshold: Threshold,
  usages: readonly EvictionCandidate[],
): EvictionCandidate[] {
  const { resource } = SIGNALS[threshold.signal];
  const excess = (u: EvictionCandidate) => computeExcess(resource, u);
  const over = (u: EvictionCandidate) => (resource !== "pids" && excess(u) > 0 ? 0 : 1);
  const priority = (u: EvictionCandidate) => u.pod.spec?.priority ?? 0;
  // On a node whose cgroups don't count processes, memory usage is the best proxy.
  return usages
    .filter((u) => !isCritical(u.pod))
    .sort(
      (a, b) =>
        over(a) - over(b) ||
        priority(a) - priority(b) ||
        excess(b) - excess(a) ||
        sum(b.memory) - sum(a.memory),
    );
}

/**
 * Returns the grace period of a pod that is evicted because of a soft threshold. The node's setting
 * can only shorten the pod's grace period.
 */
export const getSoftGrace = (pod: Pod, maxSeconds: number): number =>
  Math.max(1, Math.min(maxSeconds, getGracePeriod(pod)));

/** Returns the message in the status of an evicted pod. */
export function shortageMessage(
  threshold: Threshold,
  observed: Observation,
  { pod, memory, disk }: EvictionCandidate,
): string {
  const { resource } = SIGNALS[threshold.signal];
  const text = resource === "memory" || resource === "ephemeral-storage" ? bytesText : String;
  const minimum = text(amountIn(threshold.least, observed.capacity));
  const parts = [
    `The node was low on resource: ${resource}. Threshold quantity: ${minimum}, available: ${text(observed.available)}. `,
  ];

  const podLevel = resource === "memory" ? pod.spec?.resources?.requests?.[resource] : undefined;
  if (podLevel !== undefined) {
    parts.push(
      `Pod ${pod.metadata.name} was using ${bytesText(sum(memory))}, request is ${podLevel}, has larger consumption of memory. `,
    );
  }

  for (const { name, resources } of [...mainContainers(pod), ...initContainers(pod)]) {
    const amount =
      (resource === "memory"
        ? memory
        : resource === "ephemeral-storage"
          ? disk
          : new Map<string, number>()
      ).get(name) ?? 0;
    const request = resources?.requests?.[resource];
    if (amount <= quantityValue(request)) continue;

    parts.push(
      `Container ${name} was using ${bytesText(amount)}, request is ${request ?? 0}, has larger consumption of ${resource}. `,
    );
  }

  return parts.join("");
}
