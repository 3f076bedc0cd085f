import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isConditionTrue, Nodes } from "@flotilla/api";
import { type Clock, withTimeout } from "@flotilla/base";
import type { Cluster } from "../cluster/index.ts";
import { hasKubeletReported, type NodeHandle } from "../nodes/index.ts";

/**
 * The intervals at which node readiness is polled. The API is polled more often while a running
 * node isn't Ready.
 */
const POLL_INTERVAL_MS = { waiting: 1000, steady: 10_000 };
const TIMEOUT_MS = 5000;

/**
 * Keeps a file `ready` among the tools of each node whose Node is Ready. The containers'
 * health checks test for it.
 */
export class Readiness {
  private readonly clock: Clock;
  private ready = new Set<string>();
  private polledMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  async update(cluster: Cluster): Promise<void> {
    const { clock } = this;
    const getFile = (name: string) => join(cluster.layout.nodeTools(name), "ready");
    const mark = (name: string) => {
      mkdirSync(cluster.layout.nodeTools(name), { recursive: true });
      writeFileSync(getFile(name), "");
    };
    const running = cluster.all().filter(({ state }) => state === "running");
    const keep = (names: readonly string[]) => {
      for (const name of this.ready) {
        if (!names.includes(name)) rmSync(getFile(name), { force: true });
      }
      this.ready = new Set(names);
    };
    keep(running.map(({ name }) => name).filter((name) => this.ready.has(name)));
    const intervalMs =
      this.ready.size < running.length ? POLL_INTERVAL_MS.waiting : POLL_INTERVAL_MS.steady;
    if (clock.monotonic() - this.polledMs < intervalMs) return;
    this.polledMs = clock.monotonic();
    // Without a default pod network, it is up to the user when nodes become Ready.
    const ready = cluster.spec.disableDefaultCNI ? running : await this.listReady(cluster, running);
    // While the API is down, nothing is known to have changed.
    if (!ready) return;
    keep(ready.map(({ name }) => name));
    for (const { name } of ready) mark(name);

    // With FLOTILLA_CONTROL_PLANES=1, the containers cp2 and cp3 are idle, and
    // `docker compose up --wait` must not wait for them.
    const controlPlanes = readdirSync(cluster.layout.agents)
      .map((file) => /^(cp\d+)\.sock$/.exec(file)?.[1])
      .filter((name) => name !== undefined);
    for (const name of controlPlanes) if (!cluster.node(name)) mark(name);
  }

  private async listReady(
    cluster: Cluster,
    nodes: readonly NodeHandle[],
  ): Promise<NodeHandle[] | undefined> {
    const list = withTimeout(this.clock, TIMEOUT_MS, (signal) =>
      cluster.apiClient().list(Nodes, { resourceVersion: "0", signal }),
    );
    const [result] = await Promise.allSettled([list]);
    if (result.status === "rejected") return undefined;

    return nodes.filter((node) => {
      const object = result.value.items.find(({ metadata }) => metadata.name === node.name);
      return (
        object &&
        isConditionTrue(object.status?.conditions, "Ready") &&
        hasKubeletReported(object, node)
      );
    });
  }
}
