import { isExpired, type Pod, Pods } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { Simulator } from "@flotilla/etcd/virtual";
import type { ObjectHistory } from "../world/object-history.ts";

interface Seen {
  readonly from: number;
  readonly events: { readonly type: string; readonly name: string; readonly revision: number }[];
}

/** Watches all pods, one server after the other, and continues where the last watch has ended. */
export class Watcher {
  readonly name: string;
  private readonly simulator: Simulator;
  private readonly clients: readonly ApiClient[];
  private readonly watches: Seen[] = [];
  private revision = 0;

  constructor(simulator: Simulator, name: string, clients: readonly ApiClient[]) {
    this.simulator = simulator;
    this.name = name;
    this.clients = clients;
  }

  async run(): Promise<void> {
    for (;;) {
      await this.watch(this.simulator.pick(this.clients)).catch((error: Error) => {
        this.simulator.note(this.name, `lost its watch: ${error.message}`);
        // A restarted server has no history, so an informer would relist too.
        if (isExpired(error)) this.revision = 0;
      });
      await this.simulator.sleep(this.simulator.between(100, 1000));
    }
  }

  private async watch(client: ApiClient): Promise<void> {
    if (this.revision === 0) this.revision = Number((await client.list(Pods)).resourceVersion);
    const seen: Seen = { from: this.revision, events: [] };
    this.watches.push(seen);
    const timeoutSeconds = Math.ceil(this.simulator.between(5, 60));
    for await (const event of client.watch(Pods, {
      resourceVersion: String(this.revision),
      allowBookmarks: true,
      timeoutSeconds,
    })) {
      if (event.type === "BOOKMARK") {
        this.revision = Number(event.resourceVersion);
      } else {
        const { metadata } = event.object as Pod;
        this.revision = Number(metadata.resourceVersion);
        seen.events.push({
          type: event.type,
          name: `${metadata.namespace}/${metadata.name}`,
          revision: this.revision,
        });
      }
    }
  }

  /** Reports pod changes that haven't been delivered yet. */
  missing(written: ObjectHistory): string[] {
    const last = written.changes("pods").at(-1)?.mod ?? 0;
    return last > this.revision
      ? [`${this.name} has seen nothing after ${this.revision}, but pods changed at ${last}`]
      : [];
  }

  /**
   * Compares each watch with etcd's history: every event must arrive once, in order and with the
   * right type.
   */
  check(written: ObjectHistory): string | undefined {
    const history = written.changes("pods").map(({ type, key, mod, prev }) => ({
      type: type === "delete" ? "DELETED" : prev === null ? "ADDED" : "MODIFIED",
      name: key.slice("/registry/pods/".length),
      revision: mod,
    }));
    for (const { from, events } of this.watches) {
      const expected = history.filter(({ revision }) => revision > from);
      for (const [at, event] of events.entries()) {
        const want = expected[at]!;
        if (
          want &&
          want.revision === event.revision &&
          want.type === event.type &&
          want.name === event.name
        ) {
          continue;
        }
        return `${this.name} watched from ${from} and got ${show(event)} instead of ${want ? show(want) : "nothing"}`;
      }
    }
    return undefined;
  }
}

const show = ({ type, name, revision }: Seen["events"][number]) => `${type} ${name} at ${revision}`;
