/** Validates a device as its driver describes it in a ResourceSlice. */

import type * as k8s from "@kubernetes/client-node";
import type { FieldErrors } from "../../field-error.ts";
import { internalForm } from "../../internal/form.ts";
import { byteLength, dns1123SubdomainErrors, qualifiedNameErrors } from "../../names.ts";
import { asSent } from "../../schema/as-sent.ts";
import type { Wire } from "../../types.ts";
import { repeatedIndexes } from "../../validation/repeats.ts";
import { validateNodeSelector } from "../core/pod-spec/validation/affinity.ts";
import { validateRequestPolicy } from "./capacity.ts";
import { attributeName, dnsLabel, labelName, validateList } from "./lists.ts";
import { validateTaints } from "./taints.ts";

export type Device = Wire<k8s.V1Device>;
type Attribute = Wire<k8s.V1DeviceAttribute>;

const MAX_PROPERTIES = 32;
const MAX_VALUES = 48;
const MAX_VALUE_BYTES = 64;
const MAX_COUNTERS = 32;
const MAX_CONSUMED_SETS = 2;
const MAX_BINDING_CONDITIONS = 4;
const SEMVER =
  /^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-(0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*)(\.(0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*))*)?(\+[0-9a-zA-Z-]+(\.[0-9a-zA-Z-]+)*)?$/;

/**
 * Adds an error for each invalid field of a device in a ResourceSlice.
 * @param choosesNodes whether node selection is per device instead of per slice
 */
export function validateDevice(
  device: Device,
  choosesNodes: boolean,
  field: string,
  errors: FieldErrors,
): void {
  const {
    name,
    attributes = {},
    capacity = {},
    allowMultipleAllocations,
    taints = [],
    consumesCounters = [],
  } = device;
  dnsLabel(name, `${field}.name`, errors);

  const count = Object.keys(attributes).length + Object.keys(capacity).length;
  if (count > MAX_PROPERTIES) {
    errors.invalid(
      field,
      count,
      `the total number of attributes and capacities must not exceed ${MAX_PROPERTIES}`,
    );
  }

  const values = Object.keys(attributes).length;
  if (values > MAX_VALUES) {
    errors.invalid(
      field,
      values,
      `the total number of attribute values must not exceed ${MAX_VALUES}`,
    );
  }

  for (const [key, attribute] of Object.entries(attributes)) {
    attributeName(key, `${field}.attributes`, errors);
    validateAttribute(attribute, `${field}.attributes[${key}]`, errors);
  }
  for (const [key, { value, requestPolicy }] of Object.entries(capacity)) {
    const at = `${field}.capacity[${key}]`;
    attributeName(key, `${field}.capacity`, errors);
    if (!requestPolicy) continue;
    if (allowMultipleAllocations) {
      validateRequestPolicy(requestPolicy, value, `${at}.requestPolicy`, errors);
    } else {
      errors.forbidden(`${at}.requestPolicy`, "allowMultipleAllocations must be true");
    }
  }
  validateTaints(taints, `${field}.taints`, errors);

  const consumed = ({ counterSet, counters }: (typeof consumesCounters)[number], at: string) => {
    labelName(counterSet, `${at}.counterSet`, errors);
    validateCounters(counters, `${at}.counters`, errors);
  };
  const bySet = ({ counterSet }: { counterSet: string }) => counterSet;
  validateList(
    consumesCounters,
    `${field}.consumesCounters`,
    MAX_CONSUMED_SETS,
    errors,
    consumed,
    bySet,
  );

  validateNodes(device, choosesNodes, field, errors);
  validateBindingConditions(device, field, errors);
}

export function validateCounters(
  counters: Record<string, unknown> | undefined,
  field: string,
  errors: FieldErrors,
): void {
  const names = Object.keys(counters ?? {});
  if (names.length === 0) {
    errors.required(field);
  } else if (names.length > MAX_COUNTERS) {
    errors.tooMany(field, names.length, MAX_COUNTERS);
  } else {
    for (const name of names) dnsLabel(name, field, errors);
  }
}

