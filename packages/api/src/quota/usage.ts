/**
 * Computes an object's ResourceQuota usage (upstream: pkg/quota/v1/evaluator/core). Admission uses
 * it to charge the quota, and the controller to recalculate the total.
 */
import { withEffectiveContainerResources } from "../kinds/core/pod/effective-requests.ts";
import { isPodTerminal } from "../kinds/core/pod/state.ts";
import { podLimits, podRequests } from "../kinds/core/pod-spec/resources.ts";
import type { PersistentVolumeClaim, Pod, PodSpec, Service } from "../kinds/core/types.ts";
import type { ResourceClaim } from "../kinds/resource/types.ts";
import { isExtendedResourceName } from "../names.ts";
import {
  addResourceLists,
  formatQuantity,
  maxResourceLists,
  parseQuantity,
  type ResourceList,
  subtractQuantity,
} from "../quantity.ts";
import type { KubeObject } from "../types.ts";
import {
  DEVICE_CLASS_PREFIX,
  type DeviceObjects,
  deviceUsage,
  extendedUsage,
  isDeviceQuota,
  podOfExtendedClaim,
} from "./device-usage.ts";

/** Group and plural name of a kind, from which its names in quotas are made. */
export interface QuotaTarget {
  readonly group: string;
  readonly resource: string;
}

/** Kinds of the core group that a quota can also name without "count/". */
const PLAIN_COUNTS = new Set(["configmaps", "resourcequotas", "replicationcontrollers", "secrets"]);
/** Pod resources that a quota can name without a prefix, which means their requests. */
const PLAIN_REQUESTS = new Set(["cpu", "memory", "ephemeral-storage"]);
const LIMITED = new Set(["cpu", "memory", "ephemeral-storage"]);
const CLASS_SUFFIX = ".storageclass.storage.k8s.io/";
const CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";

/** Returns the name for the number of objects, such as "count/pods" or "count/deployments.apps". */
export const countName = ({ group, resource }: QuotaTarget): string =>
  `count/${group === "" ? resource : `${resource}.${group}`}`;

const isDeviceClaim = ({ group, resource }: QuotaTarget): boolean =>
  group === "resource.k8s.io" && resource === "resourceclaims";

/** Returns whether pods request a number of devices through this resource. */
const isDeviceResource = (name: string): boolean =>
  isExtendedResourceName(name) || name.startsWith(DEVICE_CLASS_PREFIX);

/** Returns how much the object uses of each resource in a quota. */
export function quotaUsage(
  target: QuotaTarget,
  object: KubeObject,
  nowMs: number,
  devices: DeviceObjects,
): ResourceList {
  const usage: ResourceList = { [countName(target)]: "1" };
  if (isDeviceClaim(target)) {
    return { ...usage, ...deviceClaimUsage(object as ResourceClaim, nowMs, devices) };
  }
  if (target.group !== "") return usage;
  if (PLAIN_COUNTS.has(target.resource)) usage[target.resource] = "1";
  switch (target.resource) {
    case "pods":
      return { ...usage, ...podUsage(object as Pod, nowMs) };
    case "services":
      return { ...usage, ...serviceUsage(object as Service) };
    case "persistentvolumeclaims":
      return { ...usage, ...claimUsage(object as PersistentVolumeClaim) };
    default:
      return usage;
  }
}

/** Returns whether objects of this kind can use the quota's resource `name` at all. */
export function usesQuotaResource(target: QuotaTarget, name: string): boolean {
  if (name === countName(target)) return true;
  if (isDeviceClaim(target)) {
    return (
      isDeviceQuota(name) ||
      (name.startsWith("requests.") && isDeviceResource(name.slice("requests.".length)))
    );
  }
  if (target.group !== "") return false;
  switch (target.resource) {
    case "pods":
      return isPodResource(name);
    case "services":
      return (
        name === "services" || name === "services.nodeports" || name === "services.loadbalancers"
      );
    case "persistentvolumeclaims":
      return (
        name === "persistentvolumeclaims" ||
        name === "requests.storage" ||
        name.includes(CLASS_SUFFIX)
      );
    default:
      return PLAIN_COUNTS.has(target.resource) && name === target.resource;
  }
}

function isPodResource(name: string): boolean {
  if (name === "pods" || PLAIN_REQUESTS.has(name) || name.startsWith("hugepages-")) return true;
  const [, which, rest = ""] = /^(requests|limits)\.(.+)$/.exec(name) ?? [];
  if (which === "limits") return LIMITED.has(rest);
  return (
    which === "requests" &&
    (PLAIN_REQUESTS.has(rest) || rest.startsWith("hugepages-") || isDeviceResource(rest))
  );
}

