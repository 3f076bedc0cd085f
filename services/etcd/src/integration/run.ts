import { randomInt, seededRandom, waitFor } from "@flotilla/base";
import { EtcdWatcher, execute, validateHistory } from "@flotilla/checkers";
import { realClock } from "@flotilla/testing/real-clock.ts";
import { EtcdClient, waitForLeader } from "../testing/client.ts";
import { EtcdCluster } from "../testing/processes.ts";
import { hasExited, Nemesis } from "./nemesis.ts";
import { Recorder } from "./recorder.ts";
import { PREFIX, Workload, within } from "./workload.ts";

export interface HistoryOptions {
  readonly seed: number;
  readonly members: number;
  readonly clients: number;
  readonly lengthMs: number;
  /** The faults to inject. The default is all of them. */
  readonly faults?: readonly string[];
  readonly flags?: readonly string[];
  /**
   * Tests the checker itself: reads bypass the quorum and may be stale, so the run must report a
   * violation.
   */
  readonly staleReads?: boolean;
}

export interface HistoryOutcome {
  readonly options: HistoryOptions;
  readonly recorder: Recorder;
  /** Describes everything that went wrong. It is empty if the run was correct. */
  readonly violations: readonly string[];
  /**
   * Set if the search hit its step limit, so that it is unknown whether the history is
   * linearizable.
   */
  readonly undecided: string | undefined;
  readonly events: number;
}

/** Members write snapshots often, so that restarts and slow members have to use them. */
const FLAGS = ["--experimental-fault-injection", "--snapshot-count", "1500"];
/** Long enough for a host that runs other tests concurrently. */
const RECOVERY_TIMEOUT_MS = 90_000;
const RECOVERY_WAIT = { intervalMs: 100, timeoutMs: RECOVERY_TIMEOUT_MS };

/**
 * Runs a cluster of real members under load and injects the faults that the seed determines. Then
 * it clears all faults and validates the recorded history.
 */
export async function runHistory(options: HistoryOptions): Promise<HistoryOutcome> {
  const { seed, members, clients, lengthMs } = options;
  const cluster = await EtcdCluster.start("source", members, [...FLAGS, ...(options.flags ?? [])]);
  const random = seededRandom(seed);
  const urls = cluster.members.map((m) => m.clientUrl);
  const memberClients = urls.map((url) => new EtcdClient(url));
  const violations: string[] = [];
  let nemesis: Nemesis | undefined;

  try {
    await waitForLeader(memberClients);
    const recorder = new Recorder();
    nemesis = new Nemesis(cluster, seededRandom(randomInt(random, 2 ** 31)), recorder);

    const connect = (attempt: number) => new EtcdClient(urls[attempt % urls.length]!);
    const watchers = urls.slice(0, 3).map(
      (_, first) =>
        new EtcdWatcher(realClock, recorder, {
          name: `w${first}`,
          key: PREFIX,
          end: `${PREFIX}\xff`,
          start: 1,
          connect,
          first,
        }),
    );
    const watching = watchers.map((w) => w.run());

    const load = Array.from({ length: clients }, (_, i) =>
      new Workload({
        name: `c${i}`,
        urls,
        random: seededRandom(randomInt(random, 2 ** 31)),
        recorder,
        staleReads: options.staleReads,
      }).run(lengthMs),
    );
    await nemesis.run(lengthMs, options.faults);
    await Promise.all(load);

    await nemesis.heal();
    for (const c of memberClients) c.close();
    recorder.mark("all faults cleared");

    const last = await finalWrite(memberClients, recorder);
    recorder.mark("writes succeed");
    await Promise.all(watchers.map((w) => w.waitForRevision(last, RECOVERY_TIMEOUT_MS)));
    await Promise.all(watching);

    violations.push(...(await sameState(memberClients)));
    violations.push(...nemesis.unexpected);
    for (const m of cluster.members) {
      if (hasExited(m)) violations.push(`${m.name} exited unexpectedly: ${m.process?.exitCode}`);
    }
    return { options, recorder, ...validate(recorder, violations) };
  } finally {
    nemesis?.close();
    for (const c of memberClients) c.close();
    await cluster.destroy();
  }
}

/** Makes one last recorded write. Its revision marks the end of the history. */
async function finalWrite(clients: readonly EtcdClient[], recorder: Recorder): Promise<number> {
  const written = await waitFor(realClock, RECOVERY_WAIT, async ({ attempt }) => {
    const client = clients[attempt % clients.length]!;
    const input = { kind: "put", key: `${PREFIX}end`, value: `end.${attempt}` } as const;
    const output = await recorder
      .operate("end", input, () => within(execute(client, input), 3000))
      .catch(() => undefined);
    if (!output) client.close();
    return output;
  });
  if (!written) throw new Error("no write succeeds although all faults were cleared");
  return written.revision!;
}

/**
 * Waits until all members have caught up and hold the same keys. Returns a description of the
 * difference if they never do.
 */
async function sameState(clients: readonly EtcdClient[]): Promise<string[]> {
  let hashes: (number | string)[] = [];
  const areEqual = await waitFor(realClock, RECOVERY_WAIT, async () => {
    hashes = await Promise.all(
      clients.map((c) => within(c.hash(), 3000).catch((e: Error) => e.message)),
    );
    return new Set(hashes).size === 1 && typeof hashes[0] === "number";
  });
  return areEqual ? [] : [`the members' hashes differ: ${hashes.join(", ")}`];
}

function validate(
  { operations, streams }: Recorder,
  before: readonly string[],
): Pick<HistoryOutcome, "violations" | "undecided" | "events"> {
  const { watches, violations, undecided, events } = validateHistory(operations, streams);
  return { violations: [...before, ...watches, ...violations], undecided, events };
}
