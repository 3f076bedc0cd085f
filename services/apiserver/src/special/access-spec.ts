import { type FieldErrors, internalForm, isFieldSelector, type KubeObject } from "@flotilla/api";
import { findLabelSelectorProblem } from "@flotilla/api/label-selector-parser.ts";
import { labelValueErrors, qualifiedNameErrors } from "@flotilla/api/names.ts";

/** The spec of a SubjectAccessReview. */
export interface AccessSpec {
  resourceAttributes?: {
    namespace?: string;
    verb?: string;
    group?: string;
    version?: string;
    resource?: string;
    subresource?: string;
    name?: string;
    fieldSelector?: Selector;
    labelSelector?: Selector;
  };
  nonResourceAttributes?: { path?: string; verb?: string };
  user?: string;
  groups?: string[];
  uid?: string;
  extra?: Record<string, string[]>;
}

interface Requirement {
  key?: string;
  operator?: string;
  values?: string[];
}

interface Selector {
  rawSelector?: string;
  requirements?: Requirement[];
}

export function checkSubjectAndTarget(spec: AccessSpec, errors: FieldErrors): void {
  checkOneTarget(spec, errors);
  const { user, groups } = spec;
  if (!user && !groups?.length) {
    errors.invalid("spec.user", user ?? "", "at least one of user or group must be specified");
  }
  checkSelectors(spec, errors);
}

/** Checks what all kinds of access reviews have in common. */
export function checkTarget(spec: AccessSpec, errors: FieldErrors): void {
  checkOneTarget(spec, errors);
  checkSelectors(spec, errors);
}

function checkOneTarget(
  { resourceAttributes, nonResourceAttributes }: AccessSpec,
  errors: FieldErrors,
): void {
  if (resourceAttributes && nonResourceAttributes) {
    errors.invalid(
      "spec.nonResourceAttributes",
      internalForm("authorization/v1.NonResourceAttributes", nonResourceAttributes),
      "cannot be specified in combination with resourceAttributes",
    );
  }
  if (!resourceAttributes && !nonResourceAttributes) {
    errors.invalid(
      "spec.resourceAttributes",
      null,
      "exactly one of nonResourceAttributes or resourceAttributes must be specified",
    );
  }
}

function checkSelectors({ resourceAttributes }: AccessSpec, errors: FieldErrors): void {
  // Upstream checks the key of a field before its operator, and the key of a label after it.
  checkSelector(
    resourceAttributes?.fieldSelector,
    "spec.resourceAttributes.fieldSelector",
    errors,
    (requirement, at) => {
      if (!requirement.key) errors.required(`${at}.key`, "must be specified");
      checkOperator(requirement, at, errors);
    },
  );
  const { labelSelector } = resourceAttributes ?? {};
  checkSelector(
    labelSelector,
    "spec.resourceAttributes.labelSelector",
    errors,
    (requirement, at) => {
      const { key = "", values = [] } = requirement;
      checkOperator(requirement, at, errors);
      errors.invalidEach(`${at}.key`, key, qualifiedNameErrors(key));
      for (const [position, value] of values.entries()) {
        errors.invalidEach(`${at}.values[${position}]`, value, labelValueErrors(value));
      }
    },
  );
}

function checkSelector(
  selector: Selector | undefined,
  at: string,
  errors: FieldErrors,
  check: (requirement: Requirement, at: string) => void,
): void {
  if (!selector) return;
  const { rawSelector = "", requirements = [] } = selector;
  if (rawSelector !== "" && requirements.length > 0) {
    errors.invalid(
      `${at}.rawSelector`,
      rawSelector,
      "may not specified at the same time as requirements",
    );
  }
  if (rawSelector === "" && requirements.length === 0) {
    errors.required(
      `${at}.requirements`,
      `when ${at} is specified, requirements or rawSelector is required`,
    );
  }
  for (const [index, requirement] of requirements.entries()) {
    check(requirement, `${at}.requirements[${index}]`);
  }
}

/**
 * Checks that a requirement's values fit its operator. Unknown operators are allowed, since a newer
 * server may send them.
 */
function checkOperator(
  { operator, values = [] }: Requirement,
  at: string,
  errors: FieldErrors,
): void {
  if ((operator === "In" || operator === "NotIn") && values.length === 0) {
    errors.required(`${at}.values`, "must be specified when `operator` is 'In' or 'NotIn'");
  } else if ((operator === "Exists" || operator === "DoesNotExist") && values.length > 0) {
    errors.forbidden(
      `${at}.values`,
      "may not be specified when `operator` is 'Exists' or 'DoesNotExist'",
    );
  }
}

/** Describes which selectors are fully or partially ignored because they can't be parsed. */
export function selectorProblems({
  resourceAttributes: { fieldSelector, labelSelector } = {},
}: AccessSpec): string {
  const isSet = (operator = "") => operator === "In" || operator === "NotIn";

  const problem = (
    name: string,
    { rawSelector = "", requirements = [] }: Selector,
    isRaw: boolean,
    known: readonly Requirement[],
  ) => {
    if (rawSelector === "" ? known.length === requirements.length : isRaw) return [];
    return [
      `spec.resourceAttributes.${name} ${known.length > 0 ? "partially " : ""}ignored due to parse error`,
    ];
  };

  const fields = (fieldSelector?.requirements ?? []).filter(
    ({ operator, values }) => isSet(operator) && values?.length === 1,
  );
  const labels = (labelSelector?.requirements ?? []).filter(
    ({ operator = "" }) => isSet(operator) || /^(Exists|DoesNotExist)$/.test(operator),
  );

  return [
    ...problem(
      "fieldSelector",
      fieldSelector ?? {},
      isFieldSelector(fieldSelector?.rawSelector ?? ""),
      fields,
    ),
    ...problem(
      "labelSelector",
      labelSelector ?? {},
      findLabelSelectorProblem(labelSelector?.rawSelector ?? "") === undefined,
      labels,
    ),
  ].join("; ");
}

/** Checks that a LocalSubjectAccessReview only refers to its own namespace. */
export function checkLocal(spec: AccessSpec, namespace: string, errors: FieldErrors): void {
  const { resourceAttributes: resource, nonResourceAttributes } = spec;
  if (resource && resource.namespace !== namespace) {
    errors.invalid(
      "spec.resourceAttributes.namespace",
      resource.namespace ?? "",
      "must match metadata.namespace",
    );
  }
  if (nonResourceAttributes) {
    errors.invalid(
      "spec.nonResourceAttributes",
      internalForm("authorization/v1.NonResourceAttributes", nonResourceAttributes),
      "disallowed on this kind of request",
    );
  }
}

/**
 * Validates a review's metadata. Reviews aren't stored, so they have no metadata. Only a
 * LocalSubjectAccessReview names its namespace.
 */
export function checkMetadata(
  { metadata }: KubeObject,
  namespaced: boolean,
  errors: FieldErrors,
): void {
  const { managedFields: _, ...others } = metadata;
  const specified = Object.entries(others).filter(([key, value]) => {
    const isEmpty =
      value === null ||
      value === undefined ||
      value === "" ||
      (typeof value === "object" && Object.keys(value).length === 0);
    return !isEmpty && !(namespaced && key === "namespace");
  });
  if (specified.length > 0) {
    errors.invalid(
      "metadata",
      internalForm("meta/v1.ObjectMeta", metadata),
      namespaced ? "must be empty except for namespace" : "must be empty",
    );
  }
}
