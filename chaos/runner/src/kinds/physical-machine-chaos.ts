import { type Fault, type NodeStatus, ProcessFault_State } from "@flotilla/rpc/control";
import { type FaultContext, type FaultKind, type Hits, type Injection, NOTHING_HIT, NoTargetError } from "./fault-kind.ts";
import { NETWORK_ACTIONS, NETWORK_FIELDS, type NodeNetwork, networkFault } from "./node-network.ts";
import { forbids, requires } from "./rules.ts";
import { choice, described, object, text, texts } from "./schema.ts";
import { CHOICE_FIELDS, CHOICE_RULES, type Choice, choose } from "./selector.ts";

const SIGKILL = 9;
const SIGSTOP = 19;

interface PhysicalMachineChaos extends Choice, NodeNetwork {
  action: "power-off" | "pause" | "process" | "certificate-expired" | "stale-reads" | "network-down" | (typeof NETWORK_ACTIONS)[number];
  /** Node names. */
  address: string[];
  /** A component that doesn't run in a pod, such as "kubelet", and the signal to send it. */
  process?: { process: string; signal: number };
  "certificate-expired"?: { process: "kube-apiserver" | "etcd" };
}

/** Actions that make the node unavailable. The metrics then include how long Kubernetes takes to detect that. */
const LOST = new Set<PhysicalMachineChaos["action"]>(["power-off", "pause", "network-down", "network-partition"]);

/**
 * Node-level faults. The actions "power-off", "pause", "certificate-expired" and "stale-reads" are specific to Flotilla; Chaos Mesh has no
 * equivalents.
 */
export const physicalMachineChaos: FaultKind<PhysicalMachineChaos> = {
  name: "PhysicalMachineChaos",
  field: "physicalmachineChaos",
  schema: described(
    "Injects a fault into whole nodes.",
    object(
      {
        ...CHOICE_FIELDS,
        action: described(
          "`power-off` simulates a power failure, `pause` freezes the node, `network-down` disconnects it, and `stale-reads` stops its API server from receiving changes from etcd. The other actions have a field of the same name.",
          choice("power-off", "pause", "process", "certificate-expired", "stale-reads", "network-down", ...NETWORK_ACTIONS),
        ),
        address: described("The names of the nodes to target.", { ...texts, minItems: 1 }),
        process: described(
          "Kills or freezes a component on the node.",
          object(
            {
              process: described("The component, such as `kubelet`.", text),
              signal: described("9 (SIGKILL) kills it, and 19 (SIGSTOP) freezes it.", {
                type: "integer",
                enum: [SIGKILL, SIGSTOP],
                default: SIGKILL,
              }),
            },
            ["process"],
          ),
        ),
        "certificate-expired": described(
          "Makes a component serve an expired certificate.",
          object({ process: described("The component whose certificate expires.", choice("kube-apiserver", "etcd")) }, ["process"]),
        ),
        ...NETWORK_FIELDS,
      },
      ["action", "mode", "address"],
      [
        ...CHOICE_RULES,
        ...["process", "certificate-expired", ...NETWORK_ACTIONS].flatMap((action) => [
          requires(action, `self.action == '${action}'`, `for the action ${action}`),
          forbids(action, `self.action != '${action}'`, "does not apply to this action"),
        ]),
      ],
    ),
  ),
  isInstant: ({ process }) => process?.signal === SIGKILL,
  injections(spec, context) {
    for (const action of NETWORK_ACTIONS) find(spec[action]?.address ?? [], context); // throws if one of them isn't running
    const { chosen } = context;
    const runs = (name: string) => context.nodeStatuses.some((node) => node.name === name && node.state === "running");
    const names = chosen ? spec.address.filter((name) => runs(name) && chosen.some(({ id }) => id === name)) : spec.address;
    const found = find([...new Set(names)], context);
    const nodes = chosen ? found : choose(found, spec, context.random);
    const all = nodes.map(({ name }) => name);
    return nodes.map((node): Injection => {
      if (spec.process) return hitProcess(spec.process, node, context);
      return {
        id: node.name,
        what: describe(spec, node.name),
        hits: LOST.has(spec.action) ? hitsOf(node, context) : NOTHING_HIT,
        kind: "sustained",
        fault: faultOf(spec, node.name, all),
      };
    });
  },
};

function find(names: readonly string[], { nodeStatuses }: FaultContext): NodeStatus[] {
  return names.map((name) => {
    const node = nodeStatuses.find((each) => each.name === name);
    if (node?.state === "running") return node;
    throw new NoTargetError(
      node ? `${name} is not running` : `there is no node "${name}"; there are ${nodeStatuses.map((each) => each.name).join(", ")}`,
    );
  });
}

/** What is hit when a node fails. */
export const hitsOf = ({ name }: NodeStatus, { components }: FaultContext): Hits => ({
  leaders: components.filter(({ node, leader }) => leader && node === name).map(({ component }) => component),
  nodes: [name],
  pods: [],
});

function describe(spec: PhysicalMachineChaos, name: string): string {
  if (spec["certificate-expired"]) return `certificate of ${spec["certificate-expired"].process}@${name}`;
  if (spec.action === "stale-reads") return `kube-apiserver@${name}`;
  return spec.action.startsWith("network-") ? `network of ${name}` : name;
}

function hitProcess(
  { process, signal }: NonNullable<PhysicalMachineChaos["process"]>,
  { name }: NodeStatus,
  context: FaultContext,
): Injection {
  const target = `${process}@${name}`;
  const injection = { id: name, what: target, hits: NOTHING_HIT };
  if (signal === SIGKILL) return { ...injection, kind: "once", run: () => context.kill(target) };
  return { ...injection, kind: "sustained", fault: stop(target, ProcessFault_State.PAUSED) };
}

export const stop = (target: string, state: ProcessFault_State): Fault => ({ kind: { $case: "process", value: { target, state } } });

/** @param all the nodes that the fault has chosen */
function faultOf(spec: PhysicalMachineChaos, name: string, all: readonly string[]): Fault {
  switch (spec.action) {
    case "power-off":
      return stop(name, ProcessFault_State.DOWN);
    case "pause":
    case "process":
      return stop(name, ProcessFault_State.PAUSED);
    case "certificate-expired":
      return { kind: { $case: "certificate", value: { node: name, component: spec["certificate-expired"]!.process } } };
    case "stale-reads":
      return { kind: { $case: "staleReads", value: { node: name } } };
    case "network-down":
      return networkFault({ "network-partition": { direction: "both" } }, "network-partition", name, all);
    default:
      return networkFault(spec, spec.action, name, all);
  }
}
