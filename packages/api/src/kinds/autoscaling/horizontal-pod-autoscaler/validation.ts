/** Validates HorizontalPodAutoscalers (upstream: pkg/apis/autoscaling/validation). */
import { isNonEmpty } from "@flotilla/base";
import type { FieldErrors } from "../../../field-error.ts";
import { dns1123LabelErrors, pathSegmentErrors } from "../../../names.ts";
import { parseQuantity } from "../../../quantity.ts";
import { NON_NEGATIVE, nonNegative } from "../../../validation/common.ts";
import { validateContainerResourceName } from "../../core/pod-spec/validation/resources.ts";
import type { HorizontalPodAutoscaler } from "../types.ts";

type Spec = NonNullable<HorizontalPodAutoscaler["spec"]>;
export type MetricSpec = NonNullable<Spec["metrics"]>[number];
type Rules = NonNullable<NonNullable<Spec["behavior"]>["scaleUp"]>;
type Target = NonNullable<MetricSpec["resource"]>["target"];
type Identifier = NonNullable<MetricSpec["pods"]>["metric"];

const SOURCES: Record<string, "object" | "pods" | "resource" | "containerResource" | "external"> = {
  ContainerResource: "containerResource",
  External: "external",
  Object: "object",
  Pods: "pods",
  Resource: "resource",
};
const MAX_WINDOW_SECONDS = 3600;
const MAX_PERIOD_SECONDS = 1800;
const MISSING_TARGET = {
  object: "must set either a target value or averageValue",
  external: "must set either a target value for metric or a per-pod target",
};

/**
 * Adds an error for each invalid field in the spec of a HorizontalPodAutoscaler.
 * @param old the stored object, if this is an update. It may have a target that only earlier
 *   versions accepted.
 */
export function validateAutoscaler(
  autoscaler: HorizontalPodAutoscaler,
  old: HorizontalPodAutoscaler | undefined,
  errors: FieldErrors,
): void {
  const spec: Partial<Spec> = autoscaler.spec ?? {};
  const { minReplicas: min, maxReplicas: max = 0, metrics = [] } = spec;
  if (min !== undefined && min < 1) {
    errors.invalid("spec.minReplicas", min, "must be greater than or equal to 1");
  }
  if (max === 0) {
    errors.required("spec.maxReplicas", "must be set and greater than 0");
  } else if (max < 0) {
    errors.invalid("spec.maxReplicas", max, "must be greater than or equal to 1");
  }
  if (min !== undefined && max < min) {
    errors.invalid("spec.maxReplicas", max, "must be greater than or equal to `minReplicas`");
  }

  validateReference(spec.scaleTargetRef, "spec.scaleTargetRef", errors);
  const target = spec.scaleTargetRef;
  const before = old?.spec?.scaleTargetRef;
  if (!before || target?.kind !== before.kind || target.apiVersion !== before.apiVersion) {
    validateTargetVersion(target, errors);
  }

  metrics.forEach((metric, index) => {
    validateMetric(metric, `spec.metrics[${index}]`, errors);
  });
  if (min === 0 && !metrics.some(({ type }) => type === "Object" || type === "External")) {
    errors.forbidden(
      "spec.metrics",
      "must specify at least one Object or External metric to support scaling to zero replicas",
    );
  }

  for (const direction of ["scaleUp", "scaleDown"] as const) {
    const rules = spec.behavior?.[direction];
    if (rules) validateRules(rules, `spec.behavior.${direction}`, errors);
  }
}

export function validateAutoscalerStatus(
  { status }: HorizontalPodAutoscaler,
  _old: unknown,
  errors: FieldErrors,
): void {
  nonNegative("status.currentReplicas", status?.currentReplicas, errors);
  nonNegative("status.desiredReplicas", status?.desiredReplicas, errors);
}

function validateReference(
  reference: Spec["scaleTargetRef"] | undefined,
  field: string,
  errors: FieldErrors,
): void {
  for (const name of ["kind", "name"] as const) {
    const value = reference?.[name];
    if (!value) {
      errors.required(`${field}.${name}`);
    } else {
      errors.invalidEach(`${field}.${name}`, value, pathSegmentErrors(value));
    }
  }
}

const versionProblem = (version: string): string | undefined =>
  version.split("/").length > 2 ? `unexpected GroupVersion string: ${version}` : undefined;

/**
 * Validates the apiVersion of the scale target. The target's API group must be named, since only
 * ReplicationControllers can be scaled in the core group.
 */
function validateTargetVersion(
  reference: Spec["scaleTargetRef"] | undefined,
  errors: FieldErrors,
): void {
  const version = reference?.apiVersion ?? "";
  const inCore = !/^[^/]+\//.test(version) && reference?.kind !== "ReplicationController";
  const problem =
    versionProblem(version) ?? (inCore ? "apiVersion must specify API group" : undefined);
  if (problem) errors.invalid("spec.scaleTargetRef.apiVersion", version, problem);
}

/** The order in which upstream checks the sources. It validates only the first one that is set. */
const CHECKED = ["object", "external", "pods", "resource", "containerResource"] as const;

function validateMetric(metric: MetricSpec, field: string, errors: FieldErrors): void {
  const source = SOURCES[metric.type];
  if (!metric.type) errors.required(`${field}.type`, "must specify a metric source type");
  if (!source) errors.notSupported(`${field}.type`, metric.type ?? "", Object.keys(SOURCES));
  const specified = CHECKED.filter((name) => metric[name] !== undefined);
  if (isNonEmpty(specified)) {
    validateSource(metric, specified[0], `${field}.${specified[0]}`, errors);
  }
  if (source && !specified.includes(source)) {
    errors.required(`${field}.${source}`, "must populate information for the given metric source");
  }
  if (specified.length > 1) {
    for (const name of specified) {
      if (name !== source) {
        errors.forbidden(`${field}.${name}`, "must populate the given metric source only");
      }
    }
  }
}

