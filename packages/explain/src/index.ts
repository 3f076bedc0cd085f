export { type ComponentState, ComponentStates } from "./component-states.ts";
export { type Explanation, explain, explainCluster } from "./explain.ts";
export type { Evidence, Finding, Language, Rule, Severity, Text } from "./rule.ts";
export { NEEDED } from "./rules/index.ts";
export { missingKinds } from "./rules/missing-objects.ts";
export { similarName } from "./similar.ts";
export { ClusterSnapshot, formatRef } from "./snapshot.ts";
export { type PodSocket, PodSockets } from "./sockets.ts";
