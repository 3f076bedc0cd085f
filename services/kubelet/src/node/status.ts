import {
  type Node,
  RESIZE_INIT_CONTAINERS,
  RESIZE_POD_RESOURCES,
  RESTART_ALL_CONTAINERS,
  type ResourceList,
  transitionTime,
} from "@flotilla/api";
import { canonicalQuantity } from "@flotilla/api/quantity.ts";
import { GIT_VERSION, rfc3339 } from "@flotilla/base";
import type { RuntimeHandler } from "@flotilla/rpc/cri";
import { isExtendedResource } from "../pods/quantity.ts";
import { computeAllocatable } from "./capacity.ts";

export interface MachineInfo {
  hostname: string;
  machineID: string;
  systemUUID: string;
  bootID: string;
  kernelVersion: string;
  osImage: string;
  operatingSystem: string;
  architecture: string;
  swapBytes: number;
}

export interface NodeReport {
  machineInfo: MachineInfo;
  nodeIPs: readonly string[];
  port: number;
  /** The resources of the node itself. */
  capacity: ResourceList;
  /**
   * Resources that pods can't request: those for the system, and those that evictions keep free.
   */
  reserved: readonly ResourceList[];
  /** The resources that device plugins have reported. */
  devices: { capacity: ResourceList; allocatable: ResourceList };
  containerRuntimeVersion: string;
  supplementalGroupsPolicy: boolean;
  handlers: readonly RuntimeHandler[];
  images: { names: string[]; sizeBytes: number }[];
  /** The pressure conditions that are true, e.g. MemoryPressure. */
  pressures: readonly string[];
  /** Why the node isn't ready. Empty if it is. */
  problems: string[];
  nowMs: number;
}

/** Optional features of this kubelet that older ones don't have. */
const DECLARED_FEATURES = [
  RESIZE_INIT_CONTAINERS,
  RESIZE_POD_RESOURCES,
  RESTART_ALL_CONTAINERS,
].sort();

/** The reason and message of each pressure condition, which are the same as upstream's. */
export const PRESSURES: Record<
  string,
  Record<"True" | "False", [reason: string, message: string]>
> = {
  MemoryPressure: {
    True: ["KubeletHasInsufficientMemory", "kubelet has insufficient memory available"],
    False: ["KubeletHasSufficientMemory", "kubelet has sufficient memory available"],
  },
  DiskPressure: {
    True: ["KubeletHasDiskPressure", "kubelet has disk pressure"],
    False: ["KubeletHasNoDiskPressure", "kubelet has no disk pressure"],
  },
  PIDPressure: {
    True: ["KubeletHasInsufficientPID", "kubelet has insufficient PID available"],
    False: ["KubeletHasSufficientPID", "kubelet has sufficient PID available"],
  },
};

type Condition = NonNullable<NonNullable<Node["status"]>["conditions"]>[number];

/**
 * Returns the node's complete status. Conditions that haven't changed keep the transition times of
 * `before`.
 */
