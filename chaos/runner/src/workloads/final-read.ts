// Reads a workload's final state through every client and from every replica, until they agree or
// the time for recovery is over.
import { type Clock, errorMessage, waitFor } from "@flotilla/base";
import {
  type ClientOperation,
  findDivergence,
  type History,
  type Invocation,
  type ModelName,
} from "@flotilla/checkers";
import type { WorkloadClient } from "./client.ts";
import type { Replica } from "./replicas.ts";

/**
 * The minimum time for replicas to converge, even if the time for recovery is over. Clients write
 * until the final read begins.
 */
const MIN_DURATION_MS = 10_000;
/**
 * The minimum number of attempts. On a busy host, starting one process can take `MIN_DURATION_MS`.
 */
const MIN_ATTEMPTS = 3;
const RETRY_INTERVAL_MS = 1000;

export interface FinalReadOptions {
  clock: Clock;
  signal: AbortSignal;
  progress: (text: string) => void;
  model: ModelName;
  clients: readonly WorkloadClient[];
  findReplicas: () => Promise<Replica[]>;
  /** The history to which the clients add their operations. */
  history: History;
  /** When the time for recovery is over, on the monotonic clock. */
  deadlineMs: number;
}

/** Resolves to what couldn't be read, and why. The results are in the history. */
export async function readFinalState(
  invocations: Invocation[],
  given: FinalReadOptions,
): Promise<string[]> {
  const options = {
    ...given,
    deadlineMs: Math.max(given.deadlineMs, given.clock.monotonic() + MIN_DURATION_MS),
  };
  const reads = invocations.map((invocation): Invocation => ({ ...invocation, f: "read" }));

  let unread = ["the final read was interrupted"];
  await repeatUntil(options, async (attempt) => {
    unread = await readEverywhere(reads, attempt, options);
    const problems = [
      ...unread,
      ...findDivergence(options.history, options.model).map(({ summary }) => summary),
    ];
    if (attempt === MIN_ATTEMPTS && problems.length > 0) {
      options.progress(`repeating the final read: ${problems.join("; ")}`);
    }
    return problems.length === 0;
  });

  // A queue's replicas are compared first, because all drained queues look alike.
  for (const dequeue of invocations.filter(({ f }) => f === "dequeue")) {
    unread.push(...(await drain(dequeue, options)));
  }
  return unread;
}

async function repeatUntil(
  { clock, signal, deadlineMs }: FinalReadOptions,
  isDone: (attempt: number) => Promise<boolean>,
): Promise<void> {
  await waitFor(clock, { intervalMs: RETRY_INTERVAL_MS, signal }, async (progress) => {
    const attempt = progress.attempt + 1;
    const isLast = attempt >= MIN_ATTEMPTS && clock.monotonic() >= deadlineMs;
    return (await isDone(attempt)) || isLast;
  });
}

async function readEverywhere(
  reads: Invocation[],
  attempt: number,
  { clients, model, findReplicas }: FinalReadOptions,
): Promise<string[]> {
  const unread: string[] = [];
  const read = async (client: WorkloadClient, replica?: Replica) => {
    try {
      for (const invocation of reads) await client.perform(invocation, replica);
    } catch (error) {
      unread.push(
        `the final read of ${(replica ?? client).name} did not succeed: ${errorMessage(error)}`,
      );
    }
  };

  const replicas = await findReplicas().catch((error): Replica[] => {
    unread.push(`its replicas are unknown: ${errorMessage(error)}`);
    return [];
  });

  await Promise.all(
    clients.map(async (client, index) => {
      if (model !== "queue") await read(client);
      // The clients take turns, since one of them may be on a node that hasn't come back.
      for (const replica of replicas.filter((_, i) => (i + attempt) % clients.length === index)) {
        await read(client, replica);
      }
    }),
  );
  return unread.sort();
}

/** Dequeues through all clients in turn, until each finds the queue empty. */
async function drain(dequeue: Invocation, options: FinalReadOptions): Promise<string[]> {
  const { history, clients, signal } = options;
  const enqueues = history.filter(({ f }) => f === "enqueue");
  const undelivered = new Set(
    enqueues.filter(({ type }) => type === "ok").map(({ value }) => value),
  );
  for (const { f, value } of history) if (f === "dequeue") undelivered.delete(value);

  const unread = new Map<WorkloadClient, string>();
  const receive = async (
    client: WorkloadClient,
    { waitsForMessage }: { waitsForMessage: boolean },
  ): Promise<boolean> => {
    let message: ClientOperation["value"] = null;
    await repeatUntil(options, async () => {
      try {
        message = (await client.perform(dequeue)).value;
        unread.delete(client);
        return message !== null || !waitsForMessage;
      } catch (error) {
        unread.set(
          client,
          `the final read of ${client.name} did not succeed: ${errorMessage(error)}`,
        );
        return false;
      }
    });
    undelivered.delete(message);
    return message !== null;
  };

  const active = [...clients];
  const finished: WorkloadClient[] = [];
  // The limit ends the draining of a queue that never gets empty.
  for (
    let remaining = 2 * enqueues.length + clients.length;
    remaining > 0 && !signal.aborted;
    remaining--
  ) {
    const client = active.shift();
    if (!client) break;
    if (!(await receive(client, { waitsForMessage: false }))) {
      finished.push(client);
      continue;
    }

    // The queue wasn't empty after all. Clients that said so get time to catch up, while messages
    // are left for them.
    active.push(client);
    for (const behind of finished.splice(0)) {
      if (await receive(behind, { waitsForMessage: undelivered.size > 0 })) active.push(behind);
    }
  }
  return [...unread.values(), ...active.map(({ name }) => `${name} never found the queue empty`)];
}
