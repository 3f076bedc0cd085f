/** What may change in a pod that isn't scheduled yet because it has scheduling gates (KEP-3838). */
import { zip } from "@flotilla/base";
import type { FieldErrors } from "../../../field-error.ts";
import { jsonEqual } from "../../../json-equal.ts";
import type { PodSpec } from "../types.ts";

type NodeAffinity = NonNullable<NonNullable<PodSpec["affinity"]>["nodeAffinity"]>;
type Term = NonNullable<
  NodeAffinity["requiredDuringSchedulingIgnoredDuringExecution"]
>["nodeSelectorTerms"][number];

export function validateGatesUpdate(spec: PodSpec, before: PodSpec, errors: FieldErrors): void {
  const known = new Set((before.schedulingGates ?? []).map(({ name }) => name));
  const gates = spec.schedulingGates ?? [];
  const lastIndexes = new Map(gates.map(({ name }, index) => [name, index]));
  gates.forEach(({ name }, index) => {
    if (known.has(name) || lastIndexes.get(name) !== index) return;
    errors.forbidden(
      `spec.schedulingGates[${index}].name`,
      `only deletion is allowed, but found new scheduling gate '${name}'`,
    );
  });
}

/**
 * Checks that an update only narrows a gated pod's node selection, and then copies the old values
 * into `masked`.
 */
export function maskGated(
  masked: PodSpec,
  spec: PodSpec,
  before: PodSpec,
  errors: FieldErrors,
): void {
  const kept = Object.entries(before.nodeSelector ?? {}).every(
    ([key, value]) => spec.nodeSelector?.[key] === value,
  );
  if (!kept) {
    errors.invalid(
      "spec.nodeSelector",
      spec.nodeSelector,
      "only additions to spec.nodeSelector are allowed (no mutations or deletions)",
    );
  }
  masked.nodeSelector = before.nodeSelector;
  const { nodeAffinity, ...others } = spec.affinity ?? {};
  const previous = before.affinity?.nodeAffinity;
  if (jsonEqual(nodeAffinity, previous)) return;
  validateNarrower(nodeAffinity, previous, errors);
  const isSet = before.affinity !== undefined || Object.keys(others).length > 0;
  masked.affinity = isSet
    ? { ...others, ...(previous ? { nodeAffinity: previous } : {}) }
    : undefined;
}

/**
 * Checks that each required term keeps its requirements; more may be appended. Preferred terms are
 * unrestricted.
 */
function validateNarrower(
  now: NodeAffinity | undefined,
  before: NodeAffinity | undefined,
  errors: FieldErrors,
): void {
  const field =
    "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms";
  const [terms = [], previous = []] = [now, before].map(
    (each) => each?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms,
  );
  if (previous.length === 0) return;
  if (terms.length !== previous.length) {
    return errors.invalid(
      field,
      terms,
      "no additions/deletions to non-empty NodeSelectorTerms list are allowed",
    );
  }
  zip(terms, previous).forEach(([term, old], index) => {
    if (!hasOnlyAdditions(term, old)) {
      errors.invalid(
        `${field}[${index}]`,
        term,
        "only additions are allowed (no mutations or deletions)",
      );
    }
  });
}

function hasOnlyAdditions(term: Term, old: Term): boolean {
  const lists = ["matchExpressions", "matchFields"] as const;
  // An empty term matches no node, so adding a requirement would widen the selection.
  if (lists.every((list) => !old[list]?.length)) return lists.every((list) => !term[list]?.length);
  return lists.every((list) =>
    jsonEqual((term[list] ?? []).slice(0, old[list]?.length ?? 0), old[list] ?? []),
  );
}
