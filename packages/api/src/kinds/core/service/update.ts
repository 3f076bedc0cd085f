/**
 * Updates of a Service by clients that leave out allocated fields, or send fields that the new type
 * doesn't have.
 */
import { jsonEqual } from "../../../json-equal.ts";
import type { Service } from "../types.ts";
import {
  isExternallyAccessible,
  isHeadless,
  needsClusterIp,
  needsHealthCheck,
  needsNodePorts,
} from "./traits.ts";

type Spec = NonNullable<Service["spec"]>;

/** Keeps allocated values that the client left out. */
export function keepAllocated(spec: Spec, before: Spec): void {
  if (needsClusterIp(spec) && needsClusterIp(before)) {
    if (!spec.clusterIP && before.clusterIP) spec.clusterIP = before.clusterIP;
    if (isUnset(spec.clusterIPs) && spec.clusterIP === before.clusterIP && before.clusterIPs) {
      spec.clusterIPs = before.clusterIPs;
    }

    const keepsAddresses = jsonEqual(spec.clusterIPs, before.clusterIPs);
    if (
      isUnset(spec.ipFamilies) &&
      before.ipFamilies &&
      keepsAddresses &&
      !mayLoseFamily(spec, before)
    ) {
      spec.ipFamilies = before.ipFamilies;
    }

    spec.ipFamilyPolicy ??= before.ipFamilyPolicy as string;
    if (spec.ipFamilyPolicy === undefined) delete spec.ipFamilyPolicy;
  }

  // With allocateLoadBalancerNodePorts=false, node ports that the client omits are released.
  if (needsNodePorts(spec) && needsNodePorts(before)) keepNodePorts(spec, before);

  if (
    needsHealthCheck(spec) &&
    needsHealthCheck(before) &&
    !spec.healthCheckNodePort &&
    before.healthCheckNodePort
  ) {
    spec.healthCheckNodePort = before.healthCheckNodePort;
  }
}

/**
 * Returns whether an update may remove one of a Service's IP families. A headless Service without a
 * selector has both families in any cluster. With its first selector, it gets the cluster's
 * families.
 */
const mayLoseFamily = (spec: Spec, before: Spec): boolean =>
  isHeadless(before) &&
  before.ipFamilies?.length === 2 &&
  !hasSelector(before) &&
  hasSelector(spec);

const hasSelector = ({ selector = {} }: Spec): boolean => Object.keys(selector).length > 0;

const hasNodePorts = ({ type }: Spec): boolean => type === "NodePort" || type === "LoadBalancer";

/**
 * Gives ports without a node port the one that they had before the update. A port that has kept its
 * name keeps its node port, too, even if its number has changed.
 */
function keepNodePorts(spec: Spec, before: Spec): void {
  const now = new Set(listNodePorts(spec));
  const allocated = new Map(
    (before.ports ?? []).map(({ name = "", nodePort }) => [name, nodePort]),
  );
  for (const port of spec.ports ?? []) {
    const nodePort = allocated.get(port.name ?? "");
    if (!port.nodePort && nodePort && !now.has(nodePort)) port.nodePort = nodePort;
  }
}

const isUnset = (list: readonly unknown[] | undefined): boolean =>
  list === undefined || list.length === 0;

/** Keeps clusterIP and clusterIPs equal when a client that knows only one of them changes it. */
export function normalizeClusterIps(spec: Spec, before: Spec | undefined): void {
  if (!before) {
    if (spec.clusterIP && isUnset(spec.clusterIPs)) spec.clusterIPs = [spec.clusterIP];
    return;
  }
  if ((spec.clusterIP ?? "") === (before.clusterIP ?? "")) return;
  const untouched = jsonEqual(spec.clusterIPs ?? [], before.clusterIPs ?? []);
  if (!spec.clusterIP && untouched) {
    delete spec.clusterIPs;
  } else if (spec.clusterIP && (untouched || isUnset(spec.clusterIPs))) {
    spec.clusterIPs = [spec.clusterIP];
  }
}

/**
 * Removes fields that only the old type has. A field that the client has changed stays, so that
 * validation reports it.
 */
export function dropTypeDependentFields(spec: Spec, before: Spec): void {
  if (lost(needsClusterIp) && spec.clusterIP === before.clusterIP) {
    const same = jsonEqual(spec.clusterIPs ?? [], before.clusterIPs ?? []);
    delete spec.clusterIP;
    if (same) delete spec.clusterIPs;
  }
  if (lost(needsClusterIp) && jsonEqual(spec.ipFamilies, before.ipFamilies)) delete spec.ipFamilies;
  if (lost(needsClusterIp) && spec.ipFamilyPolicy === before.ipFamilyPolicy) {
    delete spec.ipFamilyPolicy;
  }
  const allocated = new Set(listNodePorts(before));
  if (lost(hasNodePorts) && listNodePorts(spec).every((port) => allocated.has(port))) {
    for (const port of spec.ports ?? []) delete port.nodePort;
  }
  if (lost(needsHealthCheck) && spec.healthCheckNodePort === before.healthCheckNodePort) {
    delete spec.healthCheckNodePort;
  }
  if (lost(isLoadBalancer)) {
    if (spec.allocateLoadBalancerNodePorts === before.allocateLoadBalancerNodePorts) {
      delete spec.allocateLoadBalancerNodePorts;
    }
    if (spec.loadBalancerClass === before.loadBalancerClass) delete spec.loadBalancerClass;
  }
  if (lost(isExternallyAccessible) && spec.externalTrafficPolicy === before.externalTrafficPolicy) {
    delete spec.externalTrafficPolicy;
  }

  function lost(has: (spec: Spec) => boolean): boolean {
    return has(before) && !has(spec);
  }
}

const isLoadBalancer = ({ type }: Spec): boolean => type === "LoadBalancer";
const listNodePorts = ({ ports }: Spec): number[] =>
  (ports ?? []).map(({ nodePort }) => nodePort).filter((nodePort) => nodePort !== undefined);
