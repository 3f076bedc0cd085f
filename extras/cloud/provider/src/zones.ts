import type { Zone } from "@flotilla/cloud-api";
import type { VirtualMachine } from "./hypervisor.ts";
import type { InstanceRecord } from "./records.ts";

export const ZONE_LABEL = "topology.kubernetes.io/zone";

/** Returns the zone that has the fewest of these instances. The first one wins a tie. */
export function emptiestZone(
  zones: readonly Zone[],
  instances: readonly { zone: string }[],
): string {
  const count = ({ id }: Zone) => instances.filter(({ zone }) => zone === id).length;
  return zones.reduce((best, zone) => (count(zone) < count(best) ? zone : best)).id;
}

/**
 * Assigns an instance record to each node. Control plane nodes and workers are spread over the
 * zones, unless a label names one. Records of deleted nodes are dropped, so reusing a name yields a
 * new instance. Pure.
 * @param newId returns an unused ID
 * @returns undefined if nothing changes
 */
export function adopt(
  known: Readonly<Record<string, InstanceRecord>>,
  vms: readonly VirtualMachine[],
  zones: readonly Zone[],
  newId: () => string,
): Record<string, InstanceRecord> | undefined {
  const next: Record<string, InstanceRecord> = {};
  for (const { name } of vms) if (known[name]) next[name] = known[name];
  const fresh = vms.filter(({ name }) => !known[name]);
  if (fresh.length === 0 && Object.keys(next).length === Object.keys(known).length) {
    return undefined;
  }
  for (const { name, isControlPlane, labels } of fresh) {
    const sameRole = vms
      .filter((other) => other.isControlPlane === isControlPlane)
      .map((other) => next[other.name])
      .filter((record) => record !== undefined);
    const requested = zones.find(({ id }) => id === labels[ZONE_LABEL])?.id;
    next[name] = {
      id: newId(),
      zone: requested ?? emptiestZone(zones, sameRole),
      type: "host",
      group: "",
    };
  }
  return next;
}
