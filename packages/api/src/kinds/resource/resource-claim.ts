import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusOnlySubresource,
} from "../../define.ts";
import { immutableStruct } from "../../validation/common.ts";
import { formatDeviceKey, getAllocatedDevices, validateStatus } from "./claim-status.ts";
import { defaultRequests, validateDeviceClaim } from "./devices.ts";
import { defaultTolerations } from "./taints.ts";
import { type ResourceClaim, ResourceClaims } from "./types.ts";

/** A pod's request for devices. The status lists the allocated devices (KEP-4381). */
export const resourceClaims = defineResource(ResourceClaims, {
  subresources: [
    statusOnlySubresource<ResourceClaim>("ResourceClaim", {
      prepareForUpdate: dropReleased,
      validateUpdate: validateStatus,
    }),
  ],
  table: [nameColumn(), column("State", state), ageColumn()],
  defaults({ spec, status }) {
    defaultRequests(spec?.devices);
    for (const { tolerations } of status?.allocation?.devices?.results ?? []) {
      defaultTolerations(tolerations);
    }
  },
  strategy: {
    // The spec can't change, so it isn't checked again.
    validateCreate: ({ spec }, errors) =>
      validateDeviceClaim(spec?.devices ?? {}, "spec.devices", errors),
    validateUpdate: ({ spec }, old, errors) =>
      immutableStruct("resource/v1.ResourceClaimSpec", "spec", spec, old.spec, errors),
  },
});

function state({ metadata, status }: ResourceClaim): string {
  const states = [
    ...(metadata.deletionTimestamp === undefined ? [] : ["deleted"]),
    ...(status?.allocation ? ["allocated"] : []),
    ...(status?.reservedFor?.length ? ["reserved"] : []),
  ];
  return states.length === 0 ? "pending" : states.join(",");
}

/** Removes the entries in status.devices for the devices that an update releases. */
function dropReleased(claim: ResourceClaim, old: ResourceClaim): void {
  const { status } = claim;
  if (!status?.devices) return;
  const now = getAllocatedDevices(claim);
  const before = getAllocatedDevices(old);
  status.devices = status.devices.filter(
    (device) => now.has(formatDeviceKey(device)) || !before.has(formatDeviceKey(device)),
  );
  if (status.devices.length === 0) delete status.devices;
}
