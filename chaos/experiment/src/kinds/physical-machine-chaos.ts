import { encodeFault } from "@flotilla/faults";
import type { Fault } from "@flotilla/rpc/control";
import {
  type FaultContext,
  type FaultKind,
  type Hits,
  type Injection,
  NOTHING_HIT,
  NoTargetError,
} from "./fault-kind.ts";
import { nameList } from "./name-list.ts";
import { holderFirst, inChosenOrder, partition, type Shape } from "./network/shapes.ts";
import {
  NETWORK_ACTIONS,
  NETWORK_FIELDS,
  NODE_SELECTORS,
  type NodeNetwork,
  networkFault,
  partitionFault,
} from "./node-network.ts";
import { NODE_ROLE_FIELDS, type NodesByRole, nodesByRole } from "./roles.ts";
import { atLeastOne, atMostOne, forbids, requires } from "./rules.ts";
import { choice, object, text, texts, withDescription } from "./schema.ts";
import { CHOICE_FIELDS, CHOICE_RULES, type Choice, choose } from "./selector.ts";

const SIGKILL = 9;
const SIGSTOP = 19;

interface PhysicalMachineChaos extends Choice, NodeNetwork, NodesByRole {
  action:
    | "power-off"
    | "pause"
    | "process"
    | "certificate-expired"
    | "stale-reads"
    | "network-down"
    | (typeof NETWORK_ACTIONS)[number];
  /** Node names. */
  address?: string[];
  /** A component that doesn't run in a pod, such as "kubelet", and the signal to send it. */
  process?: { process: string; signal: number };
  "certificate-expired"?: { process: "kube-apiserver" | "etcd" };
}

/**
 * Actions that make the node unavailable. The metrics then include how long Kubernetes takes to
 * detect that.
 */
const LOST = new Set<PhysicalMachineChaos["action"]>([
  "power-off",
  "pause",
  "network-down",
  "network-partition",
]);

/**
 * Node-level faults. The actions "power-off", "pause", "certificate-expired" and "stale-reads" are
 * specific to Flotilla; Chaos Mesh has no equivalents.
 */
export const physicalMachineChaos: FaultKind<PhysicalMachineChaos> = {
  name: "PhysicalMachineChaos",
  field: "physicalmachineChaos",
  schema: withDescription(
    "Injects a fault into whole nodes.",
    object(
      {
        ...CHOICE_FIELDS,
        action: withDescription(
          "`power-off` cuts the power of all targets at the same instant, `pause` freezes the node, `network-down` disconnects it, and `stale-reads` stops its API server from receiving changes from etcd. The other actions have a field of the same name.",
          choice(
            "power-off",
            "pause",
            "process",
            "certificate-expired",
            "stale-reads",
            "network-down",
            ...NETWORK_ACTIONS,
          ),
        ),
        address: withDescription("The names of the nodes to target.", { ...texts, minItems: 1 }),
        ...NODE_ROLE_FIELDS,
        process: withDescription(
          "Kills or freezes a component on the node.",
          object(
            {
              process: withDescription("The component, such as `kubelet`.", text),
              signal: withDescription("9 (SIGKILL) kills it, and 19 (SIGSTOP) freezes it.", {
                type: "integer",
                enum: [SIGKILL, SIGSTOP],
                default: SIGKILL,
              }),
            },
            ["process"],
          ),
        ),
        "certificate-expired": withDescription(
          "Makes a component serve an expired certificate.",
          object(
            {
              process: withDescription(
                "The component whose certificate expires.",
                choice("kube-apiserver", "etcd"),
              ),
            },
            ["process"],
          ),
        ),
        ...NETWORK_FIELDS,
      },
      ["action", "mode"],
      [
        ...CHOICE_RULES,
        atLeastOne(NODE_SELECTORS),
        atMostOne(NODE_SELECTORS),
        {
          rule: "self.mode != 'one' || !has(self.network__dash__partition) || !has(self.network__dash__partition.shape)",
          message: "a shape needs several nodes; use a mode such as all",
          fieldPath: ".mode",
        },
        ...["process", "certificate-expired", ...NETWORK_ACTIONS].flatMap((action) => [
          requires(action, `self.action == '${action}'`, `for the action ${action}`),
          forbids(action, `self.action != '${action}'`, "does not apply to this action"),
        ]),
      ],
    ),
  ),
  isInstant: ({ process }) => process?.signal === SIGKILL,
  injections(given, context) {
    const spec = withPeerAddresses(given, context);
    const nodes = chooseNodes(spec, context);
    const { shape, around } = spec["network-partition"] ?? {};
    if (shape) return [shaped(shape, around, nodes, context)];
    const { action } = spec;
    if (action === "power-off") return [powerOff(nodes, context)];
    return nodes.map((name): Injection => {
      if (spec.process) return signalProcess(spec.process, name, context);
      return {
        id: name,
        what: describe(spec, name),
        hits: LOST.has(spec.action) ? computeHits([name], context) : NOTHING_HIT,
        kind: "sustained",
        fault: buildFault(action, spec, name, nodes),
      };
    });
  },
};

