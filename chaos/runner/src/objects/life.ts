import type { Stored } from "@flotilla/api";
import { parseDuration, rfc3339 } from "@flotilla/base";
import type { SelectorKey } from "../kinds/fault-kind.ts";
import { type ChaosCondition, type ChaosObject, type ChaosStatus, PAUSE, type TargetRecord } from "./types.ts";

/** Holds the object until its fault is healed. */
export const FINALIZER = "chaos-mesh/records";
/** If a fault can't be healed, its object can't be deleted. This annotation with the value "forced" allows it. */
const CLEAN = "chaos-mesh.chaos-mesh.org/cleanFinalizer";
const EVENTS_MAX = 100;

/** Whether a fault should have its effect now, and when that ends by itself. */
export type Wish = { phase: "Run"; end_ms?: number } | { phase: "Stop"; why: "deleted" | "paused" | "over" };

/**
 * Decides what an object asks for. A duration counts from the creation of the object, and a pause doesn't make it longer.
 * @param now_ms Unix time
 */
export function wishOf({ metadata, spec }: Stored<ChaosObject>, isInstant: boolean, now_ms: number): Wish {
  if (metadata.deletionTimestamp) return { phase: "Stop", why: "deleted" };
  if (isInstant) return { phase: "Run" };
  const end_ms = spec.duration === undefined ? undefined : Date.parse(metadata.creationTimestamp) + parseDuration(spec.duration)!;
  if (end_ms !== undefined && now_ms >= end_ms) return { phase: "Stop", why: "over" };
  if (isPaused({ metadata })) return { phase: "Stop", why: "paused" };
  return end_ms === undefined ? { phase: "Run" } : { phase: "Run", end_ms };
}

export const isPaused = ({ metadata }: Pick<ChaosObject, "metadata">): boolean => metadata.annotations?.[PAUSE] === "true";

/** Whether a deleted object may go. */
export const mayGo = ({ metadata, status }: ChaosObject, isInstant: boolean): boolean =>
  metadata.annotations?.[CLEAN] === "forced" ||
  isInstant ||
  !(status?.experiment.containerRecords ?? []).some(({ phase }) => phase === "Injected");

export const newRecord = (id: string, selectorKey: SelectorKey = "."): TargetRecord => ({
  id,
  selectorKey,
  phase: "Not Injected",
  injectedCount: 0,
  recoveredCount: 0,
  events: [],
});

/** Adds an attempt to inject or heal a fault to the record of its target. @param message what was done, or why it failed */
export function recorded(
  record: TargetRecord,
  operation: "Apply" | "Recover",
  message: string,
  failed: boolean,
  now_ms: number,
): TargetRecord {
  const last = record.events.at(-1);
  // Each change of the status causes another attempt at once, so a failure that repeats is recorded only the first time.
  if (failed && last?.type === "Failed" && last.operation === operation && last.message === message) return record;
  const event = { type: failed ? "Failed" : "Succeeded", operation, message, timestamp: rfc3339(now_ms) } as const;
  const events = [...record.events, event].slice(-EVENTS_MAX);
  if (failed) return { ...record, events };
  return operation === "Apply"
    ? { ...record, events, phase: "Injected", injectedCount: record.injectedCount + 1 }
    : { ...record, events, phase: "Not Injected", recoveredCount: record.recoveredCount + 1 };
}

/** @param records undefined if no target was found @param paused whether the object has the annotation, also after its time is over */
export function statusOf(
  wish: Wish,
  records: readonly TargetRecord[] | undefined,
  paused = wish.phase === "Stop" && wish.why === "paused",
): ChaosStatus {
  const condition = (type: ChaosCondition["type"], isTrue: boolean): ChaosCondition => ({ type, status: isTrue ? "True" : "False" });
  const all = (phase: TargetRecord["phase"]) => records?.every((record) => record.phase === phase) === true;
  return {
    conditions: [
      condition("Selected", records !== undefined && records.length > 0),
      condition("AllInjected", all("Injected")),
      condition("AllRecovered", all("Not Injected")),
      condition("Paused", paused),
    ],
    experiment: { desiredPhase: wish.phase, ...(records ? { containerRecords: [...records] } : {}) },
  };
}