function validateAttribute(attribute: Attribute, field: string, errors: FieldErrors): void {
  const { string, version } = attribute;
  if (byteLength(string ?? "") > MAX_VALUE_BYTES) {
    errors.tooLong(`${field}.string`, MAX_VALUE_BYTES);
  }
  if (version !== undefined && !SEMVER.test(version)) {
    errors.invalid(
      `${field}.version`,
      version,
      "must be a string compatible with semver.org spec 2.0.0",
    );
  }
  if (byteLength(version ?? "") > MAX_VALUE_BYTES) {
    errors.tooLong(`${field}.version`, MAX_VALUE_BYTES);
  }
  const values = Object.values(attribute).filter((value) => value !== undefined).length;
  if (values === 0) {
    errors.invalid(field, "", "exactly one value must be specified");
  } else if (values > 1) {
    errors.invalid(
      field,
      internalForm("resource/v1.DeviceAttribute", attribute),
      "exactly one value must be specified",
    );
  }
}

function validateNodes(
  { nodeName, nodeSelector, allNodes }: Device,
  chooses: boolean,
  field: string,
  errors: FieldErrors,
): void {
  if (!chooses) {
    const given = [nodeName, nodeSelector, allNodes].filter((value) => value !== undefined).length;
    const rule =
      "`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true in the ResourceSlice spec";
    if (given > 0) errors.invalid(field, null, rule);
    return;
  }
  if (nodeName === "") {
    errors.invalid(`${field}.nodeName`, "", "must not be empty");
  } else if (nodeName !== undefined) {
    errors.invalidEach(`${field}.nodeName`, nodeName, dns1123SubdomainErrors(nodeName));
  }
  if (nodeSelector) validateNodeSelector(nodeSelector, `${field}.nodeSelector`, errors);
  if (allNodes === false) {
    errors.invalid(`${field}.allNodes`, allNodes, "must be either unset or set to true");
  }
  const rule =
    "exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when `perDeviceNodeSelection` is set to true in the ResourceSlice spec";
  const given = namesOfSet({ nodeName, nodeSelector, allNodes });
  if (given.length === 0) {
    errors.required(field, rule);
  } else if (given.length > 1) {
    errors.invalid(field, `{${given.join(", ")}}`, rule);
  }
}

/**
 * Returns the names of the fields that choose nodes, in the form in which upstream's messages list
 * them.
 */
export const namesOfSet = (fields: Record<string, unknown>): string[] =>
  Object.keys(fields)
    .filter((name) => fields[name])
    .map((name) => `\`${name}\``);

export function validateBindingConditions(
  device: Pick<Device, "bindingConditions" | "bindingFailureConditions">,
  field: string,
  errors: FieldErrors,
): void {
  const { bindingConditions = [], bindingFailureConditions = [] } = device;
  const check = (name: string, at: string) =>
    errors.invalidEach(at, name, qualifiedNameErrors(name));
  const conditions = new Set(bindingConditions);
  const lists = Object.entries({ bindingConditions, bindingFailureConditions });

  for (const [list, names] of lists) {
    validateList(names, `${field}.${list}`, MAX_BINDING_CONDITIONS, errors, check);
  }

  for (const [list, names] of lists) {
    const repeated = repeatedIndexes(names);
    names.forEach((name, index) => {
      const at = `${field}.${list}[${index}]`;
      if (repeated.has(index)) errors.duplicate(at, name);
      const overlaps = list === "bindingFailureConditions" && conditions.has(name);
      if (overlaps) {
        errors.invalid(
          at,
          name,
          "bindingFailureConditions must not overlap with bindingConditions",
        );
      }
    });
  }

  if (bindingConditions.length === 0 && bindingFailureConditions.length > 0) {
    errors.invalid(
      `${field}.bindingConditions`,
      asSent(device, "bindingConditions"),
      "bindingConditions are required to use bindingFailureConditions",
    );
  }
  if (bindingFailureConditions.length === 0 && bindingConditions.length > 0) {
    errors.invalid(
      `${field}.bindingFailureConditions`,
      asSent(device, "bindingFailureConditions"),
      "bindingFailureConditions are required to use bindingConditions",
    );
  }
}
