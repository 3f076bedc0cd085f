// A fake cluster for dashboard tests and development. It writes, deploys, fails over and recovers
// like a real one, but runs no processes. Deterministic for a given seed.

import { encodeFault, labelFault } from "@flotilla/faults";
import type {
  ActionRequest,
  FaultRequest,
  Frame,
  Key,
  NodeEntry,
  Table,
  Trace,
} from "@flotilla/recording";
import { fakeElection } from "./fake-election.ts";
import { FakePods } from "./fake-pods.ts";
import { FakeWorld } from "./fake-world.ts";

export interface FakeSize {
  controlPlanes: number;
  workers: number;
  podsPerWorker: number;
  /**
   * The number of hollow nodes. They are spread over five zones, and have `podsPerWorker` unlisted
   * pods each.
   */
  hollowNodes?: number;
}
const COMPONENTS = {
  "control-plane": [
    "etcd",
    "kube-apiserver",
    "kube-scheduler",
    "kube-controller-manager",
    "kubelet",
  ],
  worker: ["kubelet", "kube-proxy"],
};
const ELECTED = ["kube-scheduler", "kube-controller-manager"];
const ZONES = ["zone-a", "zone-b", "zone-c", "zone-d", "zone-e"];
const FIRST_LEADER = "cp2";

export class FakeCluster {
  private readonly world: FakeWorld;
  private readonly pods: FakePods;
  private pid = 4000;
  private faults = 0;

  constructor(now: number, size: FakeSize, seed = 1) {
    const world = new FakeWorld(now, seed);
    this.world = world;
    world.set("cluster/flotilla", {
      name: "flotilla",
      state: "running",
      server: "https://127.0.0.1:6443",
      failover: "fast",
      unknown: [],
      servicesPort: 7080,
    });

    const names = (prefix: string, count: number) =>
      Array.from({ length: count }, (_, at) => `${prefix}${at + 1}`);
    const controlPlanes = names("cp", size.controlPlanes);
    const workers = names("worker", size.workers);

    controlPlanes.forEach((name, at) => {
      this.addNode(name, "control-plane", `172.30.0.${11 + at}`);
      const log = {
        term: 3,
        last: 4210,
        committed: 4210,
        applied: 4210,
        revision: 3977,
        dbBytes: 2_400_000,
        hasTrace: true,
      };
      world.set(`member/${name}`, {
        role: name === FIRST_LEADER ? "leader" : "follower",
        id: `8e9e05c5216469${at}a`,
        ...log,
      });
      world.set(`traffic/${name}`, { reads: 4, writes: 1, errors: 0, watches: 61 });
    });

    workers.forEach(
      (name, at) => void this.addNode(name, "worker", `172.30.${at >> 7}.${21 + (at & 127)}`),
    );
    ELECTED.forEach(
      (component, at) =>
        void world.set(`leader/${component}`, { node: controlPlanes[at]!, transitions: 0 }),
    );
    this.pods = new FakePods(world, workers, size.podsPerWorker, () => this.etcdLeader());

    names("hollow-", size.hollowNodes ?? 0).forEach((name, at) => {
      world.set(`node/${name}`, {
        role: "worker",
        address: "",
        state: "running",
        ready: true,
        pool: "hollow",
        zone: ZONES[at % ZONES.length],
      });
      if (size.podsPerWorker > 0) world.set(`unlisted/${name}`, { ready: size.podsPerWorker });
    });
  }

  get table(): Table {
    return this.world.table;
  }
  get traces(): ReadonlyMap<string, Trace> {
    return this.pods.traces;
  }

  /** Advances time to `now` and returns the changes. */
  step(now: number): Frame {
    this.world.passUntil(now);
    this.write();
    return this.world.frame();
  }

  /** Marks the cluster as being in a drill. Unlike flotillad, it still sends its events. */
  lock(isLocked: boolean): void {
    this.world.change("cluster/flotilla", { isLocked: isLocked || undefined });
  }

  /** Performs an action. Returns whether the target exists. */
  act({ action, target }: ActionRequest): boolean {
    const [component = "", node = ""] = target.endsWith("-leader")
      ? this.findLeader(target)
      : target.split("@");
    const key: Key = target.startsWith("pod/")
      ? (target as Key)
      : node
        ? `process/${node}/${component}`
        : `node/${component}`;
    if (!this.world.get(key)) return false;
    if (action !== "stop" && action !== "start") {
      this.world.emit({ type: "acted", action, targets: [key] });
    }
    if (key.startsWith("pod/")) {
      this.pods.restart(key as Key<"pod">);
    } else if (node) {
      this.actOnProcess(node, component, action);
    } else {
      this.actOnNode(component, action);
    }
    return true;
  }

