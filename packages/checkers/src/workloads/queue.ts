import { type Anomaly, type CheckResult, createAnomaly, type History, isOk } from "./history.ts";
import { countUnknown, countWas, formatLost, neverWritten } from "./wording.ts";

/**
 * Checks that every message of a queue is delivered exactly once, in any order, like Jepsen's
 * `checker/total-queue`. Clients `enqueue` unique integers and `dequeue` them. A final dequeue that
 * returns null shows that the queue is drained.
 *
 * Each dequeue with an unknown outcome may have consumed one message, so if no more than that are
 * missing, the history proves neither that they were lost nor that they weren't.
 */
export function checkQueue(history: History): CheckResult {
  const enqueues = history.filter(({ f }) => f === "enqueue");
  const dequeues = history.filter(({ f }) => f === "dequeue");
  const received = dequeues.filter((dequeue) => isOk(dequeue) && dequeue.value !== null);
  const deliveries = Map.groupBy(received, ({ value }) => value);
  const drained = dequeues.findLast(
    (dequeue) => isOk(dequeue) && dequeue.final && dequeue.value === null,
  );

  const acknowledged = enqueues.filter(
    (enqueue) => drained && isOk(enqueue) && enqueue.completedMs <= drained.invokedMs,
  );
  const missing = acknowledged.filter(({ value }) => !deliveries.has(value));
  const excused = dequeues.filter(({ type }) => type === "info").length;
  const lost = missing.length > excused ? missing : [];
  const lostSummary = `${excused > 0 ? "at least " : ""}${formatLost(missing.length - excused, acknowledged.length, "message")}`;

  const repeated = [...deliveries.values()].filter(({ length }) => length > 1);
  const resurrected = enqueues.filter(
    ({ type, value }) => type === "fail" && deliveries.has(value),
  );
  const attempted = new Set(enqueues.map(({ value }) => value));
  const unexpected = received.filter(({ value }) => !attempted.has(value));

  const unproven = drained
    ? []
    : ["the queue was not drained in the end, so it is unknown whether messages were lost"];
  if (missing.length > 0 && lost.length === 0) {
    unproven.push(
      `${countWas(missing.length, "acknowledged message")} never delivered; ${countUnknown(excused, "dequeue")} could hide that loss`,
    );
  }

  return {
    anomalies: [
      ...createAnomaly("lost", lost, lostSummary),
      ...findBlindClients(dequeues, acknowledged),
      ...createAnomaly(
        "resurrected",
        resurrected,
        `${countWas(resurrected.length, "message")} reported as failed, but delivered`,
      ),
      ...createAnomaly(
        "duplicated",
        repeated.flat(),
        `${countWas(repeated.length, "message")} delivered more than once`,
      ),
      ...createAnomaly(
        "unexpected",
        unexpected,
        neverWritten(unexpected.map(({ value }) => value)),
      ),
    ],
    unproven,
  };
}

/**
 * Finds the clients for which the queue was empty in the end, although others received acknowledged
 * messages afterward.
 */
function findBlindClients(dequeues: History, acknowledged: History): Anomaly[] {
  const messages = new Set(acknowledged.map(({ value }) => value));
  const finals = dequeues.filter((dequeue) => dequeue.final && isOk(dequeue));

  const anomalies: Anomaly[] = [];
  for (const [client, own] of Map.groupBy(finals, ({ client }) => client)) {
    const last = own.at(-1);
    if (last?.value !== null) continue;
    const later = finals.filter(
      ({ value, invokedMs }) => messages.has(value) && invokedMs >= last.completedMs,
    );
    const summary = `${client} did not converge (${countWas(later.length, "message")} delivered after it had found the queue empty)`;
    if (later.length > 0) anomalies.push({ kind: "diverged", summary, operations: [last] });
  }
  return anomalies;
}
