import type { Container, Pod } from "@flotilla/api";
import type { Simulator } from "@flotilla/etcd/virtual/simulator.ts";
import { containerHash } from "@flotilla/kubelet/cri/labels.ts";
import { emptyObservation, type ObservedContainer, type ObservedPod } from "@flotilla/kubelet/cri/observed.ts";
import type { Contents, End, Prepared, Running } from "../../containers/contents.ts";

/** Told about every container that starts or ends, on all machines. */
export interface Witness {
  started(node: string, pod: Pod): void;
  ended(node: string, pod: Pod): void;
}

const START_MS = [50, 1500] as const;
/** The addresses of pods end in 1 to this number. */
const ADDRESSES = 250;
const KILLED: End = { exitCode: 137, reason: "Error" };
const TERMINATED: End = { exitCode: 143, reason: "Error" };

interface Record {
  readonly pod: Pod;
  readonly observed: ObservedPod;
  isStopping: boolean;
}

/**
 * The container runtime of one machine. Its containers only exist in virtual time. They keep running while the kubelet restarts,
 * and end when the machine loses power.
 */
export class HollowRuntime {
  /** Called when a container has started or ended by itself. */
  changed: (uid: string) => void = () => {};
  private readonly simulator: Simulator;
  private readonly node: string;
  private readonly subnet: string;
  private readonly witness: Witness;
  private readonly contents: Contents;
  private readonly records = new Map<string, Record>();
  private readonly running = new Map<string, Running>();
  private serial = 0;

  constructor(simulator: Simulator, node: string, subnet: string, witness: Witness, contents: Contents) {
    this.simulator = simulator;
    this.node = node;
    this.subnet = subnet;
    this.witness = witness;
    this.contents = contents;
  }

  observe(uid: string): ObservedPod {
    return this.records.get(uid)?.observed ?? emptyObservation(uid);
  }

  get pods(): readonly Pod[] {
    return [...this.records.values()].map(({ pod }) => pod);
  }

  createSandbox(pod: Pod, attempt: number): string {
    const uid = pod.metadata.uid!;
    const id = `s${++this.serial}`;
    const observed = this.records.get(uid)?.observed ?? emptyObservation(uid, pod.metadata.name, pod.metadata.namespace);
    const record: Record = { pod, observed, isStopping: false };
    this.records.set(uid, record);
    const ips = [this.freeAddress()];
    record.observed.sandboxes.unshift({ id, attempt, ready: true, createdAt_ms: this.now_ms, ips });
    return id;
  }

  start(pod: Pod, sandboxId: string, container: Container, prepared?: Prepared): void {
    const { observed } = this.records.get(pod.metadata.uid!)!;
    const restartCount = observed.containers.filter(({ name }) => name === container.name).length;
    const id = `c${++this.serial}`;
    const made: ObservedContainer = {
      id,
      name: container.name,
      sandboxId,
      restartCount,
      state: "created",
      createdAt_ms: this.now_ms,
      startedAt_ms: 0,
      finishedAt_ms: 0,
      exitCode: 0,
      reason: "",
      message: "",
      image: container.image!,
      imageRef: container.image!,
      hash: containerHash(container),
      logPath: id,
      user: undefined,
      annotations: {},
    };
    observed.containers.unshift(made);
    this.simulator.after(this.simulator.between(...START_MS), () => {
      const sandbox = observed.sandboxes.find((each) => each.id === sandboxId);
      if (made.state !== "created" || !sandbox?.ready) return;
      made.state = "running";
      made.startedAt_ms = this.now_ms;
      this.witness.started(this.node, pod);
      const started = { id, pod, container, address: sandbox.ips[0]!, prepared };
      this.running.set(
        id,
        this.contents.run(started, (end) => this.exit(pod, made, end)),
      );
      this.changed(observed.uid);
    });
  }

  /** Ends a pod: its containers get the grace period, and then its sandbox ends. */
  stop(uid: string, grace_s: number): void {
    const record = this.records.get(uid);
    if (!record) return;
    const { pod, observed } = record;
    record.isStopping = true;
    for (const container of observed.containers) {
      if (container.state === "created") this.exit(pod, container, TERMINATED);
      this.stopContainer(uid, container.id, grace_s);
    }
    this.simulator.after(0, () => this.endSandboxes(record));
  }

  /** Ends one container, which may then start again. */
  stopContainer(uid: string, id: string, grace_s: number): void {
    const record = this.records.get(uid);
    const container = record?.observed.containers.find((each) => each.id === id);
    if (container?.state !== "running") return;
    this.running.get(id)?.stop(grace_s * 1000);
    this.simulator.after(grace_s * 1000, () => this.exit(record!.pod, container, KILLED));
  }

  /** Ends the containers of a pod at once. Returns their names. */
  kill(uid: string): string[] {
    const record = this.records.get(uid);
    const running = record?.observed.containers.filter(({ state }) => state === "running") ?? [];
    for (const container of running) this.exit(record!.pod, container, KILLED);
    return running.map(({ name }) => name);
  }

  remove(uid: string): void {
    if (this.records.delete(uid)) this.contents.removed?.(uid);
  }

  /** Everything ends at once. The runtime still knows afterwards what was there. */
  powerFails(): void {
    for (const record of this.records.values()) {
      for (const container of record.observed.containers) this.exit(record.pod, container, KILLED);
      this.endSandboxes(record);
    }
  }

  /** Returns an address that no running sandbox has. Addresses are used in turn, so one that was just released isn't reused at once. */
  private freeAddress(): string {
    const sandboxes = [...this.records.values()].flatMap(({ observed }) => observed.sandboxes);
    const used = new Set(sandboxes.flatMap(({ ready, ips }) => (ready ? ips : [])));
    for (let offset = 0; offset < ADDRESSES; offset++) {
      const address = `${this.subnet}.${1 + ((this.serial + offset) % ADDRESSES)}`;
      if (!used.has(address)) return address;
    }
    throw new Error(`no IP addresses available in ${this.subnet}.0/24`);
  }

  private get now_ms(): number {
    return this.simulator.epoch_ms + Math.floor(this.simulator.now_ms);
  }

  private exit(pod: Pod, container: ObservedContainer, { exitCode, reason }: End): void {
    if (container.state === "exited") return;
    if (container.state === "running") this.witness.ended(this.node, pod);
    Object.assign(container, { state: "exited", exitCode, finishedAt_ms: this.now_ms, reason });
    const running = this.running.get(container.id);
    this.running.delete(container.id);
    running?.kill();
    const uid = pod.metadata.uid!;
    const record = this.records.get(uid);
    if (record?.isStopping) this.endSandboxes(record);
    this.changed(uid);
  }

  /** Does nothing as long as a container runs. */
  private endSandboxes({ observed }: Record): void {
    if (observed.containers.some(({ state }) => state === "running")) return;
    for (const sandbox of observed.sandboxes) {
      if (sandbox.ready) for (const address of sandbox.ips) this.contents.freed?.(address);
      sandbox.ready = false;
    }
    this.changed(observed.uid);
  }
}
