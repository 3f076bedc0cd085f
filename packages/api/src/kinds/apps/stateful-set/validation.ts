/** Validates StatefulSets (upstream: pkg/apis/apps/validation). */

import type { FieldErrors } from "../../../field-error.ts";
import { internalForm } from "../../../internal/form.ts";
import { dns1123LabelErrors } from "../../../names.ts";
import { semanticEqual } from "../../../schema/semantic-equal.ts";
import { nonNegative, optionalOneOf } from "../../../validation/common.ts";
import { validateClaimSpec } from "../../core/persistent-volume-claim/validation.ts";
import { notDecremented, validateSelectorAndTemplate } from "../../core/workload/validation.ts";
import type { StatefulSet } from "../types.ts";

type Spec = NonNullable<StatefulSet["spec"]>;

const RETENTION = ["Retain", "Delete"];
const MUTABLE = [
  "replicas",
  "ordinals",
  "template",
  "updateStrategy",
  "revisionHistoryLimit",
] as const;
const MUTABLE_LAST = ["persistentVolumeClaimRetentionPolicy", "minReadySeconds"] as const;

/**
 * Adds an error for each invalid field in the spec of a StatefulSet.
 * @param isNew claims and the name of the Service are checked for new sets only, because earlier
 *   versions accepted other values
 */
export function validateStatefulSet(
  { spec }: StatefulSet,
  { isNew }: { isNew: boolean },
  errors: FieldErrors,
): void {
  const given: Partial<Spec> = spec ?? {};
  validateManagement(given.podManagementPolicy, errors);
  validateStrategy(given.updateStrategy, errors);

  const { whenDeleted, whenScaled } = given.persistentVolumeClaimRetentionPolicy ?? {};
  optionalOneOf(
    "spec.persistentVolumeClaimRetentionPolicy.whenDeleted",
    whenDeleted,
    RETENTION,
    errors,
  );
  optionalOneOf(
    "spec.persistentVolumeClaimRetentionPolicy.whenScaled",
    whenScaled,
    RETENTION,
    errors,
  );

  if (isNew) validateClaims(given, errors);
  nonNegative("spec.replicas", given.replicas, errors);
  nonNegative("spec.minReadySeconds", given.minReadySeconds, errors);
  nonNegative("spec.ordinals.start", given.ordinals?.start, errors);
  if (isNew && given.serviceName) {
    errors.invalidEach(
      "spec.serviceName",
      given.serviceName,
      dns1123LabelErrors(given.serviceName),
    );
  }

  const template = templateOfPods(given);
  validateSelectorAndTemplate(
    "statefulset",
    "StatefulSet",
    { ...given, replicas: 0, ...(template ? { template } : {}) },
    errors,
  );
}

function validateClaims({ volumeClaimTemplates = [] }: Partial<Spec>, errors: FieldErrors): void {
  for (const [index, { spec = {} }] of volumeClaimTemplates.entries()) {
    validateClaimSpec(spec, `spec.volumeClaimTemplates[${index}].spec`, errors);
  }
}

/**
 * Returns the template as its pods will have it. The controller chooses their hostnames. Each claim
 * template adds a volume of its name, which replaces a volume of the template with the same name.
 */
function templateOfPods({
  template,
  volumeClaimTemplates,
}: Partial<Spec>): Spec["template"] | undefined {
  if (!template?.spec) return template;
  const { hostname: _, subdomain: __, ...spec } = template.spec;
  const claims = new Set((volumeClaimTemplates ?? []).map(({ metadata }) => metadata?.name ?? ""));
  if (claims.size === 0) return { ...template, spec };
  const templateVolumes = (template.spec.volumes ?? []).filter(({ name }) => !claims.has(name));
  const claimed = [...claims].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  return { ...template, spec: { ...spec, volumes: [...claimed, ...templateVolumes] } };
}

function validateManagement(policy: string | undefined, errors: FieldErrors): void {
  if (!policy) {
    errors.required("spec.podManagementPolicy");
  } else if (policy !== "OrderedReady" && policy !== "Parallel") {
    errors.invalid("spec.podManagementPolicy", policy, "must be 'OrderedReady' or 'Parallel'");
  }
}

function validateStrategy(strategy: Spec["updateStrategy"], errors: FieldErrors): void {
  const { type, rollingUpdate } = strategy ?? {};
  if (!type) {
    errors.required("spec.updateStrategy");
  } else if (type === "OnDelete") {
    if (rollingUpdate) {
      errors.invalid(
        "spec.updateStrategy.rollingUpdate",
        internalForm("apps/v1.RollingUpdateStatefulSetStrategy", rollingUpdate),
        "only allowed for updateStrategy 'RollingUpdate'",
      );
    }
  } else if (type === "RollingUpdate") {
    nonNegative("spec.updateStrategy.rollingUpdate.partition", rollingUpdate?.partition, errors);
  } else {
    errors.invalid(
      "spec.updateStrategy",
      internalForm("apps/v1.StatefulSetUpdateStrategy", strategy ?? {}),
      "must be 'RollingUpdate' or 'OnDelete'",
    );
  }
}

export function validateStatefulSetUpdate(
  set: StatefulSet,
  old: StatefulSet,
  errors: FieldErrors,
): void {
  const restored = { ...set.spec };
  const all = [...MUTABLE, ...MUTABLE_LAST];
  for (const field of all) Object.assign(restored, { [field]: old.spec?.[field] });
  if (semanticEqual("apps/v1.StatefulSetSpec", restored, old.spec)) return;
  const names = `${all
    .slice(0, -1)
    .map((name) => `'${name}'`)
    .join(", ")} and '${all.at(-1)}'`;
  errors.forbidden(
    "spec",
    `updates to statefulset spec for fields other than ${names} are forbidden`,
  );
}

const COUNTS = [
  "readyReplicas",
  "currentReplicas",
  "updatedReplicas",
  "availableReplicas",
] as const;

export function validateStatefulSetStatus(
  { status }: StatefulSet,
  old: StatefulSet,
  errors: FieldErrors,
): void {
  const replicas = status?.replicas ?? 0;
  for (const name of ["replicas", ...COUNTS, "observedGeneration", "collisionCount"] as const) {
    nonNegative(`status.${name}`, status?.[name], errors);
  }

  for (const name of COUNTS) {
    if ((status?.[name] ?? 0) > replicas) {
      errors.invalid(
        `status.${name}`,
        status?.[name] ?? 0,
        "cannot be greater than status.replicas",
      );
    }
  }
  if ((status?.availableReplicas ?? 0) > (status?.readyReplicas ?? 0)) {
    errors.invalid(
      "status.availableReplicas",
      status?.availableReplicas,
      "cannot be greater than status.readyReplicas",
    );
  }

  notDecremented(
    status as Record<string, unknown>,
    old.status as Record<string, unknown> | undefined,
    errors,
  );
}
