import {
  Pods,
  poolKey,
  type ResourceClaim,
  ResourceClaims,
  type ResourceSlice,
  ResourceSlices,
} from "@flotilla/api";
import { objectKey } from "@flotilla/client";
import type { Needs } from "../context.ts";
import { startEvictions } from "../shared/taint-eviction.ts";
import { getPools, planDeviceEviction } from "./plan.ts";

/**
 * Deletes pods whose devices have NoExecute taints that their claims don't tolerate, or no longer
 * (KEP-5055).
 */
export function startDeviceTaintEviction(
  context: Needs<"client" | "informers" | "recorder">,
): void {
  const { clock, informers } = context;
  const pods = informers.informer(Pods);
  const claims = informers.informer(ResourceClaims, {
    indexers: { user: listConsumerUids, pool: getPools },
  });
  const slices = informers.informer(ResourceSlices, {
    indexers: { pool: (slice) => [getSlicePoolKey(slice)] },
  });
  const listSlices = (pool: string) => slices.lister.byIndex("pool", pool);

  const controller = startEvictions(context, {
    name: "device_taint_eviction",
    reads: [claims, slices],
    plan: (pod) =>
      planDeviceEviction(
        pod,
        claims.lister
          .byIndex("user", pod.metadata.uid)
          .filter(({ metadata }) => metadata.namespace === pod.metadata.namespace),
        listSlices,
        clock.now(),
      ),
    texts: {
      component: "device-taint-eviction-controller",
      event: "DeviceTaintManagerEviction",
      evicting: () => "Marking for deletion",
      canceling: () => "Cancelling deletion",
      reason: "DeletionByDeviceTaintManager",
      message: "Device Taint manager: deleting due to NoExecute taint",
    },
  });

  const listPods = ({ metadata: { namespace }, status }: ResourceClaim): string[] =>
    (status?.reservedFor ?? [])
      .filter(({ resource }) => resource === "pods")
      .map(({ name }) => objectKey({ name, namespace }));
  controller.watch(claims, listPods, { on: ["add", "update"] });
  controller.watch(
    slices,
    (slice) => claims.lister.byIndex("pool", getSlicePoolKey(slice)).flatMap(listPods),
    {
      changed: ({ spec }, old) => JSON.stringify(spec) !== JSON.stringify(old.spec),
    },
  );
  // The claim is reserved before its pod gets a node.
  controller.watch(
    pods,
    ({ metadata, spec }) =>
      spec?.resourceClaims?.length && spec.nodeName ? objectKey(metadata) : undefined,
    {
      on: ["add", "update"],
      changed: ({ spec }, old) => spec?.nodeName !== old.spec?.nodeName,
    },
  );
}

const getSlicePoolKey = ({ spec }: ResourceSlice): string => poolKey(spec.driver, spec.pool.name);
const listConsumerUids = ({ status }: ResourceClaim): string[] =>
  (status?.reservedFor ?? []).map(({ uid }) => uid);
