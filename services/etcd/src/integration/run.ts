import { randomInt, seededRandom } from "@flotilla/base";
import { EtcdWatcher, execute, validateHistory } from "@flotilla/checkers";
import { realClock } from "@flotilla/testing/real-clock.ts";
import { StoreClient, waitForLeader } from "../testing/client.ts";
import { StoreCluster } from "../testing/processes.ts";
import { hasExited, Nemesis, pause } from "./nemesis.ts";
import { Recorder } from "./recorder.ts";
import { PREFIX, Workload, within } from "./workload.ts";

export interface HistoryOptions {
  readonly seed: number;
  readonly members: number;
  readonly clients: number;
  readonly length_ms: number;
  /** The faults to inject. The default is all of them. */
  readonly faults?: readonly string[];
  readonly flags?: readonly string[];
  /** Checks the test itself: reads don't ask a majority and may return old values, so the test must report a violation. */
  readonly staleReads?: boolean;
}

export interface HistoryOutcome {
  readonly options: HistoryOptions;
  readonly recorder: Recorder;
  /** Describes everything that went wrong. It is empty if the run was correct. */
  readonly violations: readonly string[];
  /** Set if the search was given up, so that it is unknown whether the history is linearizable. */
  readonly undecided: string | undefined;
  readonly events: number;
}

/** Members write snapshots often, so that restarts and slow members have to use them. */
const FLAGS = ["--experimental-fault-injection", "--snapshot-count", "1500"];
/** Long enough for a machine that runs other tests at the same time. */
const SETTLE_MS_MAX = 90_000;

/**
 * Runs a cluster of real members under load and injects the faults that the seed determines. Then it repairs everything and
 * checks the whole recorded history.
 */
export async function runHistory(options: HistoryOptions): Promise<HistoryOutcome> {
  const { seed, members, clients, length_ms } = options;
  const cluster = await StoreCluster.start("source", members, [...FLAGS, ...(options.flags ?? [])]);
  const random = seededRandom(seed);
  const urls = cluster.members.map((m) => m.clientUrl);
  const own = urls.map((url) => new StoreClient(url));
  const violations: string[] = [];
  let nemesis: Nemesis | undefined;
  try {
    await waitForLeader(own);
    const recorder = new Recorder();
    nemesis = new Nemesis(cluster, seededRandom(randomInt(random, 2 ** 31)), recorder);
    const connect = (attempt: number) => new StoreClient(urls[attempt % urls.length]!);
    const watchers = urls
      .slice(0, 3)
      .map(
        (_, first) =>
          new EtcdWatcher(realClock, recorder, { name: `w${first}`, key: PREFIX, end: `${PREFIX}\xff`, start: 1, connect, first }),
      );
    const watching = watchers.map((w) => w.run());
    const load = Array.from({ length: clients }, (_, i) =>
      new Workload({ name: `c${i}`, urls, random: seededRandom(randomInt(random, 2 ** 31)), recorder, staleReads: options.staleReads }).run(
        length_ms,
      ),
    );
    await nemesis.run(length_ms, options.faults);
    await Promise.all(load);
    await nemesis.heal();
    for (const c of own) c.close();
    recorder.mark("all mended");
    const last = await finalWrite(own, recorder);
    recorder.mark("writes succeed");
    await Promise.all(watchers.map((w) => w.reach(last, SETTLE_MS_MAX)));
    await Promise.all(watching);
    violations.push(...(await sameState(own)));
    violations.push(...nemesis.unexpected);
    for (const m of cluster.members) if (hasExited(m)) violations.push(`${m.name} has ended by itself: ${m.process?.exitCode}`);
    return { options, recorder, ...judge(recorder, violations) };
  } finally {
    nemesis?.close();
    for (const c of own) c.close();
    await cluster.destroy();
  }
}

/** Makes one last recorded write. Its revision marks the end of the history. */
async function finalWrite(clients: readonly StoreClient[], recorder: Recorder): Promise<number> {
  const until = performance.now() + SETTLE_MS_MAX;
  for (let n = 0; performance.now() < until; n++) {
    const client = clients[n % clients.length]!;
    const input = { kind: "put", key: `${PREFIX}end`, value: `end.${n}` } as const;
    const output = await recorder.operate("end", input, () => within(execute(client, input), 3000)).catch(() => undefined);
    if (output) return output.revision!;
    client.close();
    await pause(100);
  }
  throw new Error("no write succeeds although everything was mended");
}

/** Waits until all members have caught up and hold the same keys. Returns a description of the difference if they never do. */
async function sameState(clients: readonly StoreClient[]): Promise<string[]> {
  const until = performance.now() + SETTLE_MS_MAX;
  for (;;) {
    const hashes = await Promise.all(clients.map((c) => within(c.hash(), 3000).catch((e: Error) => e.message)));
    if (new Set(hashes).size === 1 && typeof hashes[0] === "number") return [];
    if (performance.now() > until) return [`the members do not hold the same: ${hashes.join(", ")}`];
    await pause(100);
  }
}

function judge({ operations, streams }: Recorder, before: readonly string[]): Pick<HistoryOutcome, "violations" | "undecided" | "events"> {
  const { watches, violations, undecided, events } = validateHistory(operations, streams);
  return { violations: [...before, ...watches, ...violations], undecided, events };
}
