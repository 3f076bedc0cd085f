/**
 * Checks that a Service's clusterIP, clusterIPs, ipFamilies and ipFamilyPolicy are consistent
 * (KEP-563).
 */

import { getIpFamily, parseIp, zip } from "@flotilla/base";
import { FieldErrors, invalidError } from "../../../field-error.ts";
import { ipErrors } from "../../../validation/ip.ts";
import { repeatedIndexes } from "../../../validation/repeats.ts";
import type { Service } from "../types.ts";
import { isHeadless, needsClusterIp } from "./traits.ts";
import type { ServiceSpec } from "./validation.ts";

const FAMILIES = ["IPv4", "IPv6"];
const POLICIES = ["PreferDualStack", "RequireDualStack", "SingleStack"];
const MAX_ADDRESSES = 2;

/**
 * Validates a Service's cluster IPs. Upstream allocates cluster IPs before it validates the rest of
 * the Service, so these errors are reported on their own.
 * @throws ApiError Invalid
 */
export function checkClusterIps({ metadata, spec }: Service, old: Service | undefined): void {
  const errors = new FieldErrors();
  if (needsClusterIp(spec)) validateAddresses(spec, errors);
  const remaining = old ? errors.withoutStored(old) : errors;
  if (!remaining.empty) throw invalidError("", "Service", metadata.name ?? "", remaining);
}

function validateAddresses(spec: ServiceSpec, errors: FieldErrors): void {
  const {
    clusterIP,
    clusterIPs: ips = [],
    ipFamilies: families = [],
    ipFamilyPolicy: policy,
  } = spec;
  if (!clusterIP) {
    if (ips.length > 0) {
      errors.invalid("spec.clusterIPs", ips, "must be empty when `clusterIP` is not specified");
    }
  } else if (ips.length === 0) {
    errors.required("spec.clusterIPs");
  } else if (ips[0] !== clusterIP) {
    errors.invalid("spec.clusterIPs", ips, "first value must match `clusterIP`");
  }
  const repeated = repeatedIndexes(families);
  families.forEach((family, index) => {
    if (!FAMILIES.includes(family)) {
      errors.notSupported(`spec.ipFamilies[${index}]`, family, FAMILIES);
    }
    if (repeated.has(index)) errors.duplicate(`spec.ipFamilies[${index}]`, family);
  });
  if (policy !== undefined && !POLICIES.includes(policy)) {
    errors.notSupported("spec.ipFamilyPolicy", policy, POLICIES);
  }
  if (validateEach(ips, errors)) validatePair(spec, ips, families, errors);
}

/**
 * Validates each address by itself. Returns false if one is malformed: the rules about all of them
 * are skipped then.
 */
function validateEach(ips: readonly string[], errors: FieldErrors): boolean {
  let valid = true;
  ips.forEach((ip, index) => {
    if (index === 0 && ip === "None") {
      if (ips.length === 1) return;
      errors.invalid("spec.clusterIPs", ips, "'None' must be the first and only value");
      valid = false;
    } else {
      errors.invalidIfNew(`spec.clusterIPs[${index}]`, ip, ipErrors(ip));
      valid &&= parseIp(ip) !== undefined;
    }
  });
  if (ips.length > MAX_ADDRESSES) {
    errors.invalid("spec.clusterIPs", ips, "may only hold up to 2 values");
  }
  return valid;
}

function validatePair(
  spec: ServiceSpec,
  ips: readonly string[],
  families: readonly string[],
  errors: FieldErrors,
): void {
  const usedFamilies = new Set(ips.map(getIpFamily));
  if (ips.length > 1 && usedFamilies.size < 2) {
    errors.invalid("spec.clusterIPs", ips, "may specify no more than one IP for each IP family");
  }
  if (isHeadless(spec)) return;
  zip(ips, families).forEach(([ip, family], index) => {
    if (!FAMILIES.includes(family) || family === getIpFamily(ip)) return;
    errors.invalid(
      `spec.clusterIPs[${index}]`,
      ip,
      `expected an ${family} value as indicated by \`ipFamilies[${index}]\``,
    );
  });
}

/**
 * Validates an update of a Service's cluster IPs and IP families. The second address may be added
 * or removed. The first is immutable, unless the type changes from or to ExternalName.
 */
export function validateAddressesUpdate(
  spec: ServiceSpec,
  before: ServiceSpec,
  errors: FieldErrors,
): void {
  if (spec.type === "ExternalName" || before.type === "ExternalName") return;
  if (!isHeadless(spec) || !isHeadless(before)) {
    validateImmutableEntries(["clusterIPs", "clusterIP"], spec, before, errors);
  }
  if (!isHeadless(spec) && !isHeadless(before)) {
    validateImmutableEntries(["ipFamilies", "ipFamily"], spec, before, errors);
  }
}

function validateImmutableEntries(
  [field, one]: ["clusterIPs", "clusterIP"] | ["ipFamilies", "ipFamily"],
  spec: ServiceSpec,
  before: ServiceSpec,
  errors: FieldErrors,
): void {
  const values = spec[field] ?? [];
  const old = before[field] ?? [];
  old.forEach((value, index) => {
    const kept = values.length === old.length || (index === 0 && values.length > 0);
    if (kept && values[index] !== value) {
      errors.invalid(`spec.${field}[${index}]`, values, "may not change once set");
    }
  });
  if (old.length <= values.length) return;
  if ((spec.clusterIPs ?? []).length === 0) {
    errors.invalid(`spec.${field}[0]`, values, `primary ${one} can not be unset`);
  }
  if (values.length === 1 && spec.ipFamilyPolicy !== "SingleStack") {
    errors.invalid(
      "spec.ipFamilyPolicy",
      spec.ipFamilyPolicy,
      `must be set to 'SingleStack' when releasing the secondary ${one}`,
    );
  }
}
