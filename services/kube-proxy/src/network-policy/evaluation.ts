// Evaluates NetworkPolicies without touching the kernel.
export { namespaceLabels, toPodInfo } from "./inputs.ts";
export { PolicyModel } from "./model.ts";
export { parsePolicy } from "./policy.ts";
