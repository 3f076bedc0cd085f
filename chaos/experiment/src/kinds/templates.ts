// How `chaos new`, `chaos explore` and `check` write the registry's faults in Chaos Mesh's terms.
import type { FaultName } from "@flotilla/faults";
import { faultKind } from "./index.ts";
import { isOperation, OPERATION } from "./operation.ts";

type Templates = Partial<Record<FaultName, [kind: string, spec: object]>>;

const TEMPLATES: Record<"pods" | "nodes", Templates> = {
  pods: {
    kill: ["PodChaos", { action: "container-kill" }],
    "pod-kill": ["PodChaos", { action: "pod-kill" }],
    pause: ["PodChaos", { action: "pod-pause" }],
    down: ["PodChaos", { action: "pod-failure" }],
    dns: ["DNSChaos", { action: "error" }],
    partition: ["NetworkChaos", { action: "partition" }],
    isolate: ["NetworkChaos", { action: "partition", direction: "both" }],
    delay: ["NetworkChaos", { action: "delay", delay: { latency: "300ms" } }],
    "slow-disk": ["IOChaos", { action: "latency", delay: "300ms", volumePath: "/var/lib/etcd" }],
    "disk-faults": ["IOChaos", {}],
  },
  nodes: {
    "power-off": ["PhysicalMachineChaos", { action: "power-off" }],
    pause: ["PhysicalMachineChaos", { action: "pause" }],
    isolate: ["PhysicalMachineChaos", { action: "network-down" }],
  },
};

/** A workflow's template without its name and deadline. */
export interface FaultTemplate {
  templateType: string;
  [field: string]: unknown;
}

/**
 * Builds the workflow template for a named fault.
 * @param fields the rest of the Chaos Mesh spec, such as its selector
 */
export function buildTemplate(
  name: FaultName,
  on: "pods" | "nodes",
  fields: object,
): FaultTemplate {
  if (isOperation(name)) {
    return { templateType: OPERATION.type, [OPERATION.field]: { action: name, ...fields } };
  }

  const template = TEMPLATES[on][name];
  if (!template) throw new Error(`there is no template for ${name} on ${on}`);

  const [templateType, spec] = template;
  return { templateType, [faultKind(templateType).field]: { ...spec, ...fields } };
}
