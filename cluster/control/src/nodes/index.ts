/**
 * Actions and faults, written once against the nodes' agents. Start with `agent-node.ts`;
 * `node-faults.ts` lists the faults.
 */
export { actOnComponents, actOnPod } from "./actions.ts";
export {
  type AgentCluster,
  type AgentNode,
  callAgent,
  type FaultHost,
  NODE_FAULT_LEASE_MS,
  type Presence,
  requireNode,
} from "./agent-node.ts";
export { COMPONENT_STATES, describeComponents } from "./components.ts";
export { onNode, prepareNodeFault } from "./node-faults.ts";
