import { type Random, randomInt } from "@flotilla/base";
import { until } from "@flotilla/testing";
import { HEALTHY, type LinkFault } from "../faults/state.ts";
import { EtcdClient } from "../testing/client.ts";
import { FaultsClient, link } from "../testing/faults-client.ts";
import type { EtcdCluster, Member } from "../testing/processes.ts";
import type { Recorder } from "./recorder.ts";
import { within } from "./workload.ts";

const MAX_CALL_MS = 2000;
const MAX_LEADER_MS = 1500;

/** Injects one fault. The returned function reverts it. */
type Fault = (n: Nemesis) => Promise<() => Promise<void>>;

/**
 * The faults that the test injects into real members, by name. A fault affects only a minority of
 * the members at a time, unless its name says "all".
 */
const FAULTS: Record<string, Fault> = {
  "kill the leader": async (n) => n.kill([await n.leader()]),
  "kill a member": async (n) => n.kill([n.any()]),
  "kill all": async (n) => n.kill(n.members),
  "pause the leader": async (n) => n.pause(await n.leader()),
  "pause a member": async (n) => n.pause(n.any()),
  "partition the leader": async (n) => n.network([await n.leader()], [link({ cut: true })]),
  "partition a minority": async (n) => n.network(n.minority(), [link({ cut: true })]),
  "drop the leader's outgoing messages": async (n) =>
    n.network([await n.leader()], [link({ cut: true, direction: "out" })]),
  "drop the leader's incoming messages": async (n) =>
    n.network([await n.leader()], [link({ cut: true, direction: "in" })]),
  "partition the leader from one follower": async (n) => {
    const leader = await n.leader();
    const other = n.members.find((m) => m !== leader)!;
    return n.network([leader], [link({ cut: true, peer: other.name })]);
  },
  "all drop, delay, duplicate messages": async (n) =>
    n.network(n.members, [
      link({ dropPermille: 80, duplicatePermille: 100, delayPermille: 250, delayMs: 80 }),
    ]),
  "slow disk of the leader": async (n) =>
    n.disk([await n.leader()], { syncDelayMs: 300 + randomInt(n.random, 2000) }),
  "slow disks of all": async (n) =>
    n.disk(n.members, { syncDelayMs: 50 + randomInt(n.random, 150) }),
  "an fsync fails": async (n) => n.fatal(n.any(), { syncFailurePermille: 1000 }),
  "the leader's disk fills up": async (n) =>
    n.fatal(await n.leader(), { full: true, fullAfterBytes: randomInt(n.random, 5000) }),
  "clock skew on all": async (n) => n.clocks(),
  "a graceful stop of the leader": async (n) => n.kill([await n.leader()], "SIGTERM"),
};

export const FAULT_NAMES = Object.keys(FAULTS);

/**
 * Injects one fault at a time into a cluster, and reverts it. Only this class may start and stop
 * the processes while it runs.
 */
export class Nemesis {
  readonly random: Random;
  /** Members that exited although no injected fault explains it. */
  readonly unexpected: string[] = [];
  private readonly mayExit = new Set<Member>();
  private readonly cluster: EtcdCluster;
  private readonly recorder: Recorder;
  private readonly clients: Map<Member, { store: EtcdClient; faults: FaultsClient }>;

  constructor(cluster: EtcdCluster, random: Random, recorder: Recorder) {
    this.cluster = cluster;
    this.random = random;
    this.recorder = recorder;
    this.clients = new Map(
      cluster.members.map((m) => [
        m,
        { store: new EtcdClient(m.clientUrl), faults: new FaultsClient(m.peerUrl) },
      ]),
    );
  }

  get members(): readonly Member[] {
    return this.cluster.members;
  }

  close(): void {
    for (const { store, faults } of this.clients.values()) {
      store.close();
      faults.close();
    }
  }

  /**
   * Injects all these faults in rounds until the deadline. The seed determines their order in each
   * round.
   */
  async run(untilMs: number, names: readonly string[] = FAULT_NAMES): Promise<void> {
    for (;;) {
      for (const name of shuffled(names, this.random)) {
        if (this.recorder.nowMs() > untilMs) return;
        await pause(200 + randomInt(this.random, 500));
        await this.inject(name, 300 + randomInt(this.random, 1700));
      }
    }
  }

  async inject(name: string, lengthMs: number): Promise<void> {
    try {
      this.recorder.mark(`→ ${name}`);
      const revert = await FAULTS[name]!(this);
      await pause(lengthMs);
      await revert();
      this.recorder.mark(`← ${name}`);
    } catch (error) {
      // There is no leader at the moment or the member doesn't respond, so this fault is skipped.
      this.recorder.mark(`${name}: not done, ${(error as Error).message}`);
      await this.heal();
    }
  }

