/**
 * Taints with which drivers mark devices, and the tolerations by which requests accept them
 * (KEP-5055).
 */

import { rfc3339 } from "@flotilla/base";
import type * as k8s from "@kubernetes/client-node";
import type { FieldErrors } from "../../field-error.ts";
import { labelValueErrors, qualifiedNameErrors } from "../../names.ts";
import type { Wire } from "../../types.ts";
import { validateList } from "./lists.ts";
import type { ResourceSlice } from "./types.ts";

type Taint = Wire<k8s.V1DeviceTaint>;
type Toleration = Wire<k8s.V1DeviceToleration>;

const MAX_TAINTS = 16;
const EFFECTS = ["NoExecute", "NoSchedule", "None"];

/**
 * Sets timeAdded on taints that lack it. Tolerations with `tolerationSeconds` expire relative to
 * it.
 */
export function stampTaints({ spec }: ResourceSlice, nowMs: number): void {
  for (const taint of (spec?.devices ?? []).flatMap(({ taints = [] }) => taints)) {
    taint.timeAdded ??= rfc3339(nowMs);
  }
}

export function validateTaints(taints: readonly Taint[], field: string, errors: FieldErrors): void {
  validateList(taints, field, MAX_TAINTS, errors, ({ key, value, effect }, at) => {
    errors.invalidEach(`${at}.key`, key ?? "", qualifiedNameErrors(key ?? ""));
    if (value) errors.invalidEach(`${at}.value`, value, labelValueErrors(value));
    if (!effect) {
      errors.required(`${at}.effect`);
    } else if (!EFFECTS.includes(effect)) {
      errors.notSupported(`${at}.effect`, effect, EFFECTS);
    }
  });
}

export function defaultTolerations(tolerations: readonly Toleration[] = []): void {
  for (const toleration of tolerations) toleration.operator ||= "Equal";
}

export function validateTolerations(
  tolerations: readonly Toleration[],
  field: string,
  errors: FieldErrors,
): void {
  tolerations.forEach(({ key, operator, value, effect }, index) => {
    const at = `${field}[${index}]`;
    if (key) errors.invalidEach(`${at}.key`, key, qualifiedNameErrors(key));
    if (operator === "Exists") {
      if (value) errors.invalid(`${at}.value`, value, "must be empty for operator `Exists`");
    } else if (operator === "Equal") {
      errors.invalidEach(`${at}.value`, value ?? "", labelValueErrors(value ?? ""));
    } else {
      errors.notSupported(`${at}.operator`, operator, ["Equal", "Exists"]);
    }
    if (effect && !EFFECTS.includes(effect)) errors.notSupported(`${at}.effect`, effect, EFFECTS);
  });
}
