import type { Anomaly, ClientOperation } from "@flotilla/checkers";
import type { Finding, RunResult, WorkloadResult } from "../measure/verdict.ts";

type Quoting = Pick<RunResult, "findings" | "workloads" | "aborted"> & {
  events: { atMs: number; text: string; mark: boolean }[];
};

/** Returns the results that quote a client, a probe or a check, with all of that redacted. */
export function redactResults(
  { findings, workloads, aborted, events }: Quoting,
  redact: (text: string) => string,
): Quoting {
  const redactFinding = ({ reason, output, ...finding }: Finding) => ({
    ...finding,
    reason: redact(reason),
    ...(output && { output: redact(output) }),
  });

  const redactWorkload = (workload: WorkloadResult): WorkloadResult => {
    // An anomaly refers to the same objects as the history.
    const redacted = new Map(
      workload.history.map((each) => [
        each,
        each.error ? { ...each, error: redact(each.error) } : each,
      ]),
    );
    const of = (operations: readonly ClientOperation[]) =>
      operations.map((each) => redacted.get(each) ?? each);

    const redactAnomaly = (anomaly: Anomaly) => ({
      ...anomaly,
      summary: redact(anomaly.summary),
      operations: of(anomaly.operations),
    });

    const { history, anomalies, unproven, clientError } = workload;
    return {
      ...workload,
      history: of(history),
      anomalies: anomalies.map(redactAnomaly),
      unproven: unproven.map(redact),
      ...(clientError && { clientError: redact(clientError) }),
    };
  };

  return {
    findings: findings.map(redactFinding),
    workloads: workloads.map(redactWorkload),
    aborted: aborted && redact(aborted),
    events: events.map((event) => ({ ...event, text: redact(event.text) })),
  };
}