export function nodeStatus(
  before: Node["status"],
  report: NodeReport,
): NonNullable<Node["status"]> {
  const ready = report.problems.length === 0;
  const conditions: Condition[] = [
    ...Object.entries(PRESSURES).map(([type, messages]) => {
      const status = report.pressures.includes(type) ? "True" : "False";
      return condition(before, type, status, ...messages[status], report.nowMs);
    }),
    ready
      ? condition(
          before,
          "Ready",
          "True",
          "KubeletReady",
          "kubelet is posting ready status",
          report.nowMs,
        )
      : condition(
          before,
          "Ready",
          "False",
          "KubeletNotReady",
          problemText(report.problems),
          report.nowMs,
        ),
  ];

  const kubeletTypes = new Set(conditions.map((c) => c.type));
  const { machineInfo } = report;
  // Extended resources that other clients have added to the node stay, and pods can request them.
  const added = Object.entries(before?.capacity ?? {}).filter(([name]) => isExtendedResource(name));
  const capacity = { ...Object.fromEntries(added), ...report.capacity, ...report.devices.capacity };

  return {
    addresses: [
      ...report.nodeIPs.map((address) => ({ type: "InternalIP", address })),
      { type: "Hostname", address: machineInfo.hostname },
    ],
    capacity,
    allocatable: {
      ...computeAllocatable(capacity, report.reserved),
      ...report.devices.allocatable,
    },
    conditions: [
      ...(before?.conditions ?? []).filter((c) => !kubeletTypes.has(c.type)),
      ...conditions,
    ],
    daemonEndpoints: { kubeletEndpoint: { Port: report.port } },
    images: report.images,
    features: { supplementalGroupsPolicy: report.supplementalGroupsPolicy },
    runtimeHandlers: report.handlers.map(({ name, features }) => ({
      name,
      ...(features ? { features: { ...features } } : {}),
    })),
    declaredFeatures: DECLARED_FEATURES,
    nodeInfo: {
      machineID: machineInfo.machineID,
      systemUUID: machineInfo.systemUUID,
      bootID: machineInfo.bootID,
      kernelVersion: machineInfo.kernelVersion,
      osImage: machineInfo.osImage,
      containerRuntimeVersion: report.containerRuntimeVersion,
      kubeletVersion: GIT_VERSION,
      kubeProxyVersion: "",
      operatingSystem: machineInfo.operatingSystem,
      architecture: machineInfo.architecture,
      ...(machineInfo.swapBytes > 0 ? { swap: { capacity: machineInfo.swapBytes } } : {}),
    },
  };
}

const problemText = (problems: string[]): string =>
  problems.length === 1 ? problems[0]! : `[${problems.join(", ")}]`;

function condition(
  before: Node["status"],
  type: string,
  status: string,
  reason: string,
  message: string,
  nowMs: number,
): Condition {
  const old = before?.conditions?.find((c) => c.type === type);
  return {
    type,
    status,
    lastHeartbeatTime: rfc3339(nowMs),
    lastTransitionTime: transitionTime(old, status, nowMs),
    reason,
    message,
  };
}

/**
 * Returns the status as a patch. If a client has removed a resource from the capacity, the patch
 * also removes it from the allocatable resources.
 */
export function statusPatch(before: Node["status"], status: NonNullable<Node["status"]>): object {
  const removed = Object.keys(before?.allocatable ?? {}).filter(
    (name) => status.allocatable?.[name] === undefined,
  );
  return {
    ...status,
    // The merge key of addresses is their type, so without this directive two internal addresses
    // would become one.
    addresses: [{ $patch: "replace" }, ...(status.addresses ?? [])],
    allocatable: {
      ...status.allocatable,
      ...Object.fromEntries(removed.map((name) => [name, null])),
    },
  };
}

/** Returns whether two statuses differ in more than the times of their heartbeats. */
export function statusChanged(a: Node["status"], b: Node["status"]): boolean {
  return JSON.stringify(strip(a)) !== JSON.stringify(strip(b));
}

function strip(status: Node["status"]): unknown {
  const conditions = (status?.conditions ?? [])
    .map(({ type, status, reason, message }) => ({ type, status, reason, message }))
    .sort((x, y) => (x.type < y.type ? -1 : 1));
  const sorted = (map: object | undefined) =>
    Object.fromEntries(Object.entries(map ?? {}).sort(([a], [b]) => (a < b ? -1 : 1)));
  // The API server stores the canonical form, such as 1Gi for 1048576Ki.
  const amounts = (list: ResourceList | undefined) =>
    Object.entries(sorted(list)).map(([name, amount]) => [name, canonicalQuantity(amount)]);
  return [
    conditions,
    status?.addresses,
    amounts(status?.capacity),
    amounts(status?.allocatable),
    sorted(status?.nodeInfo),
    // The API server omits an empty list.
    (status?.images ?? []).map((i) => i.names),
    status?.daemonEndpoints?.kubeletEndpoint,
    status?.features,
    status?.runtimeHandlers ?? [],
    status?.declaredFeatures,
  ];
}
