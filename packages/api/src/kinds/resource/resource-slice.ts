import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import { FieldErrors } from "../../field-error.ts";
import { internalForm } from "../../internal/form.ts";
import { jsonEqual } from "../../json-equal.ts";
import { dns1123SubdomainErrors } from "../../names.ts";
import { asSent, hasSentDisabledFields, isSent } from "../../schema/as-sent.ts";
import { immutable } from "../../validation/common.ts";
import { validateNodeSelector } from "../core/pod-spec/validation/affinity.ts";
import { csiDriverName as driverName } from "../core/pod-spec/validation/volume-sources.ts";
import { type Device, namesOfSet, validateCounters, validateDevice } from "./device.ts";
import { labelName, poolName, validateList } from "./lists.ts";
import { stampTaints } from "./taints.ts";
import { type ResourceSlice, ResourceSlices } from "./types.ts";

const MAX_DEVICES = 128;
/** Taints and counters take more space, so a slice can have fewer devices with them. */
const MAX_LARGE_DEVICES = 64;
const MAX_COUNTER_SETS = 8;

/** A list of devices in one pool, which their driver publishes. */
export const resourceSlices = defineResource(ResourceSlices, {
  table: [
    nameColumn(),
    column("Node", ({ spec }) => spec?.nodeName ?? ""),
    column("Driver", ({ spec }) => spec?.driver ?? ""),
    column("Pool", ({ spec }) => spec?.pool?.name ?? ""),
    ageColumn(),
  ],
  strategy: {
    tracksGeneration: true,
    // Upstream compares the slices before it drops fields behind disabled feature gates.
    specChanged: ({ spec }, old) => !jsonEqual(spec, old.spec) || hasSentDisabledFields(spec),
    prepareForCreate: (slice, { nowMs }) => stampTaints(slice, nowMs),
    prepareForUpdate: (slice, _old, { nowMs }) => stampTaints(slice, nowMs),
    validate,
    warnings: ({ spec }) => upperCaseDriver(spec?.driver ?? ""),
    validateUpdate({ spec }, old, errors) {
      const found = new FieldErrors();
      immutable("spec.pool.name", spec?.pool?.name, old.spec?.pool?.name, found);
      immutable("spec.driver", spec?.driver, old.spec?.driver, found);
      immutable("spec.nodeName", spec?.nodeName, old.spec?.nodeName, found);
      errors.insert(found, ({ field }) => !/^(metadata|spec\.driver|spec\.pool)/.test(field));
    },
  },
  unsupportedFieldMessage: (label) =>
    `field label not supported for resource.k8s.io/v1, Kind=ResourceSlice: ${label}`,
  selectableFields: {
    "spec.nodeName": ({ spec }) => spec?.nodeName ?? "",
    "spec.driver": ({ spec }) => spec?.driver ?? "",
  },
});

const upperCaseDriver = (driver: string): string[] =>
  driver === driver.toLowerCase()
    ? []
    : [
        `spec.driver: driver names should be lowercase; ${JSON.stringify(driver)} contains uppercase characters`,
      ];

function validate({ spec }: ResourceSlice, errors: FieldErrors): void {
  const {
    driver,
    pool,
    nodeName,
    nodeSelector,
    allNodes,
    perDeviceNodeSelection,
    devices,
    sharedCounters,
  } = (spec ?? {}) as Partial<typeof spec>;

  driverName(driver, "spec.driver", errors);
  poolName(pool?.name, "spec.pool.name", errors);
  if ((pool?.resourceSliceCount ?? 0) <= 0) {
    errors.invalid(
      "spec.pool.resourceSliceCount",
      pool?.resourceSliceCount ?? 0,
      "must be greater than zero",
    );
  }
  if ((pool?.generation ?? 0) < 0) {
    errors.invalid(
      "spec.pool.generation",
      pool?.generation,
      "must be greater than or equal to zero",
    );
  }

  if (nodeName === "") {
    errors.invalid("spec.nodeName", "", "must be either unset or set to a non-empty string");
  } else if (nodeName !== undefined) {
    errors.invalidEach("spec.nodeName", nodeName, dns1123SubdomainErrors(nodeName));
  }
  if (nodeSelector) {
    validateNodeSelector(nodeSelector, "spec.nodeSelector", errors);
    const { nodeSelectorTerms: terms } = nodeSelector;
    if (terms?.length !== 1) {
      const shown = terms?.length
        ? terms.map((term) => internalForm("core/v1.NodeSelectorTerm", term))
        : asSent(nodeSelector, "nodeSelectorTerms");
      errors.invalid(
        "spec.nodeSelector.nodeSelectorTerms",
        shown,
        "must have exactly one node selector term",
      );
    }
  }
  for (const [name, value] of Object.entries({ allNodes, perDeviceNodeSelection })) {
    if (value === false) {
      errors.invalid(`spec.${name}`, false, "must be either unset or set to true");
    }
  }

  const given = namesOfSet({ nodeName, nodeSelector, allNodes, perDeviceNodeSelection });
  const rule =
    "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required";
  if (given.length === 0) {
    errors.required("spec", rule);
  } else if (given.length > 1) {
    errors.invalid("spec", `{${given.join(", ")}}`, `${rule}, but multiple fields are set`);
  }

  if (isSent(spec, "sharedCounters") && isSent(spec, "devices")) {
    errors.invalid("spec", "", "only one of `sharedCounters` or `devices` is allowed");
  }

  const large = devices?.some(
    ({ taints, consumesCounters }) => taints?.length || consumesCounters?.length,
  );
  const check = (device: Device, at: string) =>
    validateDevice(device, perDeviceNodeSelection === true, at, errors);
  const byName = ({ name }: { name: string }) => name;
  validateList(
    devices ?? [],
    "spec.devices",
    large ? MAX_LARGE_DEVICES : MAX_DEVICES,
    errors,
    check,
    byName,
  );

  const checkSet = ({ name, counters }: NonNullable<typeof sharedCounters>[number], at: string) => {
    labelName(name, `${at}.name`, errors);
    validateCounters(counters, `${at}.counters`, errors);
  };
  validateList(
    sharedCounters ?? [],
    "spec.sharedCounters",
    MAX_COUNTER_SETS,
    errors,
    checkSet,
    byName,
  );
}
