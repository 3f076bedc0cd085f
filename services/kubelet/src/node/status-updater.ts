import {
  findCondition,
  isAlreadyExists,
  isConditionTrue,
  jsonEqual,
  type Node,
  Nodes,
} from "@flotilla/api";
import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { labelChanges, type NodeIdentity, newNode } from "./registration.ts";
import { type NodeReport, nodeStatus, PRESSURES, statusChanged, statusPatch } from "./status.ts";

const RETRY_MS = 200;
/** Registration backs off to this delay, as upstream, unless the whole cluster is starting. */
const MAX_REGISTRATION_BACKOFF_MS = 7_000;
/**
 * The number of failed updates after which a registered node waits for its next period, as
 * upstream.
 */
const MAX_ATTEMPTS = 5;
/** How often a status without changes is written (upstream's nodeStatusReportFrequency). */
const REPORT_PERIOD_MS = 300_000;

/**
 * How long a kubelet that has just started may take to reach its runtime and to set up the network.
 * A node that was ready stays so meanwhile. Otherwise each restart would briefly remove all its
 * pods from their Services.
 */
const STARTUP_GRACE_MS = 10_000;

export interface NodeStatusUpdaterDeps {
  clock: Clock;
  log: Logger;
  client: ApiClient;
  report(): Promise<NodeReport>;
  event(reason: string, message: string): void;
  warn(reason: string, message: string): void;
  /** Called with the node's object whenever this agent has read or written it. */
  onNode(node: Node): void;
}

/**
 * Registers this node as a Node object and keeps its status up to date. As upstream, it registers
 * only once, so a deleted Node stays away until the kubelet restarts.
 */
export class NodeStatusUpdater {
  private readonly deps: NodeStatusUpdaterDeps;
  private readonly identity: NodeIdentity;
  private readonly register: boolean;
  private wakeUp = new AbortController();
  private node: Node | undefined;
  private writtenMs = Number.NEGATIVE_INFINITY;
  private ready: boolean | undefined;
  private cordoned = false;
  private readonly startedMs: number;

  constructor(deps: NodeStatusUpdaterDeps, identity: NodeIdentity, register: boolean) {
    this.startedMs = deps.clock.monotonic();
    this.deps = deps;
    this.identity = identity;
    this.register = register;
  }

  /** Wakes the updater, so that a change in the node's status is written immediately. */
  changed(): void {
    this.wakeUp.abort();
  }

  /**
   * Adopts the Node object after another client has changed it. For example, the node may have been
   * marked unreachable while this kubelet couldn't reach the API server.
   */
  observed(node: Node): void {
    const cordoned = node.spec?.unschedulable === true;
    if (cordoned !== this.cordoned) {
      this.recordStatusEvent(cordoned ? "NodeNotSchedulable" : "NodeSchedulable");
    }
    this.cordoned = cordoned;
    if (!this.node) return;
    const sameCapacity = jsonEqual(this.node.status?.capacity, node.status?.capacity);
    this.node = node;
    // A client has added or removed a resource, so allocatable must be updated.
    if (!sameCapacity) this.changed();
  }

  async run(periodMs: number, signal: AbortSignal): Promise<void> {
    await this.registerEventually(signal);

    let failures = 0;
    while (!signal.aborted) {
      this.wakeUp = new AbortController();
      let delayMs = periodMs;
      try {
        await this.update();
        failures = 0;
      } catch (error) {
        if (++failures % MAX_ATTEMPTS !== 0) {
          delayMs = RETRY_MS;
        } else {
          this.deps.log.warn("Unable to update node status", { error: (error as Error).message });
        }
      }
      await sleep(this.deps.clock, delayMs, this.wakeUp.signal, signal);
    }
  }

