import { isConditionTrue, type Stored } from "@flotilla/api";
import { faultKind } from "@flotilla/chaos-experiment";
import { desiredState } from "./lifecycle.ts";
import type { ChaosObject, WorkflowObject } from "./types.ts";

/**
 * Returns whether a fault is finished: it was instantaneous, it has expired and been healed, or it
 * found no target.
 */
export function isFaultFinished(kind: string, object: Stored<ChaosObject>, nowMs: number): boolean {
  const { status, spec } = object;
  if (!status) return false;
  const records = status.experiment.containerRecords;
  if (!records) return true;
  const isInstant = faultKind(kind).isInstant(spec);
  if (isInstant) return records.every(({ phase }) => phase === "Injected");
  const desired = desiredState(object, nowMs, { isInstant });
  return (
    desired.phase === "Stop" &&
    desired.why === "over" &&
    records.every(({ phase }) => phase === "Not Injected")
  );
}

export const isWorkflowFinished = ({ status }: WorkflowObject): boolean =>
  isConditionTrue(status?.conditions, "Accomplished");
