import { rmSync, statSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { type Clock, waitFor } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { fuseProblem } from "@flotilla/linux/fuse/session.ts";
import { replaceFile } from "@flotilla/process";
import type { IoRule, VolumeFault } from "@flotilla/rpc/control";
import { RuntimeServiceService as Cri } from "@flotilla/rpc/cri";
import type { Node } from "../node/node.ts";
import { type ContainerVolume, findVolume, viewOnNode } from "../node/pod-volumes.ts";
import { FaultFsRule } from "./faultfs-client.ts";
import { RestartFault } from "./restart-fault.ts";

/** If the agent crashes, the kubelet stops preparing the volume after this time. */
const LEASE_MS = 30_000;
const RENEW_MS = 5000;
/**
 * The timing of a container's restart. It must fit into one call to the agent, which times out
 * after 30 seconds.
 */
const RESTART = { gracePeriodMaxSeconds: 10, timeoutMs: 25_000, pollMs: 200 };

/**
 * Has the kubelet mount a volume through faultfs, and injects a rule there if the fault has one.
 * Owns the file with that request, which services/kubelet/src/volumes/faultfs.ts describes. A
 * running container that has the plain volume is restarted, but only once.
 */
export class FaultFsFault implements InjectedFault {
  sinceMs: number | undefined;
  private readonly node: Node;
  private readonly clock: Clock;
  private readonly fault: VolumeFault;
  private readonly rule: IoRule | undefined;
  private readonly requestFile: string;
  private readonly noBackoff: RestartFault;
  /** The injected rules, by container name. */
  private readonly injected = new Map<string, FaultFsRule>();
  private readonly restarted = new Set<string>();
  /** The hits in faultfs processes that have exited. */
  private hitsBefore = 0;
  private renewedMs = Number.NEGATIVE_INFINITY;

  /** @throws UsageError if this node can't run faultfs */
  constructor(node: Node, clock: Clock, id: string, fault: VolumeFault) {
    const { name, docker, disk } = node.config;
    const dockerProblem =
      "without node disks, the Docker daemon may not see its mounts; create the cluster with --runtime process";
    const problem = fuseProblem() ?? (docker && !disk ? dockerProblem : undefined);
    if (problem) throw new UsageError(`${name} can't inject disk faults: ${problem}`);
    this.node = node;
    this.clock = clock;
    this.fault = fault;
    this.rule = fault.kind?.$case === "io" ? fault.kind.value : undefined;
    this.requestFile = join(node.paths.kubelet, `faultfs.${id}`);
    this.noBackoff = new RestartFault(name, node.paths.kubelet, clock);
  }

  async apply(): Promise<void> {
    const { fault } = this;
    if (this.sinceMs === undefined) {
      await Promise.all(fault.containers.map((name) => this.check(name)));
    }
    this.renewRequest();
    await Promise.all(fault.containers.map((name) => this.applyTo(name)));
    this.sinceMs ??= this.clock.now();
  }

  /**
   * Reports the operations that the rule has changed. If the fault has no rule, it reports the
   * restarted containers instead.
   */
  async effect(): Promise<Effect> {
    const { rule, restarted } = this;
    const restart =
      restarted.size > 0
        ? `restarted container ${[...restarted].join(", ")} to prepare the volume`
        : undefined;
    if (!rule) {
      return { hits: restarted.size, text: restart ?? "the volume is prepared for disk faults" };
    }
    const hits = [...this.injected.values()].reduce(
      (sum, each) => sum + each.hits,
      this.hitsBefore,
    );
    return { hits, text: [restart, describeHits(rule, hits)].filter(Boolean).join(", then ") };
  }

  /**
   * Removes the rules and the request to the kubelet. The volume stays mounted through faultfs
   * until its container restarts.
   */
  async heal(): Promise<void> {
    await Promise.all([...this.injected.values()].map((rule) => rule.heal()));
    rmSync(this.requestFile, { force: true });
  }

  /**
   * Checks that a container's volume can be mounted through faultfs. A request that the kubelet
   * can't fulfill would keep the container from starting.
   * @throws UsageError
   */
  private async check(name: string): Promise<void> {
    const { node, fault } = this;
    const volume = await findVolume(node, fault, name);
    if (!volume && this.rule) {
      throw new UsageError(`container ${name} has not started on ${node.config.name}`);
    }
    if (volume?.isRunning && !statSync(viewOnNode(node, volume.directory)).isDirectory()) {
      throw new UsageError(`${fault.volumePath} is not a directory`);
    }
  }

  private renewRequest(): void {
    const { clock, fault } = this;
    if (clock.monotonic() - this.renewedMs < RENEW_MS) return;
    const mounts = fault.containers.map(
      (name) => `${fault.namespace}/${fault.pod}/${name}:${fault.volumePath}`,
    );
    replaceFile(this.requestFile, [clock.now() + LEASE_MS, ...mounts].join("\n"));
    this.renewedMs = clock.monotonic();
  }

  private async applyTo(name: string): Promise<void> {
    const before = this.injected.get(name);
    if (before?.isActive) return;
    let volume = await findVolume(this.node, this.fault, name);
    // A container that isn't running gets faultfs when it starts. Only the injection of a rule has
    // to wait for that.
    const mustWait = this.rule !== undefined && this.sinceMs === undefined;
    if (volume && !volume.faultfs && (volume.isRunning || mustWait)) {
      volume = await this.restart(name, volume);
    }
    if (!this.rule || !volume?.faultfs || !(volume.isRunning || mustWait)) return;
    this.injected.set(name, await FaultFsRule.inject(volume.faultfs, this.rule, this.clock));
    this.hitsBefore += before?.hits ?? 0;
  }

  /**
   * Restarts a container, and returns the volume in its new instance.
   * @throws UsageError if the volume isn't mounted through faultfs in time
   */
  private async restart(
    name: string,
    { containerId, gracePeriodSeconds = RESTART.gracePeriodMaxSeconds }: ContainerVolume,
  ): Promise<ContainerVolume> {
    const { node, clock } = this;

    const notPrepared = (why: string) =>
      new UsageError(
        `container ${name} was stopped to prepare its volume for disk faults, but ${why}`,
      );
    if (this.restarted.has(name)) throw notPrepared("it runs without faultfs again");
    this.restarted.add(name);

    const deadlineMs = clock.monotonic() + RESTART.timeoutMs;
    const timeout = Math.min(gracePeriodSeconds, RESTART.gracePeriodMaxSeconds);
    try {
      await this.noBackoff.apply();
      await node.runtime.call(
        Cri.stopContainer,
        { containerId, timeout },
        { timeoutMs: RESTART.timeoutMs },
      );

      const polling = { timeoutMs: deadlineMs - clock.monotonic(), intervalMs: RESTART.pollMs };
      const prepared = await waitFor(clock, polling, async () => {
        await this.noBackoff.apply();
        const volume = await findVolume(node, this.fault, name);
        if (volume?.faultfs) return volume;
        if (volume && volume.containerId !== containerId) {
          throw notPrepared("the kubelet has started it without faultfs");
        }
        return undefined;
      });
      if (prepared) return prepared;
      throw notPrepared(
        `it has not restarted within ${RESTART.timeoutMs / 1000} s; see the pod's events`,
      );
    } finally {
      await this.noBackoff.heal();
    }
  }
}

const errorName = (errno: number): string =>
  Object.entries(constants.errno).find(([, value]) => value === errno)?.[0] ?? `errno ${errno}`;

function describeHits({ action }: IoRule, hits: number): string {
  const operations = `${hits} operation${hits === 1 ? "" : "s"}`;
  switch (action?.$case) {
    case "delayMs":
      return `delayed ${operations} by ${action.value} ms`;
    case "errno":
      return `failed ${operations} with ${errorName(action.value)}`;
    case "full":
      return `failed ${operations} with ENOSPC`;
    case "attributes":
      return `changed the attributes in ${operations}`;
    default:
      return `corrupted the data of ${operations}`;
  }
}
