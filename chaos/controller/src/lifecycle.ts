import type { Stored } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type { SelectorKey } from "@flotilla/chaos-experiment";
import { durationToMs } from "@flotilla/chaos-experiment";
import {
  type ChaosCondition,
  type ChaosObject,
  type ChaosStatus,
  PAUSE,
  type TargetRecord,
} from "./types.ts";

/** The finalizer that blocks deletion until the fault is healed. */
export const FINALIZER = "chaos-mesh/records";
/**
 * If a fault can't be healed, its object can't be deleted. This annotation with the value "forced"
 * allows it.
 */
const CLEAN_FINALIZER = "chaos-mesh.chaos-mesh.org/cleanFinalizer";
const MAX_EVENTS = 100;

/** Whether a fault should be active now, and when it expires. */
export type DesiredState =
  { phase: "Run"; endMs?: number } | { phase: "Stop"; why: "deleted" | "paused" | "over" };

/**
 * Computes an object's desired state. A duration counts from the object's creation, and pausing
 * doesn't extend it.
 * @param nowMs Unix time
 */
export function desiredState(
  { metadata, spec }: Stored<ChaosObject>,
  nowMs: number,
  { isInstant }: { isInstant: boolean },
): DesiredState {
  if (metadata.deletionTimestamp) return { phase: "Stop", why: "deleted" };
  if (isInstant) return { phase: "Run" };
  const endMs =
    spec.duration === undefined
      ? undefined
      : Date.parse(metadata.creationTimestamp) + durationToMs(spec.duration);
  if (endMs !== undefined && nowMs >= endMs) return { phase: "Stop", why: "over" };
  if (isPaused({ metadata })) return { phase: "Stop", why: "paused" };
  return endMs === undefined ? { phase: "Run" } : { phase: "Run", endMs };
}

export const isPaused = ({ metadata }: Pick<ChaosObject, "metadata">): boolean =>
  metadata.annotations?.[PAUSE] === "true";

/** Returns whether the finalizer of a deleted object can be removed. */
export const canRemoveFinalizer = (
  { metadata, status }: ChaosObject,
  { isInstant }: { isInstant: boolean },
): boolean =>
  metadata.annotations?.[CLEAN_FINALIZER] === "forced" ||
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

/**
 * Adds an attempt to inject or heal a fault to the record of its target.
 * @param message what was done, or why it failed
 */
export function recordAttempt(
  record: TargetRecord,
  operation: "Apply" | "Recover",
  message: string,
  nowMs: number,
  { failed }: { failed: boolean },
): TargetRecord {
  const last = record.events.at(-1);
  // Each status change triggers an immediate retry, so a repeated failure is only recorded once, to
  // avoid a hot loop.
  if (
    failed &&
    last?.type === "Failed" &&
    last.operation === operation &&
    last.message === message
  ) {
    return record;
  }
  const event = {
    type: failed ? "Failed" : "Succeeded",
    operation,
    message,
    timestamp: rfc3339(nowMs),
  } as const;
  const events = [...record.events, event].slice(-MAX_EVENTS);
  if (failed) return { ...record, events };
  return operation === "Apply"
    ? { ...record, events, phase: "Injected", injectedCount: record.injectedCount + 1 }
    : { ...record, events, phase: "Not Injected", recoveredCount: record.recoveredCount + 1 };
}

/**
 * Builds the status of a fault's object.
 * @param records undefined if no target was found
 * @param paused whether the object has the annotation, even after it has expired
 */
export function buildChaosStatus(
  desired: DesiredState,
  records: readonly TargetRecord[] | undefined,
  paused = desired.phase === "Stop" && desired.why === "paused",
): ChaosStatus {
  const condition = (type: ChaosCondition["type"], isTrue: boolean): ChaosCondition => ({
    type,
    status: isTrue ? "True" : "False",
  });
  const all = (phase: TargetRecord["phase"]) =>
    records?.every((record) => record.phase === phase) === true;
  return {
    conditions: [
      condition("Selected", records !== undefined && records.length > 0),
      condition("AllInjected", all("Injected")),
      condition("AllRecovered", all("Not Injected")),
      condition("Paused", paused),
    ],
    experiment: {
      desiredPhase: desired.phase,
      ...(records ? { containerRecords: [...records] } : {}),
    },
  };
}
