/**
 * Table columns of admission policies and their bindings. Validating and mutating ones have the
 * same.
 */
import { ageColumn, column, nameColumn } from "../../define.ts";
import type { LabelSelector } from "../../types.ts";
import { UNSET } from "../cells.ts";
import type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from "./types.ts";

export const paramKindColumn = column(
  "ParamKind",
  ({ spec }: ValidatingAdmissionPolicy | MutatingAdmissionPolicy) =>
    spec?.paramKind ? `${spec.paramKind.apiVersion ?? ""}/${spec.paramKind.kind ?? ""}` : UNSET,
);

type Binding = ValidatingAdmissionPolicyBinding | MutatingAdmissionPolicyBinding;

export const bindingColumns = [
  nameColumn(),
  column("PolicyName", ({ spec }: Binding) => spec?.policyName ?? ""),
  column("ParamRef", paramRef),
  ageColumn(),
];

/**
 * Shows the parameters of a binding: namespace and name such as "team-a/limits" (the namespace may
 * be "*"), or a selector.
 */
function paramRef({ spec }: Binding): string {
  const ref = spec?.paramRef;
  if (ref?.name) return `${ref.namespace || "*"}/${ref.name}`;
  return ref?.selector ? selectorAsInGo(ref.selector) : UNSET;
}

/** Formats a selector as Go prints its struct, which is how upstream shows it in this column. */
function selectorAsInGo({ matchLabels = {}, matchExpressions = [] }: LabelSelector): string {
  const labels = Object.keys(matchLabels)
    .sort()
    .map((key) => `${key}: ${matchLabels[key]},`);
  const expressions = matchExpressions.map(
    ({ key, operator, values = [] }) =>
      `LabelSelectorRequirement{Key:${key},Operator:${operator},Values:[${values.join(" ")}],},`,
  );
  return `&LabelSelector{MatchLabels:map[string]string{${labels.join("")}},MatchExpressions:[]LabelSelectorRequirement{${expressions.join("")}},}`;
}
