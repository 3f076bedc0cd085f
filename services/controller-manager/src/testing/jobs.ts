import type { Job } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";

/** Returns a Job that is ready to be created. */
export function newJob(spec: object, name = "work"): Job {
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };
  return { metadata: { name, namespace: "default" }, spec: { template, ...spec } } as Job;
}

/** The status of a finished Job, with the conditions that the API server requires. */
export function finishedStatus(
  type: "Complete" | "Failed",
  nowMs: number,
): NonNullable<Job["status"]> {
  const time = rfc3339(nowMs);
  const conditions = [type === "Complete" ? "SuccessCriteriaMet" : "FailureTarget", type].map(
    (type) => ({
      type,
      status: "True" as const,
    }),
  );
  return { conditions, startTime: time, ...(type === "Complete" && { completionTime: time }) };
}
