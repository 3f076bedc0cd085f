import { allOrFirstError } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { findFaultNode } from "@flotilla/faults";
import { type Fault, type NetworkFault, ProcessFault_State } from "@flotilla/rpc/control";
import { describeNodes, type HollowNodes, notOnHollowNode } from "../nodes/index.ts";

type Hollow = Pick<HollowNodes, "has" | "getState" | "setPower" | "restorePower" | "partition">;

/**
 * A fault's part on hollow nodes, and what remains for the real ones. At least one of them is set.
 */
export interface SplitFault {
  hollow?: InjectedFault | undefined;
  real?: Fault | undefined;
}

/**
 * Separates the part of a fault that concerns hollow nodes.
 * @param controlPlanes the names of the control plane nodes
 * @throws UsageError if hollow nodes can't have this fault
 */
export function splitFault(
  hollow: Hollow,
  controlPlanes: readonly string[],
  id: string,
  fault: Fault,
): SplitFault {
  const { kind } = fault;
  if (kind?.$case === "process" && hollow.has(kind.value.target)) {
    return {
      hollow: new HollowPowerFault(
        hollow,
        [kind.value.target],
        kind.value.state === ProcessFault_State.PAUSED ? "paused" : "dead",
      ),
    };
  }

  if (kind?.$case === "power" && kind.value.nodes.some((name) => hollow.has(name))) {
    const { true: names = [], false: nodes } = Object.groupBy(
      new Set(kind.value.nodes),
      (name) => `${hollow.has(name)}` as const,
    );
    return {
      hollow: new HollowPowerFault(hollow, names, "dead"),
      real: nodes && { kind: { $case: "power", value: { nodes } } },
    };
  }

  const unsupported = nodesNamedBy(fault).find((name) => hollow.has(name));
  if (unsupported) throw new UsageError(notOnHollowNode(unsupported));
  return kind?.$case === "network"
    ? splitNetworkFault(hollow, controlPlanes, id, kind.value)
    : { real: fault };
}

/** Returns the nodes whose pods or components a fault targets. */
function nodesNamedBy({ kind }: Fault): string[] {
  if (kind?.$case === "network") {
    return kind.value.podFlows.map(({ pod }) => pod?.node).filter((node) => node !== undefined);
  }
  return [findFaultNode({ kind }) ?? ""];
}

/**
 * Splits a network fault into its parts for hollow nodes and for real ones. A hollow node only
 * talks to the API servers, over connections that it shares. So it reaches either all of them or
 * none.
 */
function splitNetworkFault(
  hollow: Hollow,
  controlPlanes: readonly string[],
  id: string,
  fault: NetworkFault,
): SplitFault {
  const peers = new Map<string, Set<string>>();
  for (const { from, to, fromPorts, toPorts } of fault.flows) {
    for (const [name, peer] of [
      [from, to],
      [to, from],
    ] as const) {
      if (!hollow.has(name)) continue;
      if (fault.lossPermille < 1000 || fromPorts.length + toPorts.length > 0) {
        throw new UsageError(
          `${name} is a hollow node, which has no packets of its own. It can only be partitioned completely`,
        );
      }
      peers.set(name, (peers.get(name) ?? new Set()).add(peer));
    }
  }

  if (peers.size === 0) return { real: { kind: { $case: "network", value: fault } } };
  const flows = fault.flows.filter(({ from, to }) => !hollow.has(from) && !hollow.has(to));
  const real: Fault | undefined =
    flows.length + fault.podFlows.length > 0
      ? { kind: { $case: "network", value: { ...fault, flows } } }
      : undefined;

  const names: string[] = [];
  for (const [name, cut] of peers) {
    const reachable = cut.has("") ? [] : controlPlanes.filter((other) => !cut.has(other));
    if (reachable.length > 0 && reachable.length < controlPlanes.length) {
      throw partialCutError(name, controlPlanes);
    }
    if (reachable.length === 0) names.push(name);
  }
  if (names.length === 0 && !real) throw partialCutError([...peers.keys()][0]!, controlPlanes);
  return { hollow: names.length > 0 ? hollowPartition(hollow, id, names) : undefined, real };
}

const partialCutError = (name: string, controlPlanes: readonly string[]) =>
  new UsageError(
    `${name} is a hollow node, which can only be cut off from the whole control plane: ${controlPlanes.join(" ")}`,
  );

function hollowPartition(hollow: Hollow, id: string, names: readonly string[]): InjectedFault {
  let isApplied = false;
  return {
    async apply() {
      if (!isApplied) await hollow.partition(id, names);
      isApplied = true;
    },
    effect: async () => ({
      hits: isApplied ? names.length : 0,
      text: `disconnected ${describeNodes(names)} from the API servers`,
    }),
    heal: () => hollow.partition(id, []),
  };
}

/** Keeps hollow nodes paused or powered off. */
class HollowPowerFault implements InjectedFault {
  readonly exclusive: readonly string[];
  private readonly hollow: Hollow;
  private readonly names: readonly string[];
  private readonly power: "paused" | "dead";
  private readonly hit = new Set<string>();
  private pausedBefore: ReadonlySet<string> | undefined;

  constructor(hollow: Hollow, names: readonly string[], power: "paused" | "dead") {
    this.hollow = hollow;
    this.names = names;
    this.power = power;
    this.exclusive = names.map((name) => `the node ${name}`);
  }

  async apply(): Promise<void> {
    this.pausedBefore ??= new Set(this.inState("paused"));
    const running = this.inState("running");
    if (running.length > 0) await this.hollow.setPower(running, this.power, "fault");
    for (const name of running) this.hit.add(name);
  }

  async effect(): Promise<Effect> {
    if (this.hit.size === 0) {
      return { hits: 0, text: `${describeNodes(this.names)} was not running` };
    }
    return {
      hits: this.hit.size,
      text: `${this.power === "paused" ? "paused" : "powered off"} ${describeNodes([...this.hit])}`,
    };
  }

  heal(): Promise<void> {
    return this.hollow.restorePower(
      this.inState(this.power).filter(
        (name) => this.hit.has(name) || !this.pausedBefore?.has(name),
      ),
    );
  }

  /**
   * Returns the fault's nodes that still exist and are in this state. The pool may have shrunk
   * since the fault began.
   */
  private inState(state: string): string[] {
    return this.names.filter(
      (name) => this.hollow.has(name) && this.hollow.getState(name) === state,
    );
  }
}

/** Makes one fault of its parts on hollow and on real nodes. */
export const bothParts = (hollow: InjectedFault, real: InjectedFault): InjectedFault => ({
  get sinceMs() {
    return real.sinceMs;
  },
  exclusive: [...(hollow.exclusive ?? []), ...(real.exclusive ?? [])],
  apply: () => allOrFirstError([hollow.apply(), real.apply()]).then(() => {}),
  async effect() {
    const [a, b] = await Promise.all([real.effect(), hollow.effect()]);
    return { hits: a.hits + b.hits, text: `${a.text}; ${b.text}` };
  },
  heal: () => allOrFirstError([hollow.heal(), real.heal()]).then(() => {}),
});
