import type { Namespace, NetworkPolicy, Node, Pod } from "@flotilla/api";
import { isHollow } from "@flotilla/api/hollow.ts";
import { type Clock, type IpFamily, type Logger, Mutex, type Timer } from "@flotilla/base";
import type { EventRecorder, Informer } from "@flotilla/client";
import { allBackends, type Rule } from "@flotilla/forwarding";
import { splitHostPort } from "@flotilla/forwarding/dial.ts";
import { buildLayers, type Ruleset } from "../nft/ruleset.ts";
import { change, removeAll } from "../nft/script.ts";
import type { Bridge } from "../pod-bridges.ts";
import { compile } from "./compile.ts";
import { createEvaluator, PolicyGate } from "./gate.ts";
import { namespaceLabels, toPodInfo } from "./inputs.ts";
import { PolicyModel } from "./model.ts";
import { render, TABLE } from "./nft.ts";
import { parsePolicy } from "./policy.ts";

export interface EnforcerDeps {
  clock: Clock;
  log: Logger;
  events: Pick<EventRecorder, "event">;
  policies: Informer<NetworkPolicy>;
  /**
   * Starts the informers for the objects that policies select. Called for the first policy, so that
   * clusters without policies pay nothing.
   */
  startInformers(signal: AbortSignal): PolicyInformers;
  /** Runs an nft script. Rejects with nft's error message. */
  nft(script: string): Promise<void>;
  /** Returns the node's pod bridges. */
  bridges(node: Node | undefined): Bridge[];
  /** Makes the rules see the traffic within these bridges. Rejects with the reason if it can't. */
  redirectBridges(bridges: readonly Bridge[]): Promise<void>;
  /** Returns the node's IP families. */
  families(): IpFamily[];
}

export interface PolicyInformers {
  pods: Informer<Pod>;
  namespaces: Informer<Namespace>;
  nodes: Informer<Node>;
}

/** Debounce delay. It grows with the duration of the last sync, to limit CPU usage. */
const DEBOUNCE_MS = 10;
const MAX_DEBOUNCE_MS = 500;
/** Full resync interval, in case the rules were flushed or the bridge has changed. */
const RESYNC_MS = 60_000;
const RETRY_MS = 5_000;
/**
 * The delay before leftover rules are removed. A previous process may have left rules for policies
 * that have since been deleted. The delay keeps their removal off the critical path of cluster
 * startup.
 */
const CLEAN_UP_MS = 10_000;
/** How often the events of policies are repeated while they can't be enforced. */
const EVENT_INTERVAL_MS = 600_000;
const REASON = "NotEnforced";

/**
 * Syncs NetworkPolicies to nftables and to the userspace proxy's gate. Invariants:
 * 1. At most one nft runs at a time, and each run is one transaction.
 * 2. The rules persist when this process exits. The next one replaces them once it has synced all
 *    policies.
 */
export class Enforcer {
  readonly gate = new PolicyGate();
  private readonly deps: EnforcerDeps;
  private readonly node: string;
  private services: readonly Rule[] = [];
  private watching: { objects: PolicyInformers; stop: AbortController } | undefined;
  private timer: Timer | undefined;
  private refresh: Timer | undefined;
  private cleanUp: Timer | undefined;
  private readonly mutex = new Mutex();
  /** The current kernel state, or undefined if it is unknown. */
  private applied: Ruleset | undefined;
  /** The bridges whose traffic was last redirected. */
  private redirected: readonly Bridge[] = [];
  private lastEventMs = Number.NEGATIVE_INFINITY;
  private stopped = false;
  /** How long it took to compute the rules the last time. */
  private syncDurationMs = 0;

  constructor(deps: EnforcerDeps, node: string) {
    this.deps = deps;
    this.node = node;
  }

  /** Resolves when the existing policies are in force. */
  async start(): Promise<void> {
    const { policies } = this.deps;
    await policies.synced();
    const changed = () => this.policiesChanged();
    policies.subscribe({ add: changed, update: changed, delete: changed });
    if (policies.lister.list().length > 0) {
      this.policiesChanged();
      await this.synced();
      this.timer?.cancel();
      this.timer = undefined;
      this.sync();
      await this.mutex.drained();
    } else {
      this.cleanUp = this.deps.clock.setTimeout(() => {
        if (!this.watching) this.clear();
      }, CLEAN_UP_MS);
    }
  }

  stop(): void {
    this.stopped = true;
    this.watching?.stop.abort();
    this.timer?.cancel();
    this.refresh?.cancel();
    this.cleanUp?.cancel();
  }

  /** Sets the Service rules that kube-proxy serves on this node. */
  setServices(services: readonly Rule[]): void {
    this.services = services;
    this.scheduleSync();
  }

