import { type HollowNodeSpec, listHollowNodes } from "@flotilla/api/hollow.ts";
import { type Clock, type Logger, Mutex, type Timer } from "@flotilla/base";
import { type ClusterSpec, getHollowCount, nodeLeaseDurationSeconds } from "@flotilla/cluster-spec";
import { type ClusterState, type DownCause, findDownByUser, recordDown } from "../config/index.ts";
import { HOLLOW_COMPONENT, type HollowProcess } from "./hollow-process.ts";

/** How soon a process that was restarted after a crash gets its nodes back. */
const RESTART_CHECK_MS = 1000;

export type HollowPower = "running" | "paused" | "dead";

export interface HollowNodeStatus {
  name: string;
  pool: string;
  zone: string;
  state: HollowPower;
}

export interface HollowNodesDeps {
  clock: Clock;
  log: Logger;
  process: HollowProcess;
  /** Writes the cluster's state to its file. */
  save(): void;
}

/**
 * The hollow nodes of a cluster. Their desired state is part of the cluster's, and is sent to their
 * process as a whole. Invariants:
 * 1. A change is saved before it is sent, so either process can crash at any time.
 * 2. One request is in flight at a time, and the next one covers all changes until then. A thousand
 *    faults thus need only a few.
 */
export class HollowNodes {
  private readonly deps: HollowNodesDeps;
  private readonly state: ClusterState;
  /**
   * The nodes that each network fault disconnects, by its ID. They aren't saved, because a new
   * flotillad heals all faults.
   */
  private readonly partitions = new Map<string, readonly string[]>();
  private readonly requests = new Mutex();
  private nextRequest: Promise<void> | undefined;
  /** The timer that detects restarts of the process. Set while the process should run. */
  private restartCheck: Timer | undefined;
  /** The process that has the latest state. */
  private syncedPid: number | undefined;
  private readonly listNodeNames = cached(
    (spec: ClusterSpec) =>
      new Map(spec.hollowPools?.flatMap(listHollowNodes).map((node) => [node.name, node])),
  );
  private readonly getNameSet = cached((names: readonly string[]) => new Set(names));

  constructor(state: ClusterState, deps: HollowNodesDeps) {
    this.state = state;
    this.deps = deps;
  }

  has(name: string): boolean {
    return this.nodes.has(name);
  }

  list(): HollowNodeStatus[] {
    return [...this.nodes.values()].map(({ name, pool, zone }) => ({
      name,
      pool: pool.name,
      zone,
      state: this.getState(name),
    }));
  }

  getState(name: string): HollowPower {
    const { desired, down, pausedHollow } = this.state;
    if (desired === "stopped" || this.getNameSet(down).has(name)) return "dead";
    return pausedHollow && this.getNameSet(pausedHollow).has(name) ? "paused" : "running";
  }

  /** Returns the warnings for `flotilla status`, which lists only the components of real nodes. */
  warnings(): string[] {
    const { restarts } = this.deps.process;
    if (restarts === 0 || this.nodes.size === 0) return [];
    const times = restarts === 1 ? "once" : `${restarts} times`;
    return [
      `the process of the hollow nodes has crashed ${times}, which rebooted all of them; see: flotilla logs ${HOLLOW_COMPONENT}`,
    ];
  }

  /** Runs the nodes of the current spec. It doesn't wait until they are Ready. Idempotent. */
  async start(): Promise<void> {
    const { clock, log, process } = this.deps;
    if (getHollowCount(this.state.spec) === 0) return this.stop();
    await process.start(this.state.spec);
    this.restartCheck ??= clock.setInterval(() => {
      if (process.pid === this.syncedPid || this.requests.pending > 0) return;
      this.sync().catch((error) => log.warn("could not update the hollow nodes", { error }));
    }, RESTART_CHECK_MS);
    await this.sync();
  }

  /** Ends the process. Like real nodes, paused ones run again after the next start. */
  async stop(): Promise<void> {
    this.release();
    await this.deps.process.stop();
    if (!this.state.pausedHollow) return;
    this.state.pausedHollow = undefined;
    this.deps.save();
  }

