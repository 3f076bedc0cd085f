import type { Namespace, NetworkPolicy, Node, Pod } from "@flotilla/api";
import { type Clock, type IpFamily, type Logger, Mutex, type Timer } from "@flotilla/base";
import type { EventRecorder, Informer } from "@flotilla/client";
import { allBackends, type Rule } from "@flotilla/forwarding";
import { splitHostPort } from "@flotilla/forwarding/dial.ts";
import type { Ruleset } from "../nft/ruleset.ts";
import { change, removeAll } from "../nft/script.ts";
import type { Bridge } from "../pod-bridges.ts";
import { compile } from "./compile.ts";
import { judgeBy, PolicyGate } from "./gate.ts";
import { factsOf, namespaceLabels } from "./inputs.ts";
import { PolicyModel } from "./model.ts";
import { render, TABLE } from "./nft.ts";
import { parsePolicy } from "./policy.ts";

export interface EnforcerPorts {
  clock: Clock;
  log: Logger;
  events: Pick<EventRecorder, "event">;
  policies: Informer<NetworkPolicy>;
  /** Starts to follow what the policies refer to. Called when there is a first policy, so that clusters without policies pay nothing. */
  follow(signal: AbortSignal): Followed;
  /** Runs nft with these commands. Rejects with its error message. */
  nft(script: string): Promise<void>;
  /** Returns the bridges of this machine that connect pods. */
  bridges(node: Node | undefined): Bridge[];
  /** Returns the IP families that this machine has. */
  families(): IpFamily[];
}

export interface Followed {
  pods: Informer<Pod>;
  namespaces: Informer<Namespace>;
  nodes: Informer<Node>;
}

/** Changes within this time are applied together. It is longer if the last computation took long, so that a node isn't busy with that. */
const GATHER_MS = 10;
const GATHER_MAX_MS = 500;
/** All rules are written anew at this interval, in case somebody has removed them or the bridge has changed. */
const REFRESH_MS = 60_000;
const RETRY_MS = 5_000;
/**
 * An earlier process may have left rules behind whose policies have been deleted since. They are removed after this time, because
 * the start of a cluster has more urgent things to do.
 */
const CLEAN_UP_MS = 10_000;
/** How often the events of policies are repeated while they can't be enforced. */
const REMIND_MS = 600_000;
const REASON = "NotEnforced";

/**
 * Keeps the kernel's rules and the proxy's gate level with the NetworkPolicies. Invariants:
 * 1. At most one nft runs at a time, and each replaces the rules in one step.
 * 2. The rules stay in force when this process ends. The next one replaces them when it knows all policies.
 */
export class Enforcer {
  readonly gate = new PolicyGate();
  private readonly ports: EnforcerPorts;
  private readonly node: string;
  private services: readonly Rule[] = [];
  private following: { objects: Followed; stop: AbortController } | undefined;
  private timer: Timer | undefined;
  private refresh: Timer | undefined;
  private cleanUp: Timer | undefined;
  private readonly mutex = new Mutex();
  /** What the kernel has; undefined if that is unknown. */
  private applied: Ruleset | undefined;
  private reminded_ms = Number.NEGATIVE_INFINITY;
  private stopped = false;
  /** How long it took to compute the rules the last time. */
  private took_ms = 0;

  constructor(ports: EnforcerPorts, node: string) {
    this.ports = ports;
    this.node = node;
  }