  private policiesChanged(): void {
    const exist = this.deps.policies.lister.list().length > 0;

    if (exist && !this.watching) {
      const stop = new AbortController();
      const objects = this.deps.startInformers(stop.signal);
      this.watching = { objects, stop };
      this.refresh = this.deps.clock.setInterval(() => {
        this.applied = undefined;
        this.scheduleSync();
      }, RESYNC_MS);

      void this.synced().then(() => {
        this.watch(objects.pods, toPodInfo);
        this.watch(objects.namespaces, ({ metadata }) => metadata.labels);
        this.watch(objects.nodes, ({ spec, status }) => [spec?.podCIDRs, status?.addresses]);
      });
    } else if (!exist && this.watching) {
      this.watching.stop.abort();
      this.watching = undefined;
      this.refresh?.cancel();
      this.timer?.cancel();
      this.timer = undefined;
      this.gate.setEvaluator(undefined);
      this.clear();
    }

    this.scheduleSync();
  }

  /**
   * Subscribes to an informer, ignoring updates that don't affect policies, such as condition
   * changes.
   */
  private watch<T>(informer: Informer<T>, relevantFields: (object: T) => unknown): void {
    const scheduleSync = () => this.scheduleSync();
    const update = (next: T, old: T) =>
      JSON.stringify(relevantFields(next)) !== JSON.stringify(relevantFields(old)) &&
      this.scheduleSync();
    informer.subscribe({ add: scheduleSync, update, delete: scheduleSync });
  }

  private async synced(): Promise<void> {
    await Promise.all(
      Object.values(this.watching?.objects ?? {}).map((informer) => informer.synced()),
    );
  }

  private scheduleSync(
    delayMs = Math.min(MAX_DEBOUNCE_MS, DEBOUNCE_MS + 4 * this.syncDurationMs),
  ): void {
    if (this.watching && !this.stopped) {
      this.timer ??= this.deps.clock.setTimeout(() => this.sync(), delayMs);
    }
  }

  private sync(): void {
    this.timer = undefined;
    const objects = this.watching?.objects;
    if (!objects || !Object.values(objects).every((informer) => informer.hasSynced())) return;

    const { deps, node } = this;
    const startMs = deps.clock.monotonic();
    const inputs = {
      policies: deps.policies.lister.list().map(parsePolicy),
      pods: objects.pods.lister
        .list()
        .map((pod) => toPodInfo(pod))
        .filter((pod) => pod !== undefined),
      namespaces: namespaceLabels(objects.namespaces.lister.list()),
    };

    // Hollow nodes report the gateway's address, but connections from there come from outside of
    // the cluster.
    const nodes = objects.nodes.lister
      .list()
      .filter((n) => !isHollow(n))
      .flatMap((n) => n.status?.addresses ?? [])
      .filter((a) => a.type.endsWith("IP"))
      .map((a) => a.address);
    // A process on this node that connects to a Service has the Service IP as its source.
    const local = new Set([...nodes, ...this.services.map((rule) => rule.address)]);
    this.gate.setEvaluator(
      createEvaluator(
        new PolicyModel(inputs),
        node,
        (address) => local.has(address) || address.startsWith("127.") || address === "::1",
      ),
    );

    const services = this.services.map((rule) => ({
      ...rule,
      backends: allBackends(rule)
        .map(splitHostPort)
        .map(({ host, port }) => ({ ip: host, port })),
    }));
    const bridges = deps.bridges(objects.nodes.lister.get(node));
    const compiled = compile(inputs, { node, nodes, services });
    const podInterfaces = bridges.map(({ name }) => name);
    this.write(render(compiled, podInterfaces, deps.families()), bridges);
    this.syncDurationMs = deps.clock.monotonic() - startMs;
  }

  private write(next: Ruleset, bridges: readonly Bridge[]): void {
    void this.mutex.runExclusive(async () => {
      const script = change(this.applied, next);
      const isCurrent = !script && JSON.stringify(bridges) === JSON.stringify(this.redirected);
      if (isCurrent || !this.watching) return;
      this.applied = undefined;
      let unenforced = "between pods, only for Services";
      try {
        if (script) await this.deps.nft(script);
        unenforced = "between its own pods";
        await this.deps.redirectBridges(bridges);
        this.applied = next;
        this.redirected = bridges;
        this.lastEventMs = Number.NEGATIVE_INFINITY;
      } catch (error) {
        this.reportFailure(unenforced, (error as Error).message);
      }
    });
  }

  private clear(): void {
    void this.mutex.runExclusive(async () => {
      this.applied = undefined;
      const tables = buildLayers(this.deps.families()).map(({ table }) => table);
      await this.deps
        .nft(removeAll(TABLE, tables))
        .catch((error: Error) =>
          this.deps.log.debug("could not remove policy rules", { error: error.message }),
        );
    });
  }

  /** @param unenforced the traffic that policies don't apply to, such as "between its own pods" */
  private reportFailure(unenforced: string, message: string): void {
    const { clock, log, events, policies } = this.deps;
    this.scheduleSync(RETRY_MS);
    if (clock.monotonic() - this.lastEventMs < EVENT_INTERVAL_MS) return;
    this.lastEventMs = clock.monotonic();
    log.error("network policies are not enforced", { error: message });
    const text = `node ${this.node} can't enforce this policy ${unenforced}: ${message}`;
    for (const policy of policies.lister.list()) events.event(policy, "Warning", REASON, text);
  }
}
