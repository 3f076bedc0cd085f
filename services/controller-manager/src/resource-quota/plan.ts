import {
  countName,
  type DeviceObjects,
  inQuotaScopes,
  type KubeObject,
  parseQuantity,
  type QuotaTarget,
  quotaUsage,
  type ResourceList,
  type ResourceQuota,
  sumUsage,
  usesQuotaResource,
} from "@flotilla/api";

/** All objects of one kind in the quota's namespace. */
export interface Counted {
  target: QuotaTarget;
  objects: readonly KubeObject[];
  /** What the usage of claims for devices depends on. */
  devices: DeviceObjects;
}

export interface QuotaStatus {
  hard: ResourceList;
  used: ResourceList;
}

/**
 * Returns the status: the limits of the spec, and the current usage for each of them. This function
 * is pure.
 * @param unknown kinds that can't be counted now; their previous usage is kept
 */
export function planStatus(
  quota: ResourceQuota,
  counted: readonly Counted[],
  nowMs: number,
  unknown: readonly QuotaTarget[] = [],
): QuotaStatus {
  const hard = quota.spec?.hard ?? {};
  const names = Object.keys(hard);
  const usages = counted
    .filter(({ target }) => concerns(names, target))
    .flatMap(({ target, objects, devices }) =>
      objects
        .filter((object) => inQuotaScopes(quota, target, object))
        .map((object) => quotaUsage(target, object, nowMs, devices)),
    );
  const before = quota.status?.used ?? {};
  const missing = new Set(unknown.map(countName));
  const used = Object.entries(sumUsage(names, usages))
    .map(([name, sum]) => {
      const amount = missing.has(name) ? before[name] : sum;
      return amount === undefined ? undefined : [name, amount];
    })
    .filter((entry) => entry !== undefined);
  return { hard: { ...hard }, used: Object.fromEntries(used) };
}

export const concerns = (names: readonly string[], target: QuotaTarget): boolean =>
  names.some((name) => usesQuotaResource(target, name));

export type Change = "none" | "less" | "other";

/**
 * Compares the status with the wanted one. "less" means that only the usage decreases, which may be
 * wrong if the count misses objects that admission has just accepted.
 */
export function compareStatus({ status }: ResourceQuota, desired: QuotaStatus): Change {
  const same = (a: ResourceList = {}, b: ResourceList = {}) => {
    const names = Object.keys({ ...a, ...b });
    return names.every(
      (name) => a[name] !== undefined && b[name] !== undefined && nanos(a[name]) === nanos(b[name]),
    );
  };
  if (!same(status?.hard, desired.hard)) return "other";
  if (same(status?.used, desired.used)) return "none";
  const before = status?.used ?? {};
  const less = Object.entries(desired.used).every(
    ([name, used]) => before[name] !== undefined && nanos(used) <= nanos(before[name]),
  );
  return less ? "less" : "other";
}

/** Returns whether admission has charged an object, which a count may not include yet. */
export function grew(now: ResourceQuota, before: ResourceQuota): boolean {
  const was = before.status?.used ?? {};
  return Object.entries(now.status?.used ?? {}).some(
    ([name, used]) => was[name] !== undefined && nanos(used) > nanos(was[name]),
  );
}

const nanos = (text: string): bigint => parseQuantity(text).nanos;
