import {
  type CheckResult,
  type ClientOperation,
  getPeriod,
  type History,
  isOk,
  isWrite,
} from "./history.ts";

/** Each term is compared with all writes. */
const MAX_TERMS = 1000;

/**
 * Checks that two primaries never acknowledge writes at the same time. Each acknowledged write
 * names its `node` and that node's `term`. There were two if a write of one lies between two writes
 * that the other acknowledged in one term:
 *
 *   a, term 1   [write]           [write]
 *   b, term 2            [write]
 *
 * Without terms, this could also be a failover and a failback, so it only makes the result
 * inconclusive. A slow response of a former primary is no anomaly, because its request began before
 * the new primary's first write had ended.
 */
export function checkSinglePrimary(history: History): CheckResult {
  const acknowledged = history.filter((operation) => isWrite(operation) && isOk(operation));
  const writes = acknowledged
    .filter(({ node }) => node !== undefined)
    .sort((a, b) => a.invokedMs - b.invokedMs);

  const unproven: string[] = [];
  if (writes.length < acknowledged.length) {
    unproven.push(
      "not every acknowledged write names its node, so there may have been two primaries",
    );
  }

  const terms = Map.groupBy(writes, ({ node, term }) => JSON.stringify([node, term]));
  if (terms.size > MAX_TERMS) {
    return {
      anomalies: [],
      unproven: [`the writes name more than ${MAX_TERMS} different nodes and terms`],
    };
  }

  for (const own of terms.values()) {
    const overlap = findOverlap(own, writes);
    if (!overlap) continue;
    const { before, other, after } = overlap;
    if (before.term === undefined) {
      unproven.push(
        `${before.node} acknowledged writes before and after ${other.node}; without a term, that may have been a failback`,
      );
      continue;
    }

    // Behind a Service, clients know both by the same address.
    const who =
      before.node === other.node
        ? `two servers at ${before.node}`
        : `${before.node} and ${other.node}`;
    const summary = `${who} both acknowledged writes as the primary`;
    const period = getPeriod([other, own.at(-1) ?? after]);
    return {
      anomalies: [{ kind: "two-primaries", summary, operations: [before, other, after], period }],
      unproven,
    };
  }

  return { anomalies: [], unproven };
}

/**
 * @param own the writes of one node in one term. Like `all`, they are in the order of their
 *   invocations
 */
function findOverlap(
  own: History,
  all: History,
): Record<"before" | "other" | "after", ClientOperation> | undefined {
  const members = new Set(own);
  const { fromMs } = getPeriod(own);
  const lastInvokedMs = own.at(-1)?.invokedMs ?? fromMs;
  const other = all.find(
    (write) => !members.has(write) && write.invokedMs > fromMs && write.completedMs < lastInvokedMs,
  );
  if (!other) return undefined;
  const before = own.findLast(({ completedMs }) => completedMs < other.invokedMs);
  const after = own.find(({ invokedMs }) => invokedMs > other.completedMs);
  return before && after && { before, other, after };
}