  inject(request: FaultRequest & { oneWay?: boolean }): void {
    const { action, targets, durationMs, oneWay } = request;
    const [a = "", b = ""] = targets;
    const fault: Key<"fault"> = `fault/f${++this.faults}`;
    const label = labelFault(encodeFault(request));

    const [component, node] = a.split("@");
    const affected: Key[] = b
      ? [`node/${a}`, `node/${b}`]
      : [node ? `process/${node}/${component}` : `node/${a}`];
    const flows = b ? [{ from: a, to: b }, ...(oneWay ? [] : [{ from: b, to: a }])] : [];
    const kind = b ? "network" : "process";

    this.world.set(fault, {
      kind,
      targets: b ? [] : affected,
      flows,
      action,
      label,
      since: this.world.now,
      hits: 1,
    });
    this.world.emit({ type: "fault-started", fault, action, label, targets: affected });
    this.world.later(durationMs, () => this.heal(fault));
  }

  /** Powers off a zone's hollow nodes for good. Some replacements of their pods are starting. */
  loseZone(zone: string): void {
    const { world } = this;
    const hollow = world.all("node").filter(([, { pool }]) => pool !== undefined);
    const targets = hollow.filter(([, node]) => node.zone === zone).map(([key]) => key);
    for (const key of targets) world.change(key, { state: "dead", ready: false });
    for (const [key] of hollow) {
      if (world.below(40) === 0) {
        world.change<"unlisted">(`unlisted/${key.slice("node/".length)}`, { waiting: 1 });
      }
    }
    const fault: Key<"fault"> = `fault/f${++this.faults}`;
    world.set(fault, { kind: "power", targets, action: "zone-outage", since: world.now, hits: 1 });
    world.emit({ type: "fault-started", fault, action: "zone-outage", targets });
  }

  /** Removes one fault, or all. */
  heal(fault?: string): void {
    for (const [key] of this.world.all("fault")) {
      if (fault !== undefined && key !== fault) continue;
      this.world.set(key, null);
      this.world.emit({ type: "fault-ended", fault: key });
    }
  }

  private addNode(name: string, role: NodeEntry["role"], address: string): void {
    const { now } = this.world;
    const usage = {
      cpuMillicores: 80 + this.world.below(400),
      memoryBytes: 3e8 + this.world.below(4e8),
    };
    const allocatable = { cpuMillicores: 2000, memoryBytes: 4 * 2 ** 30 };
    this.world.set(`node/${name}`, {
      role,
      address,
      state: "running",
      ready: true,
      ...usage,
      allocatable,
    });
    for (const component of COMPONENTS[role]) {
      this.world.set(`process/${name}/${component}`, {
        state: "running",
        pid: this.pid++,
        startedAt: now - 600_000,
        restarts: 0,
      });
    }
  }
  private etcdLeader(): string | undefined {
    return this.world
      .all("member")
      .find(([, { role }]) => role === "leader")?.[0]
      .slice("member/".length);
  }
  private findLeader(target: string): string[] {
    if (target === "etcd-leader") return ["etcd", this.etcdLeader() ?? ""];
    const component = `kube-${target.replace(/-leader$/, "")}`;
    return [component, this.world.get<"leader">(`leader/${component}`)?.node ?? ""];
  }

  /** Appends a few Raft entries. Followers lag slightly behind the leader. */
  private write(): void {
    const world = this.world;
    const leader = this.etcdLeader();
    const before = leader === undefined ? undefined : world.get<"member">(`member/${leader}`)!.last;
    const appended = world.below(3);

    for (const [key, member] of world.all("member")) {
      if (before === undefined || member.role === "unreachable") continue;
      const last =
        key === `member/${leader}`
          ? before + appended
          : Math.max(member.last, before + world.below(appended + 1));
      if (last > member.last || member.committed < before) {
        world.change(key, { last, committed: before, applied: before, revision: before - 233 });
      }
    }

    for (const [key, { watches }] of world.all("traffic")) {
      if (world.below(5) > 0) continue;
      const runs =
        world.get<"process">(`process/${key.slice("traffic/".length)}/kube-apiserver`)!.state ===
        "running";
      const traffic = {
        reads: 3 + world.below(9),
        writes: leader ? world.below(4) : 0,
        errors: leader ? 0 : 3,
        watches: watches || 58,
      };
      world.set(key, runs ? traffic : { reads: 0, writes: 0, errors: 0, watches: 0 });
    }
  }

