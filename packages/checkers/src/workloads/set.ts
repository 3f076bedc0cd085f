import {
  type Anomaly,
  type CheckResult,
  createAnomaly,
  type History,
  isOk,
  lastFinalReads,
  NO_FINAL_READ,
  withoutReplicaReads,
} from "./history.ts";
import { countWas, formatLost, neverWritten } from "./wording.ts";

/**
 * Checks a grow-only set, like Jepsen's `checker/set`. Clients `add` unique integers, and a final
 * `read` returns all elements.
 * An element is missing if no client's last read has it. If only some readers lack it,
 * `findDivergence` names them.
 *
 * | The add | Missing | Present | Present twice |
 * |---------|---------|-------------|------------|
 * | ok      | lost    |             | duplicated |
 * | info    |         |             | duplicated |
 * | fail    |         | resurrected | duplicated |
 */
export function checkSet(history: History): CheckResult {
  const reads = lastFinalReads(history).filter(({ value }) => Array.isArray(value));
  const ofClients = withoutReplicaReads(reads);
  if (ofClients.length === 0) return { anomalies: [], unproven: [NO_FINAL_READ] };

  const elements = new Set<unknown>(ofClients.flatMap(({ value }) => value));
  const copies = reads.map(({ value }) =>
    Map.groupBy<unknown, unknown>([value].flat(), (element) => element),
  );
  const adds = history.filter(({ f }) => f === "add");
  // A read needn't see an add that was still in progress.
  const acknowledged = adds.filter(
    (add) => isOk(add) && ofClients.some((read) => add.completedMs <= read.invokedMs),
  );
  const lost = acknowledged.filter(({ value }) => !elements.has(value));
  const duplicated = adds.filter(({ value }) =>
    copies.some((copy) => (copy.get(value)?.length ?? 0) > 1),
  );
  const resurrected = adds.filter(({ type, value }) => type === "fail" && elements.has(value));
  const attempted = new Set<unknown>(adds.map(({ value }) => value));
  const unknown = [...elements.keys()].filter((element) => !attempted.has(element));
  const unexpected: Anomaly[] =
    unknown.length > 0
      ? [{ kind: "unexpected", summary: neverWritten(unknown), operations: ofClients }]
      : [];
  return {
    anomalies: [
      ...createAnomaly("lost", lost, formatLost(lost.length, acknowledged.length, "write")),
      ...createAnomaly(
        "resurrected",
        resurrected,
        `${countWas(resurrected.length, "write")} reported as failed, but took effect`,
      ),
      ...createAnomaly(
        "duplicated",
        duplicated,
        `${countWas(duplicated.length, "write")} applied more than once`,
      ),
      ...unexpected,
    ],
    unproven: [],
  };
}
