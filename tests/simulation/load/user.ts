import { type ApiError, type KubeObject, Nodes, Pods, type ResourceType } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { Simulator } from "@flotilla/etcd/virtual";
import { NAMESPACE } from "./templates.ts";
import { WORKLOADS } from "./workloads.ts";

/** A write that an API server has acknowledged. */
export type Acknowledged =
  | {
      readonly kind: "written";
      readonly user: string;
      readonly what: string;
      readonly uid: string;
      readonly revision: number;
    }
  | {
      readonly kind: "deleted";
      readonly user: string;
      readonly what: string;
      readonly uid: string;
    };

/** A read that showed an older state than a write that was acknowledged before it. */
export interface StaleRead {
  readonly user: string;
  readonly what: string;
  readonly written: number;
  readonly read: number | "nothing";
}

export interface UserDeps {
  readonly simulator: Simulator;
  readonly name: string;
  /** A client for each API server. */
  readonly clients: readonly ApiClient[];
  readonly nodes: readonly string[];
}

const THINK_MS = [200, 6000] as const;
const DRAIN = 0.08;
const DRAINED_MS = [1000, 15_000] as const;
const UNCORDON_ROUNDS = 3;
const UNCORDON_INTERVAL_MS = 10_000;

const setUnschedulable = (client: ApiClient, node: string, unschedulable: boolean) =>
  client.patch(Nodes, node, { type: "merge", body: { spec: { unschedulable } } });

/**
 * A simulated user who creates, updates and deletes workloads. Users never touch each other's
 * objects.
 */
export class User {
  readonly acknowledged: Acknowledged[] = [];
  readonly stale: StaleRead[] = [];
  private readonly deps: UserDeps;
  private readonly owned = new Map<string, { type: ResourceType<KubeObject>; name: string }>();
  private stopped = false;
  private serial = 0;

  constructor(deps: UserDeps) {
    this.deps = deps;
  }

  async run(): Promise<void> {
    const { simulator } = this.deps;
    while (!this.stopped) {
      await simulator.sleep(simulator.between(...THINK_MS));
      await (simulator.chance(DRAIN) ? this.drain() : this.work());
    }
    await this.uncordonAll();
  }

  stop(): void {
    this.stopped = true;
  }

  private async work(): Promise<void> {
    const { simulator } = this.deps;
    const known = [...this.owned.values()];
    if (known.length === 0 || (known.length < 4 && simulator.chance(0.5))) return this.create();
    const one = simulator.pick(known);
    if (simulator.chance(0.2)) return this.remove(one);
    const workload = WORKLOADS.find(({ type }) => type === one.type);
    if (!workload?.change) return;
    const { verb, body } = workload.change(simulator);
    await this.write(`${verb} ${one.type.resource}/${one.name}`, one.type, one.name, (client) =>
      client.patch(one.type, one.name, { type: "strategic", body }, { namespace: NAMESPACE }),
    );
  }

  private async create(): Promise<void> {
    const { simulator, name } = this.deps;
    const { type, make, dependencies = [] } = simulator.pick(WORKLOADS);
    const object = `${name}-${++this.serial}`;
    // The object may exist even if the response was lost, so it is tracked from the first attempt.
    this.owned.set(`${type.resource}/${object}`, { type, name: object });
    await this.write(`creates ${type.resource}/${object}`, type, object, (client) =>
      client.create(type, make(simulator, object)),
    );
    for (const other of dependencies) {
      this.owned.set(`${other.type.resource}/${object}`, { type: other.type, name: object });
      await this.write(`creates ${other.type.resource}/${object}`, other.type, object, (c) =>
        c.create(other.type, other.make(simulator, object)),
      );
    }
  }

