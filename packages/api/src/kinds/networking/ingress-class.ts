import { classNameColumn, DEFAULT_INGRESS_CLASS } from "../../default-class.ts";
import { ageColumn, column, defineResource } from "../../define.ts";
import { immutable } from "../../validation/common.ts";
import { NONE } from "../cells.ts";
import { validateIngressClass } from "./ingress/validation.ts";
import { type IngressClass, IngressClasses } from "./types.ts";

export const ingressClasses = defineResource(IngressClasses, {
  table: [
    classNameColumn(DEFAULT_INGRESS_CLASS),
    column("Controller", ({ spec }) => spec?.controller ?? ""),
    column("Parameters", parameters),
    ageColumn(),
  ],
  defaults({ spec }) {
    if (spec?.parameters) spec.parameters.scope ??= "Cluster";
  },
  strategy: {
    tracksGeneration: true,
    checksUpdateFirst: true,
    validate: validateIngressClass,
    validateUpdate: ({ spec }, old, errors) =>
      immutable("spec.controller", spec?.controller ?? "", old.spec?.controller ?? "", errors),
  },
});

function parameters({ spec }: IngressClass): string {
  const reference = spec?.parameters;
  if (!reference) return NONE;
  const group = reference.apiGroup === undefined ? "" : `.${reference.apiGroup}`;
  return `${reference.kind}${group}/${reference.name}`;
}