/**
 * Replaces a role at the other end of a network fault with the names of its nodes.
 * @throws NoTargetError if one isn't running
 */
function withPeerAddresses(
  spec: PhysicalMachineChaos,
  context: FaultContext,
): PhysicalMachineChaos {
  const action = NETWORK_ACTIONS.find((each) => each === spec.action);
  const effect = action && spec[action];
  const address = effect && (nodesByRole(effect, context) ?? effect.address);
  if (!action || !address) return spec;
  requireRunning(address, context);
  return { ...spec, [action]: { ...effect, address } };
}

/**
 * Returns the names of the targets, in random order.
 * @throws NoTargetError
 */
function chooseNodes(spec: PhysicalMachineChaos, context: FaultContext): string[] {
  const { chosen, nodeStatuses } = context;
  const names = [...new Set(nodesByRole(spec, context) ?? spec.address)];
  if (!chosen) requireRunning(names, context);
  const runs = (name: string) =>
    nodeStatuses.some((node) => node.name === name && node.state === "running");
  const remaining = names.filter((name) => runs(name) && chosen?.some(({ id }) => id === name));
  const found = chosen
    ? inChosenOrder(remaining, (name) => name, context)
    : choose(names, spec, context.random);
  if (found.length === 0) throw new NoTargetError("no running node was selected");
  return found;
}

function requireRunning(names: readonly string[], { nodeStatuses }: FaultContext): void {
  const states = new Map(nodeStatuses.map(({ name, state }) => [name, state]));
  for (const name of names) {
    if (!states.has(name)) {
      throw new NoTargetError(
        `there is no node "${name}"; there are ${nameList([...states.keys()])}`,
      );
    }
    if (states.get(name) !== "running") throw new NoTargetError(`${name} is not running`);
  }
}

/** Returns the nodes and the leaders that are hit when these nodes fail. */
const computeHits = (nodes: readonly string[], { components }: FaultContext): Hits => ({
  leaders: components
    .filter(({ node, leader }) => leader && nodes.includes(node))
    .map(({ component }) => component),
  nodes: [...nodes],
  pods: [],
});

/**
 * Cuts the power of nodes. It is a single injection, so that none of them sees another one fail.
 */
export function powerOff(nodes: readonly string[], context: FaultContext): Injection {
  const [id = "", ...peers] = nodes;
  const sorted = nodes.toSorted();
  const fault = encodeFault({ action: "power-off", targets: sorted });
  return {
    id,
    peers,
    what: nameList(sorted),
    hits: { ...computeHits(sorted, context), isPowerFailure: true },
    kind: "sustained",
    fault,
  };
}

function shaped(
  shape: Shape,
  around: string | undefined,
  nodes: readonly string[],
  context: FaultContext,
): Injection {
  const holders = around ? nodesByRole({ nodeOf: around }, context) : [];
  const ordered = around
    ? holderFirst(nodes, around, (name) => holders?.includes(name) ?? false)
    : nodes;
  const parts = partition(shape, ordered, (name) => name);
  const [id = "", ...peers] = ordered;
  return {
    id,
    peers,
    what: `network ${parts.text}`,
    shape: parts.text,
    hits: computeHits(parts.minority, context),
    kind: "sustained",
    fault: partitionFault(parts),
  };
}

function describe(spec: PhysicalMachineChaos, name: string): string {
  if (spec["certificate-expired"]) {
    return `certificate of ${spec["certificate-expired"].process}@${name}`;
  }
  if (spec.action === "stale-reads") return `kube-apiserver@${name}`;
  return spec.action.startsWith("network-") ? `network of ${name}` : name;
}

function signalProcess(
  { process, signal }: NonNullable<PhysicalMachineChaos["process"]>,
  name: string,
  context: FaultContext,
): Injection {
  const target = `${process}@${name}`;
  const injection = { id: name, what: target, hits: NOTHING_HIT };
  if (signal === SIGKILL) return { ...injection, kind: "once", run: () => context.kill(target) };
  return { ...injection, kind: "sustained", fault: pause(target) };
}

const pause = (target: string): Fault => encodeFault({ action: "pause", targets: [target] });

/**
 * Builds the fault for one node.
 * @param all the nodes that the fault has chosen
 */
function buildFault(
  action: Exclude<PhysicalMachineChaos["action"], "power-off">,
  spec: PhysicalMachineChaos,
  name: string,
  all: readonly string[],
): Fault {
  switch (action) {
    case "pause":
    case "process":
      return pause(name);
    case "certificate-expired":
      return {
        kind: {
          $case: "certificate",
          value: { node: name, component: spec["certificate-expired"]!.process },
        },
      };
    case "stale-reads":
      return encodeFault({ action: "stale-reads", targets: [name] });
    case "network-down":
      return networkFault(
        { "network-partition": { direction: "both" } },
        "network-partition",
        name,
        all,
      );
    default:
      return networkFault(spec, action, name, all);
  }
}
