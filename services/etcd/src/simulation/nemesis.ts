import type { SimMember } from "../virtual/member.ts";
import { Administrator, type AdministratorDeps } from "./administrator.ts";
import type { SimWatcher } from "./client.ts";

export interface NemesisDeps extends AdministratorDeps {
  readonly watchers: readonly SimWatcher[];
  /** Whether all clocks run at the same rate. */
  readonly sameClocks: boolean;
  /** Whether some faults happen much more often than usual. */
  readonly storm: boolean;
}

const EVERY_MS = 50;
/**
 * The shortest and longest pause. After a longer pause the peers would close their connections,
 * which this simulation doesn't model for paused processes.
 */
const PAUSE_MS = [20, 4000] as const;
/** How long one event loop iteration takes in a busy process. */
const ITERATION_MS = [5, 100] as const;
/**
 * The probability per tick that all partitions heal, or that space is freed on a disk. Each run
 * picks one.
 */
const HEAL = [0.01, 0.03, 0.1] as const;
const MAX_FREE_BYTES = 30_000;
const MIN_CLOCK_RATE = 0.7;
/** The fastest that a member's clock runs, in seconds per second. */
export const MAX_CLOCK_RATE = 1.4;

/**
 * A storm disables some kinds of faults, and makes others this many times more likely (swarm
 * testing).
 */
const STORM = [0, 1, 6, 6] as const;

interface Fault {
  /** The probability per tick (EVERY_MS). */
  readonly probability: number;
  readonly inject: (target: SimMember, leader: SimMember | undefined) => void;
}

/** Injects random faults. */
export class Nemesis {
  private readonly deps: NemesisDeps;
  private readonly faults: readonly Fault[];
  private readonly heal: number;
  private stopped = false;
  private readonly administrator: Administrator;

  constructor(deps: NemesisDeps) {
    this.deps = deps;
    const { simulator, storm } = deps;
    this.administrator = new Administrator(deps);
    this.heal = simulator.pick(HEAL);
    this.faults = this.kinds().map((fault) => ({
      ...fault,
      probability: fault.probability * (storm ? simulator.pick(STORM) : 1),
    }));
  }

  private kinds(): Fault[] {
    const { simulator, network, members, watchers, sameClocks } = this.deps;
    const maybeLeader = (leader: SimMember | undefined) =>
      simulator.chance(0.5) ? leader : undefined;
    // Short pauses are as likely as long ones.
    const pauseMs = () => PAUSE_MS[0] * (PAUSE_MS[1] / PAUSE_MS[0]) ** simulator.random.next();

    return [
      { probability: 0.012, inject: (target) => target.stop("killed") },
      {
        probability: 0.008,
        inject: (target) => target.stop("power failure", { losesPower: true }),
      },
      {
        probability: 0.006,
        inject: (_, leader) =>
          leader?.stop("killed as leader", { losesPower: simulator.chance(0.5) }),
      },
      {
        probability: 0.003,
        inject() {
          for (const m of members) m.stop("power failure of all", { losesPower: true });
        },
      },
      {
        probability: 0.012,
        inject: (target, leader) => this.partition(maybeLeader(leader) ?? target),
      },
      {
        probability: 0.01,
        inject: (target) => network.reset(target.url, simulator.pick(members).url),
      },
      {
        probability: 0.008,
        inject: (target, leader) => (maybeLeader(leader) ?? target).pause(pauseMs()),
      },
      {
        probability: 0.008,
        inject: (target, leader) =>
          (maybeLeader(leader) ?? target).beBusy(simulator.between(...ITERATION_MS), pauseMs()),
      },
      { probability: 0.02, inject: () => this.changeNetworkFaults() },
      {
        probability: 0.01,
        inject(target) {
          target.disk.slowness = simulator.pick([1, 1, 20, 200]);
        },
      },
      {
        probability: 0.002,
        inject(target) {
          target.disk.broken = true;
        },
      },
      {
        probability: 0.004,
        inject(target) {
          target.disk.freeBytes = Math.floor(simulator.between(0, MAX_FREE_BYTES));
          simulator.note(target.name, `has ${target.disk.freeBytes} bytes free on its disk`);
        },
      },
      {
        probability: 0.01,
        inject(target) {
          const rate = sameClocks ? 1 : simulator.between(MIN_CLOCK_RATE, MAX_CLOCK_RATE);
          target.clock?.drift({ rate, offsetMs: simulator.between(-60_000, 60_000) });
        },
      },
      { probability: 0.01, inject: (target) => void this.administrator.compact(target) },
      { probability: 0.01, inject: (target) => void this.administrator.moveLeader(target) },
      { probability: 0.01, inject: () => simulator.pick(watchers).move() },
      { probability: 0.02, inject: (target) => void this.administrator.changeMembers(target) },
      { probability: 0.01, inject: (target) => void this.administrator.loseDisk(target) },
    ];
  }

  begin(): void {
    this.tick();
    this.supervise();
  }

  /** Stops injecting faults and clears the active ones. Members that are down restart. */
  end(): void {
    this.stopped = true;
    this.administrator.stop();
    const { members, network } = this.deps;
    network.heal();
    for (const m of members) {
      m.disk.slowness = 1;
      m.disk.broken = false;
      m.disk.freeBytes = Infinity;
      m.clock?.drift({ rate: 1, offsetMs: 0 });
    }
  }

  private tick(): void {
    const { simulator, network } = this.deps;
    if (this.stopped) return;
    simulator.after(EVERY_MS, () => this.tick());
    const target = simulator.pick(this.deps.members.filter((m) => m.kind !== "removed"));
    const leader = this.deps.members.find((m) => m.node?.role === "leader");
    for (const { probability, inject } of this.faults) {
      if (simulator.chance(probability)) inject(target, leader);
    }
    if (simulator.chance(this.heal)) network.heal();
    if (simulator.chance(this.heal)) target.disk.freeBytes = Infinity;
  }

  /** Restarts processes after they exit, like a supervisor, until the end of the run. */
  private supervise(): void {
    const { simulator, members } = this.deps;
    simulator.after(EVERY_MS, () => this.supervise());
    for (const m of members) {
      const probability = (this.stopped ? 1 : 0.06) / 2 ** Math.min(m.failedStarts, 5);
      if (m.kind === "down" && simulator.chance(probability)) m.start();
    }
  }

  private partition(one: SimMember): void {
    const { simulator, network } = this.deps;
    const others = this.deps.members.filter((m) => m !== one);
    const kind = simulator.pick(["both ways", "to it", "from it", "some"] as const);
    simulator.note(one.name, `is partitioned: ${kind}`);
    for (const other of others) {
      if (kind !== "from it" && (kind !== "some" || simulator.chance(0.5))) {
        network.cut(other.url, one.url);
      }
      if (kind !== "to it" && (kind !== "some" || simulator.chance(0.5))) {
        network.cut(one.url, other.url);
      }
    }
  }

  private changeNetworkFaults(): void {
    const { simulator, network } = this.deps;
    network.faults = simulator.pick([
      { loss: 0, duplication: 0, delayMs: [0.1, 0.5] },
      { loss: 0.02, duplication: 0.05, delayMs: [0.1, 20] },
      { loss: 0.2, duplication: 0.1, delayMs: [1, 50] },
      { loss: 0, duplication: 0, delayMs: [20, 200] },
    ]);
  }
}