  /** Makes a write through one API server, and then reads the object through each of them. */
  private async write(
    what: string,
    type: ResourceType<KubeObject>,
    name: string,
    send: (client: ApiClient) => Promise<KubeObject>,
  ): Promise<void> {
    const { simulator, clients } = this.deps;
    const written = await this.attempt(what, send(simulator.pick(clients)));
    if (!written) return;

    const revision = Number(written.metadata.resourceVersion);
    this.acknowledged.push({
      kind: "written",
      user: this.deps.name,
      what,
      uid: written.metadata.uid!,
      revision,
    });

    // Pods without a controller are also deleted by the cluster.
    if (type === (Pods as unknown)) return;
    const reads = clients.map((client) =>
      client.get(type, name, { namespace: NAMESPACE }).catch((error: ApiError) => error),
    );
    for (const seen of await Promise.all(reads)) {
      const read =
        seen instanceof Error
          ? seen.code === 404
            ? "nothing"
            : undefined
          : Number(seen.metadata.resourceVersion);
      if (read === undefined || (read !== "nothing" && read >= revision)) continue;
      this.stale.push({ user: this.deps.name, what, written: revision, read });
    }
  }

  private async remove({
    type,
    name,
  }: {
    type: ResourceType<KubeObject>;
    name: string;
  }): Promise<void> {
    const { simulator, clients } = this.deps;
    const client = simulator.pick(clients);
    const found = await client
      .get(type, name, { namespace: NAMESPACE })
      .catch((error: ApiError) => error);
    if (found instanceof Error) {
      if (found.code === 404) this.owned.delete(`${type.resource}/${name}`);
      return;
    }
    const what = `deletes ${type.resource}/${name}`;
    const propagationPolicy = simulator.pick(["Background", "Foreground"] as const);
    const uid = found.metadata.uid!;
    const done = await this.attempt(
      what,
      client
        .delete(type, name, { namespace: NAMESPACE, propagationPolicy, preconditions: { uid } })
        .then(() => true),
    );
    if (!done) return;
    this.owned.delete(`${type.resource}/${name}`);
    this.acknowledged.push({ kind: "deleted", user: this.deps.name, what, uid });
  }

  /** Takes a node out of service for a while, as `kubectl drain` and `kubectl uncordon` do. */
  private async drain(): Promise<void> {
    const { simulator, clients, nodes } = this.deps;
    const client = simulator.pick(clients);
    const node = simulator.pick(nodes);
    if (!(await this.attempt(`cordons ${node}`, setUnschedulable(client, node, true)))) {
      return this.uncordon(node);
    }
    const pods = await client
      .list(Pods, { fieldSelector: `spec.nodeName=${node}` })
      .catch(() => ({ items: [] }));
    for (const { metadata } of pods.items) {
      const body = {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { name: metadata.name, namespace: metadata.namespace },
      };
      await this.attempt(
        `evicts ${metadata.name}`,
        client.createSubresource(Pods, metadata.name!, "eviction", body, {
          namespace: metadata.namespace!,
        }),
      );
    }
    await simulator.sleep(simulator.between(...DRAINED_MS));
    await this.uncordon(node);
  }

  /**
   * Uncordons all nodes. A cordon that seemed to have failed may take effect late, so this is
   * repeated.
   */
  private async uncordonAll(): Promise<void> {
    const { simulator, clients } = this.deps;
    for (let round = 0; round < UNCORDON_ROUNDS; round++) {
      const nodes = await clients[0]!.list(Nodes).catch(() => ({ items: [] }));
      for (const { metadata, spec } of nodes.items) {
        if (spec?.unschedulable) await this.uncordon(metadata.name!);
      }
      await simulator.sleep(UNCORDON_INTERVAL_MS);
    }
  }

  private async uncordon(node: string): Promise<void> {
    const { simulator, clients } = this.deps;
    while (
      !(await this.attempt(
        `uncordons ${node}`,
        setUnschedulable(simulator.pick(clients), node, false),
      ))
    ) {
      await simulator.sleep(1000);
    }
  }

  private async attempt<T>(what: string, work: Promise<T>): Promise<T | undefined> {
    const { simulator, name } = this.deps;
    try {
      const result = await work;
      simulator.note(name, what);
      return result;
    } catch (error) {
      simulator.note(name, `${what}: ${(error as Error).message}`);
      return undefined;
    }
  }
}
