/**
 * Validates the status of a ResourceClaim: its allocation, its consumers, and the device statuses
 * reported by drivers.
 */

import type { FieldErrors } from "../../field-error.ts";
import { jsonEqual } from "../../json-equal.ts";
import { byteLength } from "../../names.ts";
import { immutableStruct } from "../../validation/common.ts";
import { validateConditions } from "../../validation/conditions.ts";
import { interfaceAddressErrors } from "../../validation/ip.ts";
import { validateNodeSelector } from "../core/pod-spec/validation/affinity.ts";
import { csiDriverName as driverName } from "../core/pod-spec/validation/volume-sources.ts";
import { validateBindingConditions } from "./device.ts";
import {
  MAX_ITEMS,
  requestNames,
  validateConfiguration,
  validateDriverData,
  validateReference,
  validateReferences,
} from "./devices.ts";
import { dnsLabel, poolName, validateList } from "./lists.ts";
import type { ResourceClaim } from "./types.ts";

type Status = NonNullable<ResourceClaim["status"]>;
type DeviceStatus = NonNullable<Status["devices"]>[number];
type DeviceKey = { driver: string; pool: string; device: string; shareID?: string };

const MAX_CONSUMERS = 256;
const MAX_CONDITIONS = 8;
const MAX_INTERFACE_BYTES = 256;
const MAX_HARDWARE_ADDRESS_BYTES = 128;
const MAX_ADDRESSES = 16;
const SOURCES = ["FromClaim", "FromClass"];

export const formatDeviceKey = ({ driver, pool, device, shareID }: DeviceKey): string =>
  `${driver}/${pool}/${device}${shareID === undefined ? "" : `/${shareID}`}`;

/** Returns a key in the form in which upstream's errors show it. */
const shownKey = ({ driver, pool, device, shareID = "" }: DeviceKey) => ({
  Driver: driver,
  Pool: pool,
  Device: device,
  ShareID: shareID,
});

/** Returns the keys of the devices that were allocated to the claim. */
export const getAllocatedDevices = ({ status }: ResourceClaim): Set<string> =>
  new Set((status?.allocation?.devices?.results ?? []).map(formatDeviceKey));

export function validateStatus(
  claim: ResourceClaim,
  old: ResourceClaim,
  errors: FieldErrors,
): void {
  const { spec, status = {} } = claim;
  const { allocation, reservedFor = [], devices = [] } = status;

  const consumer = (one: (typeof reservedFor)[number], at: string) => {
    for (const name of ["resource", "name", "uid"] as const) {
      if (!one[name]) errors.required(`${at}.${name}`);
    }
  };
  validateList(
    reservedFor,
    "status.reservedFor",
    MAX_CONSUMERS,
    errors,
    consumer,
    ({ uid }) => uid,
  );

  const allocatedDevices = getAllocatedDevices(claim);
  validateList(
    devices,
    "status.devices",
    Infinity,
    errors,
    (one, at) => validateDeviceStatus(one, allocatedDevices, at, errors),
    formatDeviceKey,
    shownKey,
  );
  validateConsumers(claim, old, errors);

  const before = old.status?.allocation;
  if (before && allocation) {
    immutableStruct(
      "resource/v1.AllocationResult",
      "status.allocation",
      allocation,
      before,
      errors,
    );
  } else if (allocation) {
    validateAllocation(allocation, requestNames(spec?.devices ?? {}), "status.allocation", errors);
  }
}

function validateDeviceStatus(
  one: DeviceStatus,
  allocatedDevices: ReadonlySet<string>,
  at: string,
  errors: FieldErrors,
): void {
  driverName(one.driver, `${at}.driver`, errors);
  poolName(one.pool, `${at}.pool`, errors);
  dnsLabel(one.device, `${at}.device`, errors);
  if (one.shareID !== undefined) validateShareId(one.shareID, `${at}.shareID`, errors);
  if (!allocatedDevices.has(formatDeviceKey(one))) {
    errors.invalid(at, shownKey(one), "must be an allocated device in the claim");
  }
  const { conditions = [], data, networkData } = one;
  if (conditions.length > MAX_CONDITIONS) {
    errors.tooMany(`${at}.conditions`, conditions.length, MAX_CONDITIONS);
  }
  validateConditions(conditions, `${at}.conditions`, errors);
  if (data !== undefined && data !== null) validateDriverData(data, `${at}.data`, errors);
  if (networkData) validateNetwork(networkData, `${at}.networkData`, errors);
}

