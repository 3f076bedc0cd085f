import { parseCidr } from "@flotilla/base";
import type { FieldErrors } from "../../../field-error.ts";
import { internalForm } from "../../../internal/form.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { annotatedList, annotatedObject } from "../../../meta/annotations.ts";
import { byteLength, labelValueErrors, qualifiedNameErrors } from "../../../names.ts";
import { oneOf } from "../../../validation/common.ts";
import { cidrErrors } from "../../../validation/ip.ts";
import { validateAmount } from "../resource-quota/validation.ts";
import type { Node } from "../types.ts";

type NodeStatus = NonNullable<Node["status"]>;
type Taint = NonNullable<NonNullable<Node["spec"]>["taints"]>[number];

interface AvoidPods {
  preferAvoidPods?: { podSignature?: { podController?: { controller?: boolean } } }[];
}

const TAINTS = "scheduler.alpha.kubernetes.io/taints";
const AVOID_PODS = "scheduler.alpha.kubernetes.io/preferAvoidPods";
const EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"];
const FEATURE = /^[A-Z][a-zA-Z0-9]*(\/[a-zA-Z][a-zA-Z0-9]*)*$/;
const MAX_FEATURE_BYTES = 253;
const FEATURE_FORM =
  "must start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes";

export function validateNode(node: Node, errors: FieldErrors): void {
  validateOldAnnotations(node.metadata.annotations ?? {}, "metadata.annotations", errors);
  // Upstream's messages name metadata.taints, where taints were in early versions.
  validateTaints(node.spec?.taints ?? [], "metadata.taints", errors);
  validateResources(node.status ?? {}, errors);

  const swap = node.status?.nodeInfo?.swap?.capacity;
  // Upstream's message names a field that doesn't exist.
  if (swap !== undefined && swap <= 0) {
    errors.invalid("metadata.nodeSwapStatus.capacity", swap, "must be greater than zero");
  }

  const cidrs = node.spec?.podCIDRs ?? [];
  cidrs.forEach((cidr, index) => {
    errors.invalidIfNew(`spec.podCIDRs[${index}]`, cidr, cidrErrors(cidr));
  });
  if (cidrs.length < 2) return;

  const families = cidrs.map((cidr) => parseCidr(cidr)?.bits);
  const wrong = families.indexOf(undefined);
  if (wrong >= 0) {
    const problem = `invalid CIDR[${wrong}]: <nil> (invalid CIDR address: ${cidrs[wrong]})`;
    errors.internal(
      "spec.podCIDRs",
      `invalid PodCIDRs. failed to check with dual stack with error:${problem}`,
    );
  }
  if (wrong >= 0 || cidrs.length > 2 || families[0] === families[1]) {
    errors.invalid("spec.podCIDRs", cidrs, "may specify no more than one CIDR for each IP family");
  }
}

/**
 * Validates a node's annotations for taints and for pods to avoid. They no longer have any effect,
 * but upstream still validates them.
 */
function validateOldAnnotations(
  { [TAINTS]: taints, [AVOID_PODS]: avoided }: Record<string, string>,
  field: string,
  errors: FieldErrors,
): void {
  if (taints) {
    const list = annotatedList<Taint>(taints, "Taint", (why) => errors.invalid(field, TAINTS, why));
    validateTaints(list, `${field}.${TAINTS}`, errors);
  }
  if (!avoided) return;
  const read = annotatedObject<AvoidPods>(avoided, "core/v1.AvoidPods", (why) =>
    errors.invalid(`${field}.AvoidPods`, AVOID_PODS, why),
  );
  for (const [index, { podSignature }] of (read?.preferAvoidPods ?? []).entries()) {
    const at = `${field}.${AVOID_PODS}[${index}].PodSignature`;
    if (!podSignature?.podController) {
      errors.required(at);
    } else if (!podSignature.podController.controller) {
      errors.invalid(`${at}.PodController.Controller`, false, "must point to a controller");
    }
  }
}

function validateTaints(taints: readonly Taint[], field: string, errors: FieldErrors): void {
  const seen = new Set<string>();
  taints.forEach((taint, index) => {
    const at = `${field}[${index}]`;
    const { key = "", value = "", effect = "" } = taint;
    errors.invalidEach(`${at}.key`, key, qualifiedNameErrors(key));
    const problems = labelValueErrors(value);
    if (problems.length > 0) errors.invalid(`${at}.value`, value, problems.join(";"));
    oneOf(`${at}.effect`, effect, EFFECTS, errors);
    if (seen.has(`${effect}/${key}`)) {
      errors.duplicate(
        at,
        internalForm("core/v1.Taint", taint),
        "taints must be unique by key and effect pair",
      );
    }
    seen.add(`${effect}/${key}`);
  });
}

export function validateNodeUpdate(node: Node, old: Node, errors: FieldErrors): void {
  validateNodeStatus(node, old, errors);
  const spec = node.spec ?? {};
  const before = old.spec ?? {};
  if (before.podCIDRs?.length && !jsonEqual(spec.podCIDRs, before.podCIDRs)) {
    errors.forbidden(
      "spec.podCIDRs",
      'node updates may not change podCIDR except from "" to valid',
    );
  }
  if (before.providerID && spec.providerID !== before.providerID) {
    errors.forbidden(
      "spec.providerID",
      'node updates may not change providerID except from "" to valid',
    );
  }
  if ((spec.externalID ?? "") !== (before.externalID ?? "")) {
    errors.forbidden("spec.externalID", "may not be updated");
  }
}

/**
 * Validates a status update. New nodes have a status too, but duplicate addresses are only rejected
 * on update.
 */
export function validateNodeStatus({ status = {} }: Node, _old: Node, errors: FieldErrors): void {
  validateResources(status, errors);
  const seen = new Set<string>();
  for (const [index, address] of (status.addresses ?? []).entries()) {
    const text = `${address.type} ${address.address}`;
    if (seen.has(text)) {
      errors.duplicate(`status.addresses[${index}]`, internalForm("core/v1.NodeAddress", address));
    }
    seen.add(text);
  }
}

function validateResources(
  { capacity = {}, allocatable = {}, declaredFeatures = [] }: NodeStatus,
  errors: FieldErrors,
): void {
  for (const [field, list] of Object.entries({ capacity, allocatable })) {
    for (const [name, text] of Object.entries(list)) {
      validateAmount(name, text, `status.${field}.${name}`, errors);
    }
  }
  for (const [index, name] of declaredFeatures.entries()) {
    const at = `status.declaredFeatures[${index}]`;
    const before = declaredFeatures[index - 1];
    if (before === name) {
      errors.duplicate(at, name);
    } else if (before !== undefined && before > name) {
      errors.invalid(at, name, "list must be sorted alphabetically");
    }
    const reject = (why: string) =>
      errors.invalid(at, name, `invalid feature name ${JSON.stringify(name)}: ${why}`);
    if (byteLength(name) > MAX_FEATURE_BYTES) {
      reject(`must be no more than ${MAX_FEATURE_BYTES} characters`);
    } else if (!FEATURE.test(name)) {
      reject(FEATURE_FORM);
    }
  }
}

/**
 * Makes podCIDR the first of podCIDRs. Clients that only know podCIDR don't keep the list up to
 * date, so if they differ, only podCIDR counts.
 */
export function syncPodCidrs({ spec }: Node): void {
  if (spec?.podCIDR && spec.podCIDRs?.[0] !== spec.podCIDR) {
    spec.podCIDRs = [spec.podCIDR];
  } else if (spec?.podCIDRs?.[0]) {
    spec.podCIDR = spec.podCIDRs[0];
  }
}
