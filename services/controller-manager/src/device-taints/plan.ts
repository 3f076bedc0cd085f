import {
  isPodTerminal,
  newestSlices,
  type Pod,
  poolKey,
  type ResourceClaim,
  type ResourceSlice,
  type Taint,
  type Toleration,
} from "@flotilla/api";
import { type Eviction, toleratedUntil } from "../shared/taint-eviction.ts";

type AllocatedDevice = NonNullable<
  NonNullable<NonNullable<NonNullable<ResourceClaim["status"]>["allocation"]>["devices"]>["results"]
>[number];

export const allocatedDevices = ({ status }: ResourceClaim): readonly AllocatedDevice[] =>
  status?.allocation?.devices?.results ?? [];

/** Returns the keys of the pools from which a claim has devices. */
export const getPools = (claim: ResourceClaim): string[] =>
  allocatedDevices(claim).map(({ driver, pool }) => poolKey(driver, pool));

/**
 * Decides whether a pod must be evicted because of taints on its devices. The tolerations come from
 * the claim's requests, which the scheduler copied into the allocation. A toleration with
 * `tolerationSeconds` expires that long after the taint was added.
 * @param claims the claims that are reserved for the pod
 * @param listSlices returns all ResourceSlices of a pool
 */
export function planDeviceEviction(
  pod: Pod,
  claims: readonly ResourceClaim[],
  listSlices: (pool: string) => readonly ResourceSlice[],
  nowMs: number,
): Eviction {
  if (!pod.spec?.nodeName || isPodTerminal(pod)) return { kind: "stay" };
  const deadlines = claims
    .flatMap(allocatedDevices)
    .map(({ driver, pool, device, tolerations }) => {
      const offered = newestSlices(listSlices(poolKey(driver, pool))).flatMap(
        ({ spec }) => spec.devices ?? [],
      );
      const taints = (offered.find(({ name }) => name === device)?.taints ?? []) as Taint[];
      return toleratedUntil(taints, (tolerations ?? []) as Toleration[], ({ timeAdded }) =>
        timeAdded ? Date.parse(timeAdded) : nowMs,
      );
    });
  const atMs = Math.min(Number.POSITIVE_INFINITY, ...deadlines);
  return atMs === Number.POSITIVE_INFINITY
    ? { kind: "stay" }
    : { kind: "evict", atMs: Math.max(atMs, nowMs) };
}
