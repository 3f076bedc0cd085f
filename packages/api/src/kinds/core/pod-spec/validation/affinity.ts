/** Validates the rules about where a pod may run: affinity, topology spread and node selectors. */
import type { FieldErrors } from "../../../../field-error.ts";
import {
  dns1123LabelErrors,
  dns1123SubdomainErrors,
  labelValueErrors,
  qualifiedNameErrors,
} from "../../../../names.ts";
import { validateLabelSelector } from "../../../../validation/common.ts";
import type { PodSpec } from "../../types.ts";

type Affinity = NonNullable<PodSpec["affinity"]>;
type PodAffinity = NonNullable<Affinity["podAffinity"]>;
type PodTerm = NonNullable<PodAffinity["requiredDuringSchedulingIgnoredDuringExecution"]>[number];
type NodeAffinity = NonNullable<Affinity["nodeAffinity"]>;
type NodeSelector = NonNullable<NodeAffinity["requiredDuringSchedulingIgnoredDuringExecution"]>;
type NodeTerm = NodeSelector["nodeSelectorTerms"][number];
type Requirement = NonNullable<NodeTerm["matchExpressions"]>[number];
type Spread = NonNullable<PodSpec["topologySpreadConstraints"]>[number];

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
const NOT_AN_OPERATOR = "not a valid selector operator";
const MAX_WEIGHT = 100;

export function validateAffinity(
  affinity: PodSpec["affinity"],
  field: string,
  errors: FieldErrors,
): void {
  if (affinity?.nodeAffinity) {
    validateNodeAffinity(affinity.nodeAffinity, `${field}.nodeAffinity`, errors);
  }
  if (affinity?.podAffinity) {
    validatePodAffinity(affinity.podAffinity, `${field}.podAffinity`, errors);
  }
  if (affinity?.podAntiAffinity) {
    validatePodAffinity(affinity.podAntiAffinity, `${field}.podAntiAffinity`, errors);
  }
}

function validateWeight(weight: number | undefined, field: string, errors: FieldErrors): void {
  const value = weight ?? 0;
  if (value <= 0 || value > MAX_WEIGHT) {
    errors.invalid(`${field}.weight`, value, "must be in the range 1-100");
  }
}

function validateNodeAffinity(affinity: NodeAffinity, field: string, errors: FieldErrors): void {
  const required = affinity[REQUIRED];
  if (required) validateNodeSelector(required, `${field}.${REQUIRED}`, errors);
  (affinity[PREFERRED] ?? []).forEach(({ weight, preference }, index) => {
    const at = `${field}.${PREFERRED}[${index}]`;
    validateWeight(weight, at, errors);
    validateNodeTerm(preference ?? {}, `${at}.preference`, errors, { isRequired: false });
  });
}

/** Validates a node selector of a pod or in the node affinity of a PersistentVolume. */
export function validateNodeSelector(
  selector: NodeSelector,
  field: string,
  errors: FieldErrors,
): void {
  const terms = selector.nodeSelectorTerms ?? [];
  if (terms.length === 0) {
    errors.required(`${field}.nodeSelectorTerms`, "must have at least one node selector term");
  }
  terms.forEach((term, index) => {
    validateNodeTerm(term, `${field}.nodeSelectorTerms[${index}]`, errors, { isRequired: true });
  });
}

/**
 * @param isRequired whether the values must be valid label values. No node can match others, so the
 *   pod would never be scheduled
 */
function validateNodeTerm(
  term: NodeTerm,
  field: string,
  errors: FieldErrors,
  { isRequired }: { isRequired: boolean },
): void {
  (term.matchExpressions ?? []).forEach((requirement, index) => {
    const at = `${field}.matchExpressions[${index}]`;
    validateExpression(requirement, at, errors);
    if (!isRequired) return;
    for (const [valueIndex, value] of (requirement.values ?? []).entries()) {
      errors.invalidIfNew(`${at}.values[${valueIndex}]`, value, labelValueErrors(value));
    }
  });
  (term.matchFields ?? []).forEach((requirement, index) => {
    validateFieldRequirement(requirement, `${field}.matchFields[${index}]`, errors);
  });
}

function validateExpression(
  { key = "", operator = "", values = [] }: Partial<Requirement>,
  field: string,
  errors: FieldErrors,
): void {
  switch (operator) {
    case "In":
    case "NotIn":
      if (values.length === 0) {
        errors.required(`${field}.values`, "must be specified when `operator` is 'In' or 'NotIn'");
      }
      break;
    case "Exists":
    case "DoesNotExist":
      if (values.length > 0) {
        errors.forbidden(
          `${field}.values`,
          "may not be specified when `operator` is 'Exists' or 'DoesNotExist'",
        );
      }
      break;
    case "Gt":
    case "Lt":
      if (values.length !== 1) {
        errors.required(
          `${field}.values`,
          "must be specified single value when `operator` is 'Lt' or 'Gt'",
        );
      }
      break;
    default:
      errors.invalid(`${field}.operator`, operator, NOT_AN_OPERATOR);
  }

  errors.invalidEach(`${field}.key`, key, qualifiedNameErrors(key));
}

/**
 * Validates a requirement in matchFields, which can only select by metadata.name, and by one name
 * at a time.
 */
function validateFieldRequirement(
  { key = "", operator = "", values = [] }: Partial<Requirement>,
  field: string,
  errors: FieldErrors,
): void {
  if (operator !== "In" && operator !== "NotIn") {
    errors.invalid(`${field}.operator`, operator, NOT_AN_OPERATOR);
  } else if (values.length !== 1) {
    errors.required(
      `${field}.values`,
      "must be only one value when `operator` is 'In' or 'NotIn' for node field selector",
    );
  }
  if (key !== "metadata.name") {
    return errors.invalid(`${field}.key`, key, "not a valid field selector key");
  }
  values.forEach((value, index) => {
    errors.invalidEach(`${field}.values[${index}]`, value, dns1123SubdomainErrors(value));
  });
}

