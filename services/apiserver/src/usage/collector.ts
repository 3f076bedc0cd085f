import { type Clock, type Logger, raceTimeout, readJson } from "@flotilla/base";
import { type KubeletClient, readText } from "../streams/kubelet-client.ts";
import type { Summary } from "./summary.ts";

/** Minimum interval between scrapes of one kubelet. */
const FRESH_MS = 5_000;
/**
 * How long a request waits for the first scrape of a kubelet. After that the node is omitted, as
 * with metrics-server.
 */
const FIRST_SCRAPE_WAIT_MS = 5_000;
/** How long a request waits for a refresh if an earlier result is available. */
const REFRESH_WAIT_MS = 1_000;
/**
 * The scrape timeout. A kubelet on a busy node can take longer than a request waits. Its response
 * then serves the next request; otherwise requests would find nothing for minutes.
 */
const SCRAPE_TIMEOUT_MS = 60_000;
/** Results older than this are discarded. */
const RESULT_TTL_MS = 120_000;
const PATH = "/stats/summary?only_cpu_and_memory=true";

/** The measurements of one node's kubelet. */
export interface Usage {
  readonly atMs: number;
  readonly summary: Summary;
}

interface NodeState {
  scrapedMs: number;
  /** The scrape in flight, if any. */
  inFlight: Promise<void> | undefined;
  last: { receivedMs: number; usage: Usage } | undefined;
}

/**
 * Scrapes CPU and memory usage from kubelets. At most one scrape per kubelet is in flight, which
 * all requests share.
 */
export class UsageCollector {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly kubelets: Pick<KubeletClient, "request">;
  private readonly known = new Map<string, NodeState>();

  constructor(clock: Clock, log: Logger, kubelets: Pick<KubeletClient, "request">) {
    this.clock = clock;
    this.log = log;
    this.kubelets = kubelets;
  }

  /** Returns the usage by node name. Nodes whose kubelet doesn't respond are missing. */
  async read(nodes: readonly string[]): Promise<Map<string, Usage>> {
    this.evictStale();
    const results = await Promise.all(
      nodes.map(async (node) => [node, await this.of(node)] as const),
    );
    return new Map(
      results.filter((response): response is [string, Usage] => response[1] !== undefined),
    );
  }

  private async of(node: string): Promise<Usage | undefined> {
    const state: NodeState = this.known.get(node) ?? {
      scrapedMs: Number.NEGATIVE_INFINITY,
      inFlight: undefined,
      last: undefined,
    };
    this.known.set(node, state);
    const now = this.clock.monotonic();
    if (!state.inFlight && now - state.scrapedMs >= FRESH_MS) {
      state.scrapedMs = now;
      state.inFlight = this.scrape(node, state).finally(() => {
        state.inFlight = undefined;
      });
    }
    if (state.inFlight) {
      await raceTimeout(
        this.clock,
        state.last ? REFRESH_WAIT_MS : FIRST_SCRAPE_WAIT_MS,
        state.inFlight,
      );
    }
    return state.last?.usage;
  }

  private evictStale(): void {
    const now = this.clock.monotonic();
    for (const [node, state] of this.known) {
      if (state.last && now - state.last.receivedMs >= RESULT_TTL_MS) state.last = undefined;
      if (!state.inFlight && !state.last && now - state.scrapedMs >= FRESH_MS) {
        this.known.delete(node);
      }
    }
  }

  private async scrape(node: string, state: NodeState): Promise<void> {
    const timeout = new AbortController();
    const timer = this.clock.setTimeout(
      () => timeout.abort(new Error("context deadline exceeded")),
      SCRAPE_TIMEOUT_MS,
    );

    try {
      const response = await this.kubelets.request(node, {
        method: "GET",
        path: PATH,
        signal: timeout.signal,
      });
      if (response.statusCode !== 200) {
        throw new Error(`the kubelet returned ${response.statusCode}: ${await readText(response)}`);
      }

      const chunks: Buffer[] = [];
      for await (const chunk of response) chunks.push(chunk);
      const usage = {
        atMs: this.clock.now(),
        summary: readJson<Summary>(Buffer.concat(chunks).toString()),
      };
      state.last = { receivedMs: this.clock.monotonic(), usage };
    } catch (error) {
      this.log.warn("failed to scrape kubelet", { node, error: (error as Error).message });
    } finally {
      timer.cancel();
    }
  }
}
