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
 * Builds a workflow with a single fault.
 * @param duration "" for an instantaneous fault
 */
export const workflow = (duration: string, { templateType, ...fields }: FaultTemplate) => ({
  entry: "break",
  templates: [{ name: "break", templateType, ...(duration && { deadline: duration }), ...fields }],
});
