// Writes experiment files, for `chaos new`, `chaos explore` and `check`.
import { KUBERNETES_YAML } from "@flotilla/api/yaml.ts";
import { stringify } from "yaml";
import type { FaultTemplate } from "../kinds/templates.ts";

export const writeExperiment = (name: string, spec: object): string =>
  stringify(
    { apiVersion: "flotilla.dev/v1alpha1", kind: "Experiment", metadata: { name }, spec },
    { ...KUBERNETES_YAML, aliasDuplicateObjects: false, lineWidth: 0 },
  );

/**
 * Builds a workflow with one fault, or with two in turn.
 * @param duration "" for an instantaneous fault
 * @param next an instantaneous fault that follows
 */
export function workflow(duration: string, first: FaultTemplate, next?: FaultTemplate) {
  const { templateType, ...fields } = first;
  const fault = { name: "break", templateType, ...(duration && { deadline: duration }), ...fields };
  if (!next) return { entry: "break", templates: [fault] };

  const both = { name: "both", templateType: "Serial", children: ["break", "then"] };
  return { entry: "both", templates: [both, fault, { name: "then", ...next }] };
}
