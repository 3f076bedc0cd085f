// Compares what the clients and the replicas return in the end. Both are called readers here.
import {
  type Anomaly,
  type ClientOperation,
  type History,
  isOk,
  isWrite,
  lastFinalReads,
  type ModelName,
  readerName,
} from "./history.ts";

/**
 * Finds the readers whose last final read differs from the most complete one of its key.
 * Whoever records the history must repeat these reads while replicas may still catch up.
 */
export function findDivergence(history: History, model: ModelName): Anomaly[] {
  const differences = new Map<string, string>();
  const operations: ClientOperation[] = [];

  for (const ofKey of Map.groupBy(history, ({ key }) => key).values()) {
    const groups = [...Map.groupBy(lastFinalReads(ofKey), fingerprint).values()];
    if (groups.length < 2) continue;

    const [best, ...others] = groups
      .flatMap((reads) =>
        reads.map((read) => ({ read, reads, missing: countMissing(read, ofKey, model) })),
      )
      .sort((a, b) => a.missing - b.missing || b.reads.length - a.reads.length);

    for (const { read, reads, missing } of others) {
      if (!best || reads === best.reads) continue;
      operations.push(read);
      if (!differences.has(readerName(read))) {
        differences.set(readerName(read), describeDifference(missing - best.missing, best.reads));
      }
    }
  }

  if (operations.length === 0) return [];
  const sentences = [...Map.groupBy(differences, ([, difference]) => difference)].map(
    ([difference, readers]) =>
      `${readers.map(([name]) => name).join(" and ")} did not converge (${difference})`,
  );
  return [{ kind: "diverged", summary: sentences.join("; "), operations }];
}

/**
 * Returns a string by which to compare the values of reads. It ignores the order of elements, and
 * also duplicates, which are a separate anomaly.
 */
function fingerprint({ value }: ClientOperation): string {
  return String(Array.isArray(value) ? [...new Set(value)].sort((a, b) => a - b) : (value ?? 0));
}

/** Counts the acknowledged writes that a read doesn't reflect. */
function countMissing(
  { value, invokedMs }: ClientOperation,
  ofKey: History,
  model: ModelName,
): number {
  const acknowledged = ofKey.filter((operation) => isWrite(operation) && isOk(operation));
  if (model === "counter") return Math.max(0, acknowledged.length - Number(value));

  if (model === "register") {
    const source = ofKey.find((write) => isWrite(write) && [write.value].flat().at(-1) === value);
    return acknowledged.filter((write) => !source || write.invokedMs > source.completedMs).length;
  }

  const delivered = ofKey.filter(
    ({ f, completedMs }) => f === "dequeue" && completedMs <= invokedMs,
  );
  const accounted = new Set([...[value].flat(), ...delivered.map((dequeue) => dequeue.value)]);
  return acknowledged.filter((write) => !accounted.has(write.value)).length;
}

function describeDifference(missing: number, best: History): string {
  const replicas = best.filter(({ replica }) => replica !== undefined);
  const [reference] = (replicas.length > 0 ? replicas : best).map(readerName);
  if (missing === 0) return `other data than ${reference}`;
  return `${missing} acknowledged write${missing === 1 ? "" : "s"} behind ${reference}`;
}