  private actOnProcess(node: string, component: string, action: ActionRequest["action"]): void {
    const key: Key<"process"> = `process/${node}/${component}`;
    if (action === "resume") {
      this.world.change(key, { state: "running" });
      if (component === "etcd") this.world.change(`member/${node}`, { role: "follower" });
      return;
    }
    if (action === "pause") {
      this.world.change(key, { state: "paused" });
    } else {
      this.exit(key);
      this.world.later(900 + this.world.below(400), () => this.start(key));
    }
    if (component === "etcd") {
      this.loseMember(node);
    } else {
      this.failOver(component, node);
    }
  }
  private exit(process: Key<"process">): void {
    const { pid } = this.world.get(process)!;
    this.world.change(process, { state: "exited", pid: 0 });
    this.world.emit({ type: "process-exited", process, pid });
  }
  private start(process: Key<"process">): void {
    const [, node = "", component] = process.split("/");
    const { state, restarts } = this.world.get(process)!;
    if (state !== "exited" || this.world.get<"node">(`node/${node}`)!.state !== "running") return;
    const pid = this.pid++;
    this.world.change(process, {
      state: "running",
      pid,
      startedAt: this.world.now,
      restarts: restarts + 1,
    });
    this.world.emit({ type: "process-started", process, pid });
    if (component === "etcd") {
      this.world.later(120, () => this.world.change(`member/${node}`, { role: "follower" }));
    }
  }

  /**
   * Makes an etcd member unreachable. If it was the leader, writes fail until the others have
   * elected one.
   */
  private loseMember(node: string): void {
    const world = this.world;
    const wasLeader = this.etcdLeader() === node;
    world.change(`member/${node}`, { role: "unreachable" });
    if (!wasLeader) return;

    world.emit({ type: "probe", probe: "writes", ok: false });
    const at = world.now;

    world.later(110, () => {
      const [member, { term }] = world
        .all("member")
        .findLast(([, { role }]) => role === "follower") ?? [undefined, { term: 0 }];
      if (!member) return;
      world.change(member, { role: "candidate", term: term + 1 });
      world.emit({ type: "role-changed", member, role: "candidate", term: term + 1 });

      world.later(73, () => {
        for (const [key] of world.all("member")) world.change(key, { term: term + 1 });
        world.change(member, { role: "leader" });
        world.emit({ type: "role-changed", member, role: "leader", term: term + 1 });

        const [winner = "", voter] = [
          member,
          ...world
            .all("member")
            .filter(([, { role }]) => role === "follower")
            .map(([key]) => key),
        ].map((key) => key.slice("member/".length));
        const failover = {
          at,
          timeoutMs: 110,
          electedMs: 183,
          old: node,
          winner,
          term,
          last: world.get(member)?.last ?? 0,
        };
        if (voter) for (const event of fakeElection({ ...failover, voter })) world.emit(event);
        world.later(57, () => world.emit({ type: "probe", probe: "writes", ok: true }));
      });
    });
  }
  /** Simulates another scheduler or controller manager taking over when the lease expires. */
  private failOver(component: string, from: string): void {
    const entry = this.world.get<"leader">(`leader/${component}`);
    const next = this.world
      .all("traffic")
      .find(([key]) => key !== `traffic/${from}`)?.[0]
      .slice("traffic/".length);
    if (entry?.node !== from || !next) return;
    this.world.later(1700, () => {
      this.world.set(`leader/${component}`, { node: next, transitions: entry.transitions + 1 });
      this.world.emit({ type: "leader-changed", component, node: next });
    });
  }

  private actOnNode(name: string, action: ActionRequest["action"]): void {
    const node: Key<"node"> = `node/${name}`;
    const processes = this.world
      .all("process")
      .map(([key]) => key)
      .filter((key) => key.startsWith(`process/${name}/`));
    const state = (
      {
        start: "running",
        resume: "running",
        pause: "paused",
        stop: "stopped",
        kill: "dead",
        restart: "dead",
      } as const
    )[action];

    this.world.change(node, { state });
    this.world.emit({ type: "node-changed", node, state });
    if (state === "running") {
      this.world.change(node, { ready: true });
      for (const key of processes) this.start(key);
      return;
    }

    for (const key of processes) if (state !== "paused") this.exit(key);
    this.loseMember(name);
    for (const component of ELECTED) this.failOver(component, name);

    if (action === "restart") this.world.later(1500, () => this.actOnNode(name, "start"));
    this.world.later(3000, () => {
      if (this.world.get(node)!.state === "running") return;
      this.world.change(node, { ready: false });
      this.pods.replaceOn(name);
    });
  }
}
