import { QUIET, type SimMember, type SimNetwork, type Simulator } from "@flotilla/etcd/virtual";
import type { SimulatedRuntime, Supervisor } from "@flotilla/playground/simulation";

/** What can be broken. */
export interface Targets {
  readonly simulator: Simulator;
  readonly network: SimNetwork;
  readonly members: readonly SimMember[];
  /** API servers, schedulers, controller managers and kubelets. */
  readonly supervisors: readonly Supervisor[];
  readonly runtimes: ReadonlyMap<string, SimulatedRuntime>;
}

interface Fault {
  readonly name: string;
  /** How often it is injected per minute on average. */
  readonly perMinute: number;
  readonly inject: (targets: Targets) => void;
}

/**
 * Longer than a leader's lease, so that a paused leader wakes up when another one has taken over.
 */
const PAUSE_MS = [100, 25_000] as const;
const PARTITION_MS = [500, 30_000] as const;
const SLOW_MS = [1000, 10_000] as const;

const FAULTS: readonly Fault[] = [
  {
    name: "a component is killed",
    perMinute: 4,
    inject: ({ simulator, supervisors }) => simulator.pick(supervisors).running?.kill("killed"),
  },
  {
    name: "a component is paused",
    perMinute: 3,
    inject({ simulator, supervisors }) {
      const { name, running } = simulator.pick(supervisors);
      if (running?.kind !== "running") return;
      const pauseMs = simulator.between(...PAUSE_MS);
      simulator.note(name, `is paused for ${Math.round(pauseMs)} ms`);
      running.pause();
      simulator.after(pauseMs, () => running.resume());
    },
  },
  {
    name: "a node loses power",
    perMinute: 1,
    inject({ simulator, supervisors, runtimes }) {
      const [name, runtime] = simulator.pick([...runtimes]);
      supervisors
        .find((supervisor) => supervisor.name === name)!
        .running?.kill("power failure", { silently: true });
      runtime.powerOff();
    },
  },
  {
    name: "a clock is wrong",
    perMinute: 1,
    inject({ simulator, supervisors }) {
      const { name, running } = simulator.pick(supervisors);
      if (!running) return;
      const fault = {
        rate: simulator.between(0.95, 1.05),
        offsetMs: Math.round(simulator.between(-20_000, 20_000)),
      };
      simulator.note(name, `has a clock that is ${fault.offsetMs} ms off`);
      running.clock.drift(fault);
    },
  },
  {
    name: "an etcd member is killed",
    perMinute: 2,
    inject: ({ simulator, members }) =>
      simulator.pick(members).stop("killed", { losesPower: simulator.chance(0.3) }),
  },
  {
    name: "the etcd leader is killed",
    perMinute: 1,
    inject: ({ members }) =>
      members.find(({ node }) => node?.role === "leader")?.stop("killed as leader"),
  },
  {
    name: "a disk is slow",
    perMinute: 1,
    inject({ simulator, members }) {
      const { disk, name } = simulator.pick(members);
      disk.slowness = simulator.pick([20, 200]);
      simulator.note(name, `has a disk that is ${disk.slowness} times slower`);
      simulator.after(simulator.between(...SLOW_MS), () => (disk.slowness = 1));
    },
  },
  {
    name: "a node is cut off",
    perMinute: 3,
    inject({ simulator, network, members, supervisors }) {
      const all = [...members, ...supervisors];
      const one = simulator.pick(all);
      const direction = simulator.pick(["both ways", "to it", "from it"] as const);
      const others = simulator.chance(0.5) ? all : all.filter(() => simulator.chance(0.5));
      simulator.note(
        one.name,
        `is cut off from ${others.length === all.length ? "all" : "some"}: ${direction}`,
      );
      for (const { url } of others) {
        if (direction !== "from it") network.cut(url, one.url);
        if (direction !== "to it") network.cut(one.url, url);
      }
      simulator.after(simulator.between(...PARTITION_MS), () => network.heal());
    },
  },
  {
    name: "the network is bad",
    perMinute: 1,
    inject({ simulator, network }) {
      network.faults = simulator.pick([
        { loss: 0.05, duplication: 0.05, delayMs: [0.1, 20] },
        { loss: 0.2, duplication: 0.1, delayMs: [1, 50] },
        { loss: 0, duplication: 0, delayMs: [20, 200] },
      ]);
      simulator.note("-", `the network delays by up to ${network.faults.delayMs[1]} ms`);
      simulator.after(simulator.between(...SLOW_MS), () => (network.faults = QUIET));
    },
  },
];

const TICK_MS = 250;
const MINUTE_MS = 60_000;
const RESTART_MS = [100, 5000] as const;

/**
 * Injects faults. Each run uses only some kinds of them, because many bugs need one kind that comes
 * again and again, and others would hide them.
 */
export class Nemesis {
  private readonly targets: Targets;
  private readonly faults: readonly Fault[];
  private stopped = false;

  constructor(targets: Targets) {
    const { simulator } = targets;
    this.targets = targets;
    this.faults = FAULTS.filter(() => simulator.chance(0.5));
  }

  begin(): void {
    const { simulator } = this.targets;
    for (const { name } of this.faults) simulator.note("-", `from now on: ${name}`);
    this.tick();
  }

  /** Stops injecting faults and repairs all present ones. */
  end(): void {
    const { simulator, network, members, supervisors } = this.targets;
    this.stopped = true;
    simulator.note("-", "no faults from here on");
    network.heal();
    network.faults = QUIET;
    for (const { disk } of members) disk.slowness = 1;
    for (const { running } of supervisors) {
      running?.resume();
      running?.clock.drift({ rate: 1, offsetMs: 0 });
    }
  }

  /** Restarts exited etcd members until the end of the run, as a supervisor would. */
  supervise(): void {
    const { simulator, members } = this.targets;
    const waiting = new Set<SimMember>();
    const check = () => {
      simulator.after(TICK_MS, check);
      for (const member of members) {
        if (member.kind !== "down" || waiting.has(member)) continue;
        waiting.add(member);
        simulator.after(simulator.between(...RESTART_MS), () => {
          waiting.delete(member);
          member.start();
        });
      }
    };
    check();
  }

  private tick(): void {
    const { simulator } = this.targets;
    if (this.stopped) return;
    simulator.after(TICK_MS, () => this.tick());
    for (const { perMinute, inject } of this.faults) {
      if (simulator.chance((perMinute * TICK_MS) / MINUTE_MS)) inject(this.targets);
    }
  }
}
