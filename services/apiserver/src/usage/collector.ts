import { type Clock, type Logger, raceTimeout, readJson } from "@flotilla/base";
import { type KubeletClient, readText } from "../streams/kubelet-client.ts";
import type { Summary } from "./summary.ts";

/** A kubelet isn't asked again within this time. */
const FRESH_MS = 5_000;
/** How long a request waits for a kubelet that hasn't told its usage yet. Without an answer the node is missing, as with metrics-server. */
const FIRST_SCRAPE_WAIT_MS = 5_000;
/** How long it waits if an earlier answer can be used instead. */
const REFRESH_WAIT_MS = 1_000;
/**
 * A kubelet may take this long. On a busy machine it needs more time than a request waits. Its answer is then for the next request, which
 * would find nothing for minutes if each request asked anew.
 */
const SCRAPE_TIMEOUT_MS = 60_000;
/** An older answer isn't shown any more. */
const KEEP_MS = 120_000;
const PATH = "/stats/summary?only_cpu_and_memory=true";

/** The measurements of one node's kubelet. */
export interface Usage {
  readonly at_ms: number;
  readonly summary: Summary;
}

interface NodeState {
  scraped_ms: number;
  /** Set while the kubelet is being asked. */
  inFlight: Promise<void> | undefined;
  last: { got_ms: number; usage: Usage } | undefined;
}

/** Asks kubelets how much CPU and memory their pods use. There is at most one call to each at a time, which all requests share. */
export class UsageCollector {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly kubelets: Pick<KubeletClient, "ask">;
  private readonly known = new Map<string, NodeState>();

  constructor(clock: Clock, log: Logger, kubelets: Pick<KubeletClient, "ask">) {
    this.clock = clock;
    this.log = log;
    this.kubelets = kubelets;
  }

  /** Returns the usage by node name. Nodes whose kubelet doesn't answer are missing. */
  async read(nodes: readonly string[]): Promise<Map<string, Usage>> {
    this.forget();
    const results = await Promise.all(nodes.map(async (node) => [node, await this.of(node)] as const));
    return new Map(results.filter((response): response is [string, Usage] => response[1] !== undefined));
  }

  private async of(node: string): Promise<Usage | undefined> {
    const state: NodeState = this.known.get(node) ?? { scraped_ms: Number.NEGATIVE_INFINITY, inFlight: undefined, last: undefined };
    this.known.set(node, state);
    const now = this.clock.monotonic();
    if (!state.inFlight && now - state.scraped_ms >= FRESH_MS) {
      state.scraped_ms = now;
      state.inFlight = this.scrape(node, state).finally(() => {
        state.inFlight = undefined;
      });
    }
    if (state.inFlight) await raceTimeout(this.clock, state.last ? REFRESH_WAIT_MS : FIRST_SCRAPE_WAIT_MS, state.inFlight);
    return state.last?.usage;
  }

  private forget(): void {
    const now = this.clock.monotonic();
    for (const [node, state] of this.known) {
      if (state.last && now - state.last.got_ms >= KEEP_MS) state.last = undefined;
      if (!state.inFlight && !state.last && now - state.scraped_ms >= FRESH_MS) this.known.delete(node);
    }
  }

  private async scrape(node: string, state: NodeState): Promise<void> {
    const timeout = new AbortController();
    const timer = this.clock.setTimeout(() => timeout.abort(new Error("context deadline exceeded")), SCRAPE_TIMEOUT_MS);
    try {
      const response = await this.kubelets.ask(node, { method: "GET", path: PATH, signal: timeout.signal });
      if (response.statusCode !== 200) throw new Error(`the kubelet returned ${response.statusCode}: ${await readText(response)}`);
      const pieces: Buffer[] = [];
      for await (const piece of response) pieces.push(piece);
      const usage = { at_ms: this.clock.now(), summary: readJson<Summary>(Buffer.concat(pieces).toString()) };
      state.last = { got_ms: this.clock.monotonic(), usage };
    } catch (error) {
      this.log.warn("failed to scrape kubelet", { node, error: (error as Error).message });
    } finally {
      timer.cancel();
    }
  }
}
