import type { WatchedEvent } from "@flotilla/checkers";
import * as rpc from "@flotilla/rpc/etcd";
import { callOnce } from "@flotilla/rpc/transport";
import type { SimNetwork } from "../virtual/network.ts";
import type { Simulator } from "../virtual/simulator.ts";

const THINK_MS = [50, 400] as const;
const CALL_TIMEOUT_MS = 1500;
const PAGE = 3;

/** A page of a list, as a member returned it. */
interface Page {
  readonly name: string;
  /** The revision at which the keys were read. */
  readonly revision: number;
  readonly from: string;
  /** The keys with their values and revisions. */
  readonly found: readonly string[];
  readonly more: boolean;
  readonly count: number;
}

/**
 * A client that lists all keys in pages, as Kubernetes does: the first page names the revision, and
 * all others are read at that revision, through any member.
 */
export class Lister {
  private readonly simulator: Simulator;
  private readonly network: SimNetwork;
  readonly name: string;
  private readonly urls: () => readonly string[];
  private readonly onViolation: (what: string) => void;
  private stopped = false;
  readonly pages: Page[] = [];

  constructor(
    simulator: Simulator,
    network: SimNetwork,
    name: string,
    urls: () => readonly string[],
    onViolation: (what: string) => void,
  ) {
    this.simulator = simulator;
    this.network = network;
    this.name = name;
    this.urls = urls;
    this.onViolation = onViolation;
  }

  stop(): void {
    this.stopped = true;
  }

  async run(): Promise<void> {
    while (!this.stopped) {
      let from = "\0";
      for (let revision = 0, more = true; more && !this.stopped;) {
        await this.simulator.sleep(this.simulator.between(...THINK_MS));
        const page = await this.page(from, revision);
        if (!page) break;
        this.pages.push(page);
        ({ revision, more } = page);
        from = `${page.found.at(-1)?.split("=")[0]}\0`;
      }
    }
  }

  /**
   * Reads a page at this revision, or at the current one if it is 0. Returns undefined if there is
   * no response.
   */
  private async page(from: string, revision: number): Promise<Page | undefined> {
    const { simulator } = this;
    const connection = this.network.connect(this.name, simulator.pick(this.urls()));
    if (!connection) return undefined;

    const serializable = simulator.chance(0.5);
    const request = rpc.RangeRequest.create({
      key: Buffer.from(from, "latin1"),
      rangeEnd: Buffer.from("\0"),
      revision,
      limit: PAGE,
      serializable,
    });

    const pending = callOnce(
      connection,
      "/etcdserverpb.KV/Range",
      rpc.RangeRequest.encode(request).finish(),
    ).catch((error: Error) => {
      // Only a serializable read may be served by a lagging member.
      if (!serializable && /future revision/.test(error.message)) {
        this.onViolation(`${this.name} read at ${revision}: ${error.message}`);
      }
      return undefined;
    });
    const response = await Promise.race([
      pending,
      simulator.sleep(CALL_TIMEOUT_MS).then((): undefined => undefined),
    ]);
    connection.close();
    if (!response) return undefined;

    const { kvs, more, count, header } = rpc.RangeResponse.decode(response);
    const found = kvs.map((kv) =>
      entry(kv.key.toString("latin1"), kv.value.toString("latin1"), kv.modRevision),
    );
    return { name: this.name, revision: revision || header!.revision, from, found, more, count };
  }
}

const entry = (key: string, value: string, mod: number) => `${key}=${value} at ${mod}`;

/**
 * Checks that each page shows exactly the keys at its revision. Returns the violation, or
 * undefined.
 */
export function checkPages(
  pages: readonly Page[],
  history: readonly WatchedEvent[],
): string | undefined {
  const state = new Map<string, string>();
  let next = 0;
  for (const page of [...pages].sort((a, b) => a.revision - b.revision)) {
    for (; next < history.length && history[next]!.mod <= page.revision; next++) {
      const { type, key, value, mod } = history[next]!;
      if (type === "put") {
        state.set(key, entry(key, value!, mod));
      } else {
        state.delete(key);
      }
    }
    const all = [...state.keys()].filter((key) => key >= page.from).sort();
    const expected = all.slice(0, PAGE).map((key) => state.get(key)!);
    const right =
      expected.join("\n") === page.found.join("\n") &&
      page.count === all.length &&
      page.more === all.length > PAGE;
    if (right) continue;
    const shown = ({ found, count }: { found: readonly string[]; count: number }) =>
      `${count} keys: ${found.map((f) => f.slice(0, 60))}`;
    return `${page.name} lists ${shown(page)} at revision ${page.revision}, not ${shown({ found: expected, count: all.length })}`;
  }
  return undefined;
}