/**
 * Returns a pod's usage. A terminal pod, or one whose grace period has expired, counts as an object
 * but uses nothing else.
 */
function podUsage(pod: Pod, nowMs: number): ResourceList {
  const { deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
  const overdue =
    deletionTimestamp !== undefined &&
    deletionGracePeriodSeconds !== undefined &&
    nowMs > Date.parse(deletionTimestamp) + Number(deletionGracePeriodSeconds) * 1000;
  if (isPodTerminal(pod) || overdue || !pod.spec) return {};
  // A pod that is being resized down is charged for its old size until the resize is actuated.
  return { pods: "1", ...computeUsage(withEffectiveContainerResources(pod)) };
}

export const computeUsage = (spec: PodSpec): ResourceList =>
  resourcesUsage(podRequests(spec), podLimits(spec));

/** Returns requests and limits under the names that quotas have for them. */
export function resourcesUsage(requests: ResourceList, limits: ResourceList): ResourceList {
  const usage: ResourceList = {};
  for (const [name, amount] of Object.entries(requests)) {
    if (PLAIN_REQUESTS.has(name) || name.startsWith("hugepages-")) usage[name] = amount;
    if (PLAIN_REQUESTS.has(name) || name.startsWith("hugepages-") || isDeviceResource(name)) {
      usage[`requests.${name}`] = amount;
    }
  }
  for (const [name, amount] of Object.entries(limits)) {
    if (LIMITED.has(name)) usage[`limits.${name}`] = amount;
  }
  return usage;
}

/**
 * Returns the quota usage of a ResourceClaim. Devices requested as extended resources are already
 * charged to the pod, so its claim only adds the excess.
 */
function deviceClaimUsage(
  claim: ResourceClaim,
  nowMs: number,
  devices: DeviceObjects,
): ResourceList {
  const pod = podOfExtendedClaim(claim, devices);
  const counted = pod ? podUsage(pod, nowMs) : {};
  const usage = deviceUsage(claim);
  for (const [name, count] of Object.entries(extendedUsage(claim, devices))) {
    const excess = subtractQuantity(parseQuantity(count), parseQuantity(counted[name] ?? "0"));
    if (excess.nanos > 0n) usage[name] = formatQuantity(excess);
  }
  return usage;
}

function serviceUsage({ spec }: Service): ResourceList {
  const usage: ResourceList = {
    services: "1",
    "services.nodeports": "0",
    "services.loadbalancers": "0",
  };
  const ports = spec?.ports ?? [];
  if (spec?.type === "NodePort") usage["services.nodeports"] = String(ports.length);
  if (spec?.type === "LoadBalancer") {
    const withNodePort =
      spec.allocateLoadBalancerNodePorts === false
        ? ports.filter(({ nodePort }) => nodePort)
        : ports;
    usage["services.nodeports"] = String(withNodePort.length);
    usage["services.loadbalancers"] = "1";
  }
  return usage;
}

function claimUsage(claim: PersistentVolumeClaim): ResourceList {
  const storageClass =
    claim.metadata.annotations?.[CLASS_ANNOTATION] ?? claim.spec?.storageClassName ?? "";
  const usage: ResourceList = { persistentvolumeclaims: "1" };
  if (storageClass !== "") usage[`${storageClass}${CLASS_SUFFIX}persistentvolumeclaims`] = "1";
  // If an expansion was reverted, the volume may be larger than the claim's request.
  const { storage } = maxResourceLists(
    claim.spec?.resources?.requests ?? {},
    claim.status?.allocatedResources ?? {},
  );
  if (storage === undefined) return usage;
  const bytes = roundUpToBytes(storage);
  usage["requests.storage"] = bytes;
  if (storageClass !== "") usage[`${storageClass}${CLASS_SUFFIX}requests.storage`] = bytes;
  return usage;
}

function roundUpToBytes(text: string): string {
  const { nanos, format } = parseQuantity(text);
  const unit = 1_000_000_000n;
  return formatQuantity({ nanos: ((nanos + unit - 1n) / unit) * unit, format });
}

/**
 * Adds up the usage of many objects. The result has every name in `hard`, with "0" for unused ones.
 */
export function sumUsage(hard: readonly string[], usages: Iterable<ResourceList>): ResourceList {
  let sum: ResourceList = Object.fromEntries(hard.map((name) => [name, "0"]));
  for (const usage of usages) {
    sum = addResourceLists(
      sum,
      Object.fromEntries(Object.entries(usage).filter(([name]) => name in sum)),
    );
  }
  return sum;
}