  /** Leaves the process running, for the next flotillad. */
  release(): void {
    this.restartCheck?.cancel();
    this.restartCheck = undefined;
  }

  /** Resolves to the number of nodes that should become Ready, but haven't yet. */
  async starting(): Promise<number> {
    if (this.deps.process.pid !== this.syncedPid) await this.sync();
    return this.deps.process.starting();
  }

  /**
   * Powers nodes on or off, or pauses them, all at the same instant.
   * @throws Error if their process doesn't respond
   */
  setPower(names: readonly string[], power: HollowPower, cause?: DownCause): Promise<void> {
    recordDown(this.state, names, power === "dead", cause);
    const changed = new Set(names);
    const otherPaused = (this.state.pausedHollow ?? []).filter((name) => !changed.has(name));
    this.state.pausedHollow = power === "paused" ? [...otherPaused, ...changed] : otherPaused;
    return this.sync();
  }

  /** Runs nodes again after a fault, except those that the user has powered off. */
  restorePower(names: readonly string[]): Promise<void> {
    const keptDown = findDownByUser(this.state);
    return this.setPower(
      names.filter((name) => !keptDown.has(name)),
      "running",
    );
  }

  /** Disconnects nodes from the API servers until it is called for the same fault without nodes. */
  partition(fault: string, names: readonly string[]): Promise<void> {
    if (names.length > 0) {
      this.partitions.set(fault, names);
    } else {
      this.partitions.delete(fault);
    }
    return this.sync();
  }

  /**
   * Updates the state for a new spec: removed nodes lose their faults, and their objects have to be
   * deleted.
   */
  specChanged(before: ClusterSpec): void {
    const { state } = this;
    const old = this.listNodeNames(before);
    const isRemoved = (name: string) => old.has(name) && !this.has(name);
    const leaving = [...(state.leavingHollow ?? []), ...old.keys()].filter(
      (name) => !this.has(name),
    );
    state.leavingHollow = leaving.length > 0 ? leaving : undefined;
    state.down = state.down.filter((name) => !isRemoved(name));
    state.pausedHollow = state.pausedHollow?.filter((name) => !isRemoved(name));
  }

  private get nodes(): ReadonlyMap<string, HollowNodeSpec> {
    return this.listNodeNames(this.state.spec);
  }

  private sync(): Promise<void> {
    this.nextRequest ??= this.requests.runExclusive(async () => {
      const { process, save } = this.deps;
      this.nextRequest = undefined;
      this.syncedPid = undefined;
      save();
      if (!this.restartCheck) return;
      const { spec, down, pausedHollow: paused = [] } = this.state;
      const pools = (spec.hollowPools ?? []).map(({ startLatencyMs, ...pool }) => ({
        ...pool,
        startLatencyMs: Math.round(startLatencyMs),
      }));
      const { pid } = process;
      const partitioned = [...this.partitions.values()].flat();
      await process.apply({
        pools,
        down,
        paused,
        partitioned,
        leaseDurationSeconds: nodeLeaseDurationSeconds(spec),
      });
      this.syncedPid = pid;
    });
    return this.nextRequest;
  }
}

/** Caches what is derived from a part of the state. Those parts are replaced when they change. */
function cached<K extends object, V>(derive: (key: K) => V): (key: K) => V {
  const values = new WeakMap<K, V>();
  return (key) => {
    if (!values.has(key)) values.set(key, derive(key));
    return values.get(key)!;
  };
}

/** Returns the error message for something that only real nodes have. */
export const notOnHollowNode = (name: string): string =>
  `${name} is a hollow node, which has no processes, files or packets of its own. The whole node can be killed, paused or partitioned`;

/** Lists up to five nodes, and counts the others. */
export function describeNodes(names: readonly string[]): string {
  return names.length <= 5
    ? names.join(", ")
    : `${names.slice(0, 3).join(", ")} and ${names.length - 3} more nodes`;
}