function validateSource(
  metric: MetricSpec,
  source: (typeof SOURCES)[string],
  field: string,
  errors: FieldErrors,
): void {
  if (source === "resource" || source === "containerResource") {
    const { name, target } = metric[source] ?? {};
    if (!name) {
      errors.required(`${field}.name`, "must specify a resource name");
    } else if (source === "containerResource") {
      validateContainerResourceName(name, `${field}.name`, errors);
    }
    const container = metric.containerResource?.container;
    if (source === "containerResource" && !container) {
      errors.required(`${field}.container`, "must specify a container");
    } else if (source === "containerResource" && container) {
      errors.invalidEach(`${field}.container`, container, dns1123LabelErrors(container));
    }
    validateTarget(target, `${field}.target`, errors);
    return validateUtilization(target, `${field}.target`, errors);
  }

  if (source === "object" && metric.object) {
    const { describedObject } = metric.object;
    validateReference(describedObject, `${field}.describedObject`, errors);
    const problem = versionProblem(describedObject?.apiVersion ?? "");
    if (problem) {
      errors.invalid(`${field}.describedObject.apiVersion`, describedObject.apiVersion, problem);
    }
  }

  const { metric: identifier, target } = metric[source] ?? {};
  validateIdentifier(identifier, `${field}.metric`, errors);
  validateTarget(target, `${field}.target`, errors);

  const { value, averageValue } = target ?? {};
  if (source === "pods") {
    if (averageValue === undefined) {
      errors.required(
        `${field}.target.averageValue`,
        "must specify a positive target averageValue",
      );
    }
  } else if (value === undefined && averageValue === undefined) {
    errors.required(
      `${field}.target.averageValue`,
      MISSING_TARGET[source as "object" | "external"],
    );
  } else if (source === "external" && value !== undefined && averageValue !== undefined) {
    errors.forbidden(
      `${field}.target.value`,
      "may not set both a target value for metric and a per-pod target",
    );
  }
}

function validateUtilization(target: Target | undefined, field: string, errors: FieldErrors): void {
  const { averageUtilization, averageValue } = target ?? {};
  if (averageUtilization === undefined && averageValue === undefined) {
    errors.required(
      `${field}.averageUtilization`,
      "must set either a target raw value or a target utilization",
    );
  }
  if (averageUtilization !== undefined && averageValue !== undefined) {
    errors.forbidden(
      `${field}.averageValue`,
      "may not set both a target raw value and a target utilization",
    );
  }
}

function validateTarget(target: Target | undefined, field: string, errors: FieldErrors): void {
  if (!target?.type) errors.required(`${field}.type`, "must specify a metric target type");
  if (!["Utilization", "Value", "AverageValue"].includes(target?.type ?? "")) {
    errors.invalid(
      `${field}.type`,
      target?.type ?? "",
      "must be either Utilization, Value, or AverageValue",
    );
  }
  for (const name of ["value", "averageValue"] as const) {
    const text = target?.[name];
    if (text !== undefined && parseQuantity(text).nanos <= 0n) {
      errors.invalid(`${field}.${name}`, text, "must be positive");
    }
  }
  const percent = target?.averageUtilization;
  if (percent !== undefined && percent < 1) {
    errors.invalid(`${field}.averageUtilization`, percent, "must be greater than 0");
  }
}

function validateIdentifier(
  metric: Identifier | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (!metric?.name) {
    errors.required(`${field}.name`, "must specify a metric name");
  } else {
    errors.invalidEach(`${field}.name`, metric.name, pathSegmentErrors(metric.name));
  }
}

function validateRules(rules: Rules, field: string, errors: FieldErrors): void {
  const {
    stabilizationWindowSeconds: windowSeconds,
    selectPolicy,
    policies = [],
    tolerance,
  } = rules;

  if (windowSeconds !== undefined) {
    const at = `${field}.stabilizationWindowSeconds`;
    if (windowSeconds < 0) {
      errors.invalid(at, windowSeconds, "must be greater than or equal to zero");
    }
    if (windowSeconds > MAX_WINDOW_SECONDS) {
      errors.invalid(at, windowSeconds, `must be less than or equal to ${MAX_WINDOW_SECONDS}`);
    }
  }
  if (selectPolicy !== undefined && !["Max", "Min", "Disabled"].includes(selectPolicy)) {
    errors.notSupported(`${field}.selectPolicy`, selectPolicy, ["Disabled", "Max", "Min"]);
  }

  if (policies.length === 0) {
    errors.required(`${field}.policies`, "must specify at least one Policy");
  }
  policies.forEach(({ type, value, periodSeconds }, index) => {
    const at = `${field}.policies[${index}]`;
    if (type !== "Pods" && type !== "Percent") {
      errors.notSupported(`${at}.type`, type ?? "", ["Percent", "Pods"]);
    }
    if (!(value > 0)) errors.invalid(`${at}.value`, value ?? 0, "must be greater than zero");
    if (!(periodSeconds > 0)) {
      errors.invalid(`${at}.periodSeconds`, periodSeconds ?? 0, "must be greater than zero");
    }
    if (periodSeconds > MAX_PERIOD_SECONDS) {
      errors.invalid(
        `${at}.periodSeconds`,
        periodSeconds,
        `must be less than or equal to ${MAX_PERIOD_SECONDS}`,
      );
    }
  });

  if (tolerance !== undefined && parseQuantity(tolerance).nanos < 0n) {
    errors.invalid(`${field}.tolerance`, tolerance, NON_NEGATIVE);
  }
}