function validateNetwork(
  { interfaceName = "", hardwareAddress = "", ips = [] }: NonNullable<DeviceStatus["networkData"]>,
  field: string,
  errors: FieldErrors,
): void {
  if (byteLength(interfaceName) > MAX_INTERFACE_BYTES) {
    errors.tooLong(`${field}.interfaceName`, MAX_INTERFACE_BYTES);
  }
  if (byteLength(hardwareAddress) > MAX_HARDWARE_ADDRESS_BYTES) {
    errors.tooLong(`${field}.hardwareAddress`, MAX_HARDWARE_ADDRESS_BYTES);
  }
  const address = (text: string, at: string) =>
    errors.invalidEach(at, text, interfaceAddressErrors(text));
  validateList(ips, `${field}.ips`, MAX_ADDRESSES, errors, address, (text) => text);
}

function validateConsumers(
  { metadata, status = {} }: ResourceClaim,
  old: ResourceClaim,
  errors: FieldErrors,
): void {
  const { allocation, reservedFor = [] } = status;
  if (reservedFor.length === 0) return;
  const isNew = (one: object) => !old.status?.reservedFor?.some((before) => jsonEqual(before, one));
  if (!allocation) {
    errors.forbidden(
      "status.reservedFor",
      "may not be specified when `getAllocatedDevices` is not set",
    );
  } else if (metadata.deletionTimestamp && reservedFor.some(isNew)) {
    const problem =
      "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set";
    errors.forbidden("status.reservedFor", problem);
  }
}

/** @param names the names of the claim's requests */
function validateAllocation(
  { devices, nodeSelector }: NonNullable<Status["allocation"]>,
  names: ReadonlySet<string>,
  field: string,
  errors: FieldErrors,
): void {
  validateList(
    devices?.results ?? [],
    `${field}.devices.results`,
    MAX_ITEMS,
    errors,
    (result, at) => {
      validateReference(result.request, names, `${at}.request`, errors);
      driverName(result.driver, `${at}.driver`, errors);
      poolName(result.pool, `${at}.pool`, errors);
      dnsLabel(result.device, `${at}.device`, errors);
      validateBindingConditions(result, at, errors);
      if (result.shareID !== undefined) validateShareId(result.shareID, `${at}.shareID`, errors);
    },
  );

  // The list holds the configurations of both the class and the claim.
  validateList(
    devices?.config ?? [],
    `${field}.devices.config`,
    2 * MAX_ITEMS,
    errors,
    (config, at) => {
      if (!config.source) {
        errors.required(`${at}.source`);
      } else if (!SOURCES.includes(config.source)) {
        errors.notSupported(`${at}.source`, config.source, SOURCES);
      }
      validateReferences(config.requests, names, `${at}.requests`, errors);
      validateConfiguration(config, at, errors);
    },
  );

  if (nodeSelector) validateNodeSelector(nodeSelector, `${field}.nodeSelector`, errors);
}

const UUID_LENGTHS = [32, 36, 38, 45];
const UUID = /^(urn:uuid:|.)?[0-9a-f]{8}-([0-9a-f]{4}-){3}[0-9a-f]{12}.?$|^[0-9a-f]{32}$/i;
const NORMALIZED =
  "uid must be in RFC 4122 normalized form, `xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase hexadecimal characters";

/**
 * Checks that a share ID is a UUID in lower case with dashes. Other forms of a UUID are
 * well-formed, too, but aren't accepted.
 */
function validateShareId(id: string, field: string, errors: FieldErrors): void {
  if (!UUID_LENGTHS.includes(id.length)) {
    errors.invalid(field, id, `error validating uid: invalid UUID length: ${id.length}`);
  } else if (!UUID.test(id)) {
    errors.invalid(field, id, "error validating uid: invalid UUID format");
  } else if (id.length !== 36 || id !== id.toLowerCase()) {
    errors.invalid(field, id, NORMALIZED);
  }
}
