// Evaluates NetworkPolicies without touching the kernel.
export { factsOf, namespaceLabels } from "./inputs.ts";
export { PolicyModel } from "./model.ts";
export { parsePolicy } from "./policy.ts";
