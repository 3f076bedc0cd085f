import type { Anomaly, ClientOperation } from "@flotilla/checkers";
import type { ClientWorkloadResult, Problem, RunResult } from "../measure/verdict.ts";

type Quoting = Pick<RunResult, "problems" | "workloads" | "aborted"> & {
  events: { atMs: number; text: string; mark: boolean }[];
};

/** Returns the results that quote a client, a probe or a check, with all of that redacted. */
export function redactResults(
  { problems, workloads, aborted, events }: Quoting,
  redact: (text: string) => string,
): Quoting {
  const redactProblem = ({ reason, output, ...problem }: Problem) => ({
    ...problem,
    reason: redact(reason),
    ...(output && { output: redact(output) }),
  });

  const redactWorkload = (workload: ClientWorkloadResult): ClientWorkloadResult => {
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
    problems: problems.map(redactProblem),
    workloads: workloads.map(redactWorkload),
    aborted: aborted && redact(aborted),
    events: events.map((event) => ({ ...event, text: redact(event.text) })),
  };
}