function validatePodAffinity(affinity: PodAffinity, field: string, errors: FieldErrors): void {
  (affinity[REQUIRED] ?? []).forEach((term, index) => {
    validatePodTerm(term, `${field}.${REQUIRED}[${index}]`, errors);
  });
  (affinity[PREFERRED] ?? []).forEach(({ weight, podAffinityTerm }, index) => {
    const at = `${field}.${PREFERRED}[${index}]`;
    validateWeight(weight, at, errors);
    validatePodTerm(podAffinityTerm ?? {}, `${at}.podAffinityTerm`, errors);
  });
}

function validatePodTerm(term: Partial<PodTerm>, field: string, errors: FieldErrors): void {
  validateLabelSelector(term.labelSelector, `${field}.labelSelector`, errors);
  validateLabelSelector(term.namespaceSelector, `${field}.namespaceSelector`, errors);
  for (const namespace of term.namespaces ?? []) {
    errors.invalidEach(`${field}.namespace`, namespace, dns1123LabelErrors(namespace));
  }
  const { topologyKey = "" } = term;
  validateLabelKeys(term, field, errors);
  if (topologyKey === "") errors.required(`${field}.topologyKey`, "can not be empty");
  errors.invalidEach(`${field}.topologyKey`, topologyKey, qualifiedNameErrors(topologyKey));
}

const ACTIONS = ["DoNotSchedule", "ScheduleAnyway"];
const POSITIVE = "must be greater than zero";
const ONLY_HARD = "can only use minDomains if whenUnsatisfiable=DoNotSchedule, not";

export function validateSpread(
  constraints: readonly Spread[],
  field: string,
  errors: FieldErrors,
): void {
  const getPairKey = (topologyKey?: string, action?: string) =>
    JSON.stringify([topologyKey, action]);
  const lastIndexes = new Map(
    constraints.map((each, index) => [getPairKey(each.topologyKey, each.whenUnsatisfiable), index]),
  );

  constraints.forEach((constraint, index) => {
    const at = `${field}[${index}]`;
    const {
      maxSkew = 0,
      topologyKey,
      whenUnsatisfiable: action = "",
      minDomains,
    } = constraint as Partial<Spread>;

    if (maxSkew <= 0) errors.invalid(`${at}.maxSkew`, maxSkew, POSITIVE);
    if (!topologyKey) errors.required(`${at}.topologyKey`, "can not be empty");
    if (!ACTIONS.includes(action)) errors.notSupported(`${at}.whenUnsatisfiable`, action, ACTIONS);

    const isDuplicate = (lastIndexes.get(getPairKey(topologyKey, action)) ?? -1) > index;
    if (isDuplicate) {
      errors.duplicate(`${at}.{topologyKey, whenUnsatisfiable}`, `{${topologyKey}, ${action}}`);
    }

    if (minDomains !== undefined && minDomains <= 0) {
      errors.invalid(`${at}.minDomains`, minDomains, POSITIVE);
    }
    if (minDomains !== undefined && action !== "DoNotSchedule") {
      errors.invalid(`${at}.minDomains`, minDomains, `${ONLY_HARD} ${action}`);
    }

    for (const name of ["nodeAffinityPolicy", "nodeTaintsPolicy"] as const) {
      const policy = constraint[name];
      const known = ["Honor", "Ignore"];
      if (policy !== undefined && !known.includes(policy)) {
        errors.notSupported(`${at}.${name}`, policy, known);
      }
    }

    validateLabelKeys(constraint, at, errors);
    validateLabelSelector(constraint.labelSelector, `${at}.labelSelector`, errors);
  });
}

/**
 * Validates `matchLabelKeys` and `mismatchLabelKeys`. The selector of a new pod already has a
 * requirement for each of its `matchLabelKeys`, because `mergeLabelKeys` has added it. So only a
 * second one shows that the user has put the same key into both. Upstream's message about that
 * names the index, but not the field.
 */
function validateLabelKeys(
  {
    matchLabelKeys = [],
    mismatchLabelKeys = [],
    labelSelector,
  }: Pick<PodTerm, "matchLabelKeys" | "mismatchLabelKeys" | "labelSelector">,
  field: string,
  errors: FieldErrors,
): void {
  for (const [name, keys] of Object.entries({ matchLabelKeys, mismatchLabelKeys })) {
    if (keys.length === 0) continue;
    if (!labelSelector) {
      errors.forbidden(`${field}.${name}`, "must not be specified when labelSelector is not set");
    } else {
      for (const [index, key] of keys.entries()) {
        errors.invalidEach(`${field}.${name}[${index}]`, key, qualifiedNameErrors(key));
      }
    }
  }

  const keyIndexes = new Map(matchLabelKeys.map((key, index) => [key, index]));
  const mismatched = new Set(mismatchLabelKeys);
  const selected = new Set(Object.keys(labelSelector?.matchLabels ?? {}));
  for (const { key } of labelSelector?.matchExpressions ?? []) {
    const index = keyIndexes.get(key) ?? -1;
    if (index >= 0 && selected.has(key)) {
      errors.invalid(`${field}[${index}]`, key, "exists in both matchLabelKeys and labelSelector");
    }
    selected.add(key);
  }

  matchLabelKeys.forEach((key, index) => {
    if (mismatched.has(key)) {
      errors.invalid(
        `${field}.matchLabelKeys[${index}]`,
        key,
        "exists in both matchLabelKeys and mismatchLabelKeys",
      );
    }
  });
}
