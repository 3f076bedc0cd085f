import { isConditionTrue, type Stored } from "@flotilla/api";
import { FAULT_KINDS } from "../kinds/index.ts";
import { wishOf } from "./life.ts";
import type { ChaosObject, WorkflowObject } from "./types.ts";

/** Whether a fault will never have an effect again: it struck at once, its time is over and it is healed, or it found no target. */
export function isFaultFinished(kind: string, object: Stored<ChaosObject>, now_ms: number): boolean {
  const { status, spec } = object;
  if (!status) return false;
  const records = status.experiment.containerRecords;
  if (!records) return true;
  const isInstant = FAULT_KINDS.find(({ name }) => name === kind)!.isInstant(spec);
  if (isInstant) return records.every(({ phase }) => phase === "Injected");
  const wish = wishOf(object, isInstant, now_ms);
  return wish.phase === "Stop" && wish.why === "over" && records.every(({ phase }) => phase === "Not Injected");
}

export const isWorkflowFinished = ({ status }: WorkflowObject): boolean => isConditionTrue(status?.conditions, "Accomplished");
