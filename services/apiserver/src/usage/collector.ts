import { type Clock, type Logger, raceTimeout, readJson } from "@flotilla/base";
import { type KubeletClient, readText } from "../streams/kubelet-client.ts";
import type { Summary } from "./summary.ts";

/** A kubelet isn't asked again within this time. */
const FRESH_MS = 5_000;
/** How long a request waits for a kubelet that hasn't told its usage yet. Without an answer the node is missing, as with metrics-server. */
const ANSWER_MS = 5_000;
/** How long it waits if an earlier answer can be used instead. */
const NEWER_MS = 1_000;
/**
 * A kubelet may take this long. On a busy machine it needs more time than a request waits. Its answer is then for the next request, which
 * would find nothing for minutes if each request asked anew.
 */
const KUBELET_MS = 60_000;
/** An older answer isn't shown any more. */
const KEEP_MS = 120_000;
const PATH = "/stats/summary?only_cpu_and_memory=true";

/** The measurements of one node's kubelet. */
export interface Usage {
  readonly at_ms: number;
  readonly summary: Summary;
}

interface Known {
  asked_ms: number;
  /** Set while the kubelet is being asked. */
  asking: Promise<void> | undefined;
  last: { got_ms: number; usage: Usage } | undefined;
}

/** Asks kubelets how much CPU and memory their pods use. There is at most one call to each at a time, which all requests share. */
export class UsageCollector {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly kubelets: Pick<KubeletClient, "ask">;
  private readonly known = new Map<string, Known>();

  constructor(clock: Clock, log: Logger, kubelets: Pick<KubeletClient, "ask">) {
    this.clock = clock;
    this.log = log;
    this.kubelets = kubelets;
  }

  /** Returns the usage by node name. Nodes whose kubelet doesn't answer are missing. */
  async read(nodes: readonly string[]): Promise<Map<string, Usage>> {
    this.forget();
    const answers = await Promise.all(nodes.map(async (node) => [node, await this.of(node)] as const));
    return new Map(answers.filter((answer): answer is [string, Usage] => answer[1] !== undefined));
  }

  private async of(node: string): Promise<Usage | undefined> {
    const known: Known = this.known.get(node) ?? { asked_ms: Number.NEGATIVE_INFINITY, asking: undefined, last: undefined };
    this.known.set(node, known);
    const now = this.clock.monotonic();
    if (!known.asking && now - known.asked_ms >= FRESH_MS) {
      known.asked_ms = now;
      known.asking = this.ask(node, known).finally(() => {
        known.asking = undefined;
      });
    }
    if (known.asking) await raceTimeout(this.clock, known.last ? NEWER_MS : ANSWER_MS, known.asking);
    return known.last?.usage;
  }

  private forget(): void {
    const now = this.clock.monotonic();
    for (const [node, known] of this.known) {
      if (known.last && now - known.last.got_ms >= KEEP_MS) known.last = undefined;
      if (!known.asking && !known.last && now - known.asked_ms >= FRESH_MS) this.known.delete(node);
    }
  }

  private async ask(node: string, known: Known): Promise<void> {
    const late = new AbortController();
    const timer = this.clock.setTimeout(() => late.abort(new Error("context deadline exceeded")), KUBELET_MS);
    try {
      const answer = await this.kubelets.ask(node, { method: "GET", path: PATH, signal: late.signal });
      if (answer.statusCode !== 200) throw new Error(`the kubelet answered ${answer.statusCode}: ${await readText(answer)}`);
      const pieces: Buffer[] = [];
      for await (const piece of answer) pieces.push(piece);
      const usage = { at_ms: this.clock.now(), summary: readJson<Summary>(Buffer.concat(pieces).toString()) };
      known.last = { got_ms: this.clock.monotonic(), usage };
    } catch (error) {
      this.log.warn("a kubelet tells no usage", { node, error: (error as Error).message });
    } finally {
      timer.cancel();
    }
  }
}
