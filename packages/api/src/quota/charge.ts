/**
 * Pure functions that charge objects to a quota during admission (upstream:
 * apiserver/pkg/admission/plugin/resourcequota).
 */

import { hasPodLevelResources } from "../kinds/core/pod-spec/resources.ts";
import type { Container, Pod, ResourceQuota } from "../kinds/core/types.ts";
import {
  addQuantity,
  formatQuantity,
  parseQuantity,
  type ResourceList,
  subtractQuantity,
} from "../quantity.ts";
import type { KubeObject } from "../types.ts";
import { inQuotaScopes } from "./scopes.ts";
import { type QuotaTarget, resourcesUsage, usesQuotaResource } from "./usage.ts";

/**
 * If a quota counts one of these resources, every container must have a request or limit for it.
 */
const REQUIRED_PER_CONTAINER = new Set([
  "cpu",
  "memory",
  "requests.cpu",
  "requests.memory",
  "limits.cpu",
  "limits.memory",
]);

/**
 * Returns the names of the quota's resources that this object uses, or undefined if the quota
 * doesn't apply to the object.
 */
export function quotaResources(
  quota: ResourceQuota,
  target: QuotaTarget,
  object: KubeObject,
): string[] | undefined {
  const names = Object.keys(quota.status?.hard ?? {}).filter((name) =>
    usesQuotaResource(target, name),
  );
  return names.length > 0 && inQuotaScopes(quota, target, object) ? names.sort() : undefined;
}

/**
 * Returns the message "must specify limits.cpu for: a,b; …", or undefined if no container lacks a
 * request or limit.
 */
export function missingRequirements(
  names: readonly string[],
  target: QuotaTarget,
  object: KubeObject,
): string | undefined {
  if (target.group !== "" || target.resource !== "pods") return undefined;
  const required = names.filter((name) => REQUIRED_PER_CONTAINER.has(name));
  const { spec } = object as Pod;
  // With pod-level resources, the containers need no requests or limits.
  if (required.length === 0 || !spec || hasPodLevelResources(spec)) return undefined;
  const missing = required
    .map((name) => ({
      name,
      containers: containersWithout(name, [...spec.containers, ...(spec.initContainers ?? [])]),
    }))
    .filter(({ containers }) => containers.length > 0);
  if (missing.length === 0) return undefined;
  return `must specify ${missing.map(({ name, containers }) => `${name} for: ${containers.join(",")}`).join("; ")}`;
}

function containersWithout(name: string, containers: Container[]): string[] {
  return containers
    .filter(
      ({ resources }) =>
        resourcesUsage(resources?.requests ?? {}, resources?.limits ?? {})[name] === undefined,
    )
    .map((container) => container.name)
    .sort();
}

/**
 * Returns how much more of each resource an update uses. Resources of which it uses less or the
 * same are left out.
 */
export function usageDelta(usage: ResourceList, before: ResourceList): ResourceList {
  const delta: ResourceList = {};
  for (const [name, text] of Object.entries(usage)) {
    const more = subtractQuantity(parseQuantity(text), parseQuantity(before[name] ?? "0"));
    if (more.nanos > 0n) delta[name] = formatQuantity(more);
  }
  return delta;
}

/**
 * Returns the names of resources with negative usage, which is rejected because it would free up
 * quota.
 */
export const negativeNames = (usage: ResourceList): string[] =>
  Object.entries(usage)
    .filter(([, amount]) => parseQuantity(amount).nanos < 0n)
    .map(([name]) => name)
    .sort();

export type Charge = { ok: true; used: ResourceList } | { ok: false; message: string };

/**
 * Adds `delta` to the used amounts if the sum stays within `hard`, or returns upstream's message if
 * it doesn't.
 */
export function chargeQuota(
  name: string,
  hard: ResourceList,
  used: ResourceList,
  delta: ResourceList,
): Charge {
  const after = { ...used };
  const exceeded: string[] = [];
  for (const resource of Object.keys(delta).sort()) {
    if (hard[resource] === undefined || delta[resource] === undefined) continue;
    const sum = addQuantity(parseQuantity(used[resource] ?? "0"), parseQuantity(delta[resource]));
    after[resource] = formatQuantity(sum);
    if (sum.nanos > parseQuantity(hard[resource]).nanos) exceeded.push(resource);
  }
  if (exceeded.length === 0) return { ok: true, used: after };
  const show = (list: ResourceList) =>
    exceeded.map((resource) => `${resource}=${list[resource] ?? "0"}`).join(",");
  return {
    ok: false,
    message: `exceeded quota: ${name}, requested: ${show(delta)}, used: ${show(used)}, limited: ${show(hard)}`,
  };
}

/** Adds `delta` to the used amounts, whatever the limits are. */
export function overdrawQuota(used: ResourceList, delta: ResourceList): ResourceList {
  const after = { ...used };
  for (const [resource, amount] of Object.entries(delta)) {
    if (after[resource] !== undefined) {
      after[resource] = formatQuantity(
        addQuantity(parseQuantity(after[resource]), parseQuantity(amount)),
      );
    }
  }
  return after;
}

/** Reverts the charge for a failed write. */
export function refundQuota(used: ResourceList, delta: ResourceList): ResourceList {
  const after = { ...used };
  for (const [resource, amount] of Object.entries(delta)) {
    if (after[resource] === undefined) continue;
    const rest = subtractQuantity(parseQuantity(after[resource]), parseQuantity(amount));
    after[resource] = rest.nanos > 0n ? formatQuantity(rest) : "0";
  }
  return after;
}