  /** Clears all faults and restarts all members that are down. */
  async heal(): Promise<void> {
    for (const m of this.members) m.process?.kill("SIGCONT");
    const revert = async (m: Member) => {
      if (hasExited(m)) this.restart(m);
      await this.of(m).faults.clear();
    };
    await Promise.all(this.members.map((m) => until(() => within(revert(m), MAX_CALL_MS))));
    this.mayExit.clear();
  }

  /** Restarts a member. Reports it if it had exited with an error that no fault explains. */
  private restart(m: Member): void {
    const code = m.process?.exitCode;
    if (code && !this.mayExit.has(m)) {
      this.unexpected.push(`${m.name} exited unexpectedly with code ${code}`);
    }
    this.cluster.run(m);
  }

  async leader(): Promise<Member> {
    const end = performance.now() + MAX_LEADER_MS;
    while (performance.now() < end) {
      for (const m of this.members) {
        if (await within(this.of(m).store.leads(), 200).catch(() => false)) return m;
      }
      await pause(50);
    }
    throw new Error("no leader");
  }

  any(): Member {
    return this.members[randomInt(this.random, this.members.length)]!;
  }

  minority(): Member[] {
    return shuffled(this.members, this.random).slice(0, (this.members.length - 1) >> 1);
  }

  async kill(
    members: readonly Member[],
    signal: NodeJS.Signals = "SIGKILL",
  ): Promise<() => Promise<void>> {
    this.recorder.mark(`${signal} ${names(members)}`);
    await Promise.all(members.map((m) => this.cluster.kill(m, signal)));
    return async () => {
      for (const m of members) this.restart(m);
    };
  }

  async pause(m: Member): Promise<() => Promise<void>> {
    this.recorder.mark(`SIGSTOP ${m.name}`);
    m.process!.kill("SIGSTOP");
    return async () => void m.process!.kill("SIGCONT");
  }

  async network(
    members: readonly Member[],
    links: readonly LinkFault[],
  ): Promise<() => Promise<void>> {
    this.recorder.mark(`network of ${names(members)}`);
    await this.each(members, (f) => f.set({ network: links }));
    return () => this.each(members, (f) => f.clear());
  }

  async disk(
    members: readonly Member[],
    disk: Partial<typeof HEALTHY.disk>,
  ): Promise<() => Promise<void>> {
    this.recorder.mark(`disk of ${names(members)}: ${JSON.stringify(disk)}`);
    await this.each(members, (f) => f.set({ disk: { ...HEALTHY.disk, ...disk } }));
    return () => this.each(members, (f) => f.clear());
  }

  /**
   * Injects a disk fault that must make the member exit with code 1. Reverting it restarts the
   * member.
   */
  async fatal(m: Member, disk: Partial<typeof HEALTHY.disk>): Promise<() => Promise<void>> {
    this.mayExit.add(m);
    const exited = new Promise<number | null>((resolve) => m.process!.once("exit", resolve));
    await this.disk([m], disk);
    return async () => {
      // The disk only fails when something is written, so this writes even if the clients have
      // finished.
      const writeUnrecorded = setInterval(() => void this.writeUnrecorded(), 200);
      const code = await within(exited, 45_000).catch(() => "none");
      clearInterval(writeUnrecorded);
      this.recorder.mark(`${m.name} exited with code ${code}`);
      if (code !== 1) throw new Error(`${m.name} kept running with a failed disk`);
      this.restart(m);
      this.mayExit.delete(m);
    };
  }

  async clocks(): Promise<() => Promise<void>> {
    const wrong = () => ({
      offsetMs: randomInt(this.random, 20_000) - 10_000,
      driftPpm: randomInt(this.random, 400_000) - 200_000,
    });
    await this.each(this.members, (f) => f.set({ clock: wrong() }));
    return () => this.each(this.members, (f) => f.clear());
  }

  /** Writes something that isn't part of the recorded history. */
  private async writeUnrecorded(): Promise<void> {
    await within(this.of(this.any()).store.put("poke", "x".repeat(1000)), MAX_CALL_MS).catch(
      () => {},
    );
  }

  private of(m: Member) {
    return this.clients.get(m)!;
  }

  private async each(
    members: readonly Member[],
    run: (f: FaultsClient) => Promise<void>,
  ): Promise<void> {
    await Promise.all(members.map((m) => until(() => within(run(this.of(m).faults), MAX_CALL_MS))));
  }
}

export const hasExited = ({ process }: Member) =>
  !process || process.exitCode !== null || process.signalCode !== null;

const names = (members: readonly Member[]) => members.map((m) => m.name).join(", ");

function shuffled<T>(list: readonly T[], random: Random): T[] {
  const out = [...list];
  for (let i = out.length - 1; i > 0; i--) {
    const j = randomInt(random, i + 1);
    [out[i], out[j]] = [out[j]!, out[i]!];
  }
  return out;
}

const pause = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));
