import {
  type Container,
  DEVICE_CLASS_PREFIX,
  type DeviceClass,
  EXTENDED_RESOURCE_CLAIM,
  type Node,
  type Pod,
  type PodSpec,
  quantityValue,
  type ResourceClaim,
  type Stored,
} from "@flotilla/api";
import type { DeviceSnapshot } from "./allocate.ts";
import { poolsOn } from "./pools.ts";
import { isOfClass, type Request } from "./request.ts";

export type Mapping = NonNullable<
  NonNullable<Pod["status"]>["extendedResourceClaimStatus"]
>["requestMappings"][number];

/**
 * The requests of a claim for a pod's extended resources, and which containers get the devices of
 * which request.
 */
export interface DeviceNeeds {
  requests: Request[];
  mappings: Mapping[];
}

/**
 * Returns the class whose devices are offered as this extended resource. If there are several
 * classes, the newest one counts.
 */
export function classOffering(
  resource: string,
  classes: readonly Stored<DeviceClass>[],
): Stored<DeviceClass> | undefined {
  if (resource.startsWith(DEVICE_CLASS_PREFIX)) {
    return classes.find(({ metadata }) => DEVICE_CLASS_PREFIX + metadata.name === resource);
  }
  const age = ({ metadata }: Stored<DeviceClass>) =>
    [metadata.creationTimestamp ?? "", metadata.name] as const;
  return classes
    .filter(({ spec }) => spec.extendedResourceName === resource)
    .sort((a, b) => age(b)[0].localeCompare(age(a)[0]) || age(a)[1].localeCompare(age(b)[1]))[0];
}

/** How much of a resource a node has, and how much of that is in use. */
export interface ResourceUsage {
  capacity: number;
  used: number;
}

/**
 * Counts the devices of a class that a node can use. If a selector of the class fails, there are
 * none.
 */
export function computeDeviceUsage(
  deviceClass: DeviceClass,
  node: Node,
  { pools, usage }: DeviceSnapshot,
): ResourceUsage {
  try {
    const devices = poolsOn(pools, node).flatMap((pool) =>
      pool.devices.filter((device) => isOfClass(device, deviceClass)),
    );
    return {
      capacity: devices.length,
      used: devices.filter((device) => usage.isInUse(device)).length,
    };
  } catch {
    // A selector is the user's CEL and may fail in any way. The allocator evaluates it too, and
    // reports the error for the pod.
    return { capacity: 0, used: 0 };
  }
}

/** Returns the claim for a pod's extended resources. It doesn't exist yet. */
export function extendedClaim({ metadata }: Pod, requests: Request[]): ResourceClaim {
  const { name, namespace, uid } = metadata;
  return {
    metadata: {
      generateName: `${name}-extended-resources-`,
      namespace,
      annotations: { [EXTENDED_RESOURCE_CLAIM]: "true" },
      ownerReferences: [
        { apiVersion: "v1", kind: "Pod", name: name!, uid: uid!, controller: true },
      ],
    },
    spec: { devices: { requests } },
  };
}

/** Returns whether a claim was created for the extended resources of this pod. */
export const isExtendedClaimOf = ({ metadata }: ResourceClaim, pod: Pod): boolean =>
  metadata.namespace === pod.metadata.namespace &&
  metadata.annotations?.[EXTENDED_RESOURCE_CLAIM] === "true" &&
  metadata.ownerReferences?.some(({ uid }) => uid === pod.metadata.uid) === true;

interface ContainerNeed {
  container: Container;
  index: number;
  requested: number;
  /** Whether the container exits before the next one starts. */
  isShortLived: boolean;
}

/**
 * Turns a pod's extended resources into requests for devices (KEP-5004). Every container gets a
 * request of its own, except init containers: they use devices of later containers first, and share
 * one request for the rest.
 *
 *   init containers: 3 and 1 GPUs, container: 2 GPUs  →  a request for 2, and one for the third that the first init container needs
 *
 * @param classes the class for each resource that the node doesn't offer by itself
 */
export function deviceNeeds(spec: PodSpec, classes: ReadonlyMap<string, DeviceClass>): DeviceNeeds {
  const needs: DeviceNeeds = { requests: [], mappings: [] };
  for (const resource of [...classes.keys()].sort()) {
    const containerNeeds = listContainerNeeds(spec, resource);

    const buildRequest = ({ container, index }: ContainerNeed, count: number): Request => {
      const position = Object.keys(container.resources?.requests ?? {})
        .sort()
        .indexOf(resource);
      const exactly = {
        deviceClassName: classes.get(resource)!.metadata.name!,
        allocationMode: "ExactCount",
        count,
      };
      return { name: `container-${index}-request-${position}`, exactly };
    };

    const map = ({ container }: ContainerNeed, { name }: Request) =>
      needs.mappings.push({
        containerName: container.name,
        resourceName: resource,
        requestName: name,
      });

    const longRunning = containerNeeds
      .filter(({ isShortLived }) => !isShortLived)
      .map((need) => ({ need, request: buildRequest(need, need.requested) }));
    for (const { need, request } of longRunning) map(need, request);

    const uses: [ContainerNeed, Request | "shared"][] = [];
    let shared: Request | undefined;
    let sharedCount = 0;
    for (const need of containerNeeds.filter(({ isShortLived }) => isShortLived)) {
      let missing = need.requested;
      for (const { need: covering, request } of longRunning.filter(
        (one) => one.need.index > need.index,
      )) {
        if (missing <= 0) break;
        uses.push([need, request]);
        missing -= covering.requested;
      }

      if (missing <= 0) continue;
      uses.push([need, "shared"]);
      if (missing <= sharedCount) continue;
      shared = buildRequest(need, missing);
      sharedCount = missing;
    }

    for (const [need, use] of uses) {
      const request = use === "shared" ? shared : use;
      if (request) map(need, request);
    }
    needs.requests.push(...(shared ? [shared] : []), ...longRunning.map(({ request }) => request));
  }

  needs.requests.sort((a, b) => (a.name < b.name ? -1 : 1));
  return needs;
}

function listContainerNeeds(
  { initContainers = [], containers }: PodSpec,
  resource: string,
): ContainerNeed[] {
  return [...initContainers, ...containers]
    .map((container, index) => ({
      container,
      index,
      requested: quantityValue(container.resources?.requests?.[resource] ?? "0"),
      isShortLived: index < initContainers.length && container.restartPolicy !== "Always",
    }))
    .filter(({ requested }) => requested > 0);
}