  /** Resolves when the existing policies are in force. */
  async start(): Promise<void> {
    const { policies } = this.ports;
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
      this.cleanUp = this.ports.clock.setTimeout(() => {
        if (!this.following) this.clear();
      }, CLEAN_UP_MS);
    }
  }

  stop(): void {
    this.stopped = true;
    this.following?.stop.abort();
    this.timer?.cancel();
    this.refresh?.cancel();
    this.cleanUp?.cancel();
  }

  /** Tells what kube-proxy serves on this node. */
  serve(services: readonly Rule[]): void {
    this.services = services;
    this.soon();
  }

  private policiesChanged(): void {
    const exist = this.ports.policies.lister.list().length > 0;
    if (exist && !this.following) {
      const stop = new AbortController();
      const objects = this.ports.follow(stop.signal);
      this.following = { objects, stop };
      this.refresh = this.ports.clock.setInterval(() => {
        this.applied = undefined;
        this.soon();
      }, REFRESH_MS);
      void this.synced().then(() => {
        this.watch(objects.pods, factsOf);
        this.watch(objects.namespaces, ({ metadata }) => metadata.labels);
        this.watch(objects.nodes, ({ spec, status }) => [spec?.podCIDRs, status?.addresses]);
      });
    } else if (!exist && this.following) {
      this.following.stop.abort();
      this.following = undefined;
      this.refresh?.cancel();
      this.timer?.cancel();
      this.timer = undefined;
      this.gate.use(undefined);
      this.clear();
    }
    this.soon();
  }

  /** Follows an informer. Changes of an object that don't concern policies, such as those of its conditions, are ignored. */
  private watch<T>(informer: Informer<T>, facts: (object: T) => unknown): void {
    const soon = () => this.soon();
    const update = (next: T, old: T) => JSON.stringify(facts(next)) !== JSON.stringify(facts(old)) && this.soon();
    informer.subscribe({ add: soon, update, delete: soon });
  }

  private async synced(): Promise<void> {
    await Promise.all(Object.values(this.following?.objects ?? {}).map((informer) => informer.synced()));
  }

  private soon(delay_ms = Math.min(GATHER_MAX_MS, GATHER_MS + 4 * this.took_ms)): void {
    if (this.following && !this.stopped) this.timer ??= this.ports.clock.setTimeout(() => this.sync(), delay_ms);
  }

  private sync(): void {
    this.timer = undefined;
    const objects = this.following?.objects;
    if (!objects || !Object.values(objects).every((informer) => informer.hasSynced())) return;
    const { ports, node } = this;
    const begun_ms = ports.clock.monotonic();
    const inputs = {
      policies: ports.policies.lister.list().map(parsePolicy),
      pods: objects.pods.lister.list().flatMap((pod) => factsOf(pod) ?? []),
      namespaces: namespaceLabels(objects.namespaces.lister.list()),
    };
    const nodes = objects.nodes.lister
      .list()
      .flatMap((n) => (n.status?.addresses ?? []).flatMap((a) => (a.type.endsWith("IP") ? a.address : [])));
    // A process of this machine that connects to a Service has the Service's own address as its source.
    const local = new Set([...nodes, ...this.services.map((rule) => rule.address)]);
    this.gate.use(
      judgeBy(new PolicyModel(inputs), node, (address) => local.has(address) || address.startsWith("127.") || address === "::1"),
    );
    const services = this.services.map((rule) => ({
      ...rule,
      backends: allBackends(rule)
        .map(splitHostPort)
        .map(({ host, port }) => ({ ip: host, port })),
    }));
    const bridges = ports.bridges(objects.nodes.lister.get(node));
    this.write(render(compile(inputs, { node, nodes, services }), bridges, ports.families()));
    this.took_ms = ports.clock.monotonic() - begun_ms;
  }

  private write(next: Ruleset): void {
    void this.mutex.runExclusive(async () => {
      const script = change(this.applied, next);
      if (!script || !this.following) return;
      this.applied = undefined;
      try {
        await this.ports.nft(script);
        this.applied = next;
        this.reminded_ms = Number.NEGATIVE_INFINITY;
      } catch (error) {
        this.failed((error as Error).message);
      }
    });
  }

  private clear(): void {
    void this.mutex.runExclusive(async () => {
      this.applied = undefined;
      await this.ports
        .nft(removeAll(TABLE, [...this.ports.families().map((family) => (family === "IPv4" ? "ip" : "ip6")), "bridge"]))
        .catch((error: Error) => this.ports.log.debug("could not remove policy rules", { error: error.message }));
    });
  }

  private failed(message: string): void {
    const { clock, log, events, policies } = this.ports;
    this.soon(RETRY_MS);
    if (clock.monotonic() - this.reminded_ms < REMIND_MS) return;
    this.reminded_ms = clock.monotonic();
    log.error("network policies are not enforced", { error: message });
    const text = `node ${this.node} can't enforce this policy between pods, only for Services: ${message}`;
    for (const policy of policies.lister.list()) events.event(policy, "Warning", REASON, text);
  }
}
