/** Validates Deployments (upstream: pkg/apis/apps/validation). */

import type { FieldErrors } from "../../../field-error.ts";
import type { IntOrString } from "../../../int-or-string.ts";
import { internalForm } from "../../../internal/form.ts";
import { nonNegative } from "../../../validation/common.ts";
import { atMostHundredPercent, countOrPercent } from "../../../validation/int-or-percent.ts";
import {
  atMostReplicas,
  availableAtMostReady,
  nonNegativeCounts,
  notDecremented,
  validateSelectorAndTemplate,
} from "../../core/workload/validation.ts";
import type { Deployment } from "../types.ts";
import { ROLLBACK_TO } from "./rollback.ts";

type Spec = NonNullable<Deployment["spec"]>;

export function validateDeployment(deployment: Deployment, errors: FieldErrors): void {
  const spec = deployment.spec ?? ({} as Spec);
  nonNegative("spec.replicas", spec.replicas, errors);
  validateSelectorAndTemplate("deployment", "ReplicaSet", spec, errors);
  validateStrategy(spec.strategy, errors);
  nonNegative("spec.minReadySeconds", spec.minReadySeconds, errors);
  nonNegative("spec.revisionHistoryLimit", spec.revisionHistoryLimit, errors);
  nonNegative(
    "spec.rollback.version",
    Number(deployment.metadata.annotations?.[ROLLBACK_TO] ?? 0),
    errors,
  );
  nonNegative("spec.progressDeadlineSeconds", spec.progressDeadlineSeconds, errors);
  if (
    spec.progressDeadlineSeconds !== undefined &&
    spec.progressDeadlineSeconds <= (spec.minReadySeconds ?? 0)
  ) {
    errors.invalid(
      "spec.progressDeadlineSeconds",
      spec.progressDeadlineSeconds,
      "must be greater than minReadySeconds",
    );
  }
}

function validateStrategy(strategy: Spec["strategy"], errors: FieldErrors): void {
  const at = "spec.strategy.rollingUpdate";
  const rolling = strategy?.rollingUpdate;
  if (strategy?.type === "Recreate") {
    if (rolling) errors.forbidden(at, "may not be specified when strategy `type` is 'Recreate'");
    return;
  }
  if (strategy?.type !== "RollingUpdate") {
    return errors.notSupported(
      "spec.strategy",
      internalForm("apps/v1.DeploymentStrategy", strategy ?? {}),
      ["Recreate", "RollingUpdate"],
    );
  }

  const unavailable = countOrPercent(
    `${at}.maxUnavailable`,
    rolling?.maxUnavailable as IntOrString,
    errors,
  );
  const surge = countOrPercent(`${at}.maxSurge`, rolling?.maxSurge as IntOrString, errors);

  if (unavailable === 0 && surge === 0) {
    errors.invalid(
      `${at}.maxUnavailable`,
      rolling?.maxUnavailable,
      "may not be 0 when `maxSurge` is 0",
    );
  }
  atMostHundredPercent(
    `${at}.maxUnavailable`,
    rolling?.maxUnavailable as IntOrString,
    unavailable,
    errors,
  );
}

const COUNTS = [
  ...["observedGeneration", "replicas", "updatedReplicas", "readyReplicas"],
  ...["availableReplicas", "unavailableReplicas", "terminatingReplicas"],
];

export function validateDeploymentStatus(
  deployment: Deployment,
  old: Deployment,
  errors: FieldErrors,
): void {
  const status = deployment.status as Record<string, unknown> | undefined;
  nonNegativeCounts(status, [...COUNTS, "collisionCount"], errors);
  atMostReplicas(status, ["updatedReplicas", "readyReplicas", "availableReplicas"], errors);
  availableAtMostReady(status, "cannot be greater than readyReplicas", errors);
  notDecremented(status, old.status as Record<string, unknown> | undefined, errors);
}