  private async registerEventually(signal: AbortSignal): Promise<void> {
    const { client, clock, log } = this.deps;
    const backsOff = client.followsClientGo && !client.isClusterStarting;

    for (let delayMs = RETRY_MS; !signal.aborted;) {
      try {
        return await this.registerNode();
      } catch (error) {
        const level = client.isClusterStarting ? "debug" : "error";
        log[level]("Unable to register node with API server", { error: (error as Error).message });
      }
      await sleep(clock, delayMs, signal);
      if (backsOff) delayMs = Math.min(2 * delayMs, MAX_REGISTRATION_BACKOFF_MS);
    }
  }

  private async registerNode(): Promise<void> {
    const { client } = this.deps;
    const status = nodeStatus(undefined, await this.deps.report());
    if (this.register) {
      try {
        this.setNode(await client.create(Nodes, newNode(this.identity, status)));
        this.writtenMs = this.deps.clock.monotonic();
        this.recordPressureEvents(undefined, status);
        this.deps.log.info("node registered", { node: this.identity.name });
        return;
      } catch (error) {
        if (!isAlreadyExists(error)) throw error;
      }
    }
    const existing = await client.get(Nodes, this.identity.name);
    const labels = labelChanges(existing, this.identity);
    if (this.register && Object.keys(labels).length > 0) {
      this.setNode(
        await client.patch(Nodes, this.identity.name, {
          type: "merge",
          body: { metadata: { labels } },
        }),
      );
    } else {
      this.setNode(existing);
    }
  }

  private async update(): Promise<void> {
    const { client, clock } = this.deps;
    const report = await this.deps.report();

    const starting =
      this.ready === undefined && clock.monotonic() - this.startedMs < STARTUP_GRACE_MS;
    if (
      starting &&
      report.problems.length > 0 &&
      isConditionTrue(this.node!.status?.conditions, "Ready")
    ) {
      return;
    }

    const status = nodeStatus(this.node!.status, report);
    const due = clock.monotonic() - this.writtenMs >= REPORT_PERIOD_MS;

    if (due || statusChanged(this.node!.status, status)) {
      const known = this.node;
      const before = this.node!.status;
      const body = { status: statusPatch(before, status) };
      const patched = await client.patch(
        Nodes,
        this.identity.name,
        { type: "strategic", body },
        { subresource: "status" },
      );

      // The watch may have delivered a later version while the response was in flight.
      const isOutdated =
        this.node !== known &&
        Number(this.node?.metadata.resourceVersion) > Number(patched.metadata.resourceVersion);
      if (!isOutdated) this.setNode(patched);
      this.recordReboot(before, status);
      this.recordPressureEvents(before, status);
      this.writtenMs = clock.monotonic();
    }

    this.recordReadiness(report.problems.length === 0);
  }

  private recordReadiness(ready: boolean): void {
    if (ready === this.ready) return;
    if (ready) {
      this.recordStatusEvent("NodeReady");
    } else if (this.ready === true) {
      this.recordStatusEvent("NodeNotReady");
    }
    this.ready = ready;
  }

  private recordStatusEvent(reason: string): void {
    this.deps.event(reason, `Node ${this.identity.name} status is now: ${reason}`);
  }

  private recordReboot(before: Node["status"], now: NonNullable<Node["status"]>): void {
    const [last, bootID] = [before?.nodeInfo?.bootID, now.nodeInfo?.bootID];
    if (last && last !== bootID) {
      this.deps.warn(
        "Rebooted",
        `Node ${this.identity.name} has been rebooted, boot id: ${bootID}`,
      );
    }
  }

  private recordPressureEvents(before: Node["status"], now: NonNullable<Node["status"]>): void {
    for (const { type, status, reason = "" } of now.conditions ?? []) {
      if (!PRESSURES[type] || findCondition(before?.conditions, type)?.status === status) continue;
      this.recordStatusEvent(reason.replace("Kubelet", "Node"));
    }
  }

  private setNode(node: Node): void {
    this.node = node;
    this.deps.onNode(node);
  }
}
