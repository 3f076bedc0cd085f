import { type HorizontalPodAutoscaler, replaceCondition } from "@flotilla/api";
import { type PendingEvent, warning } from "../shared/events.ts";
import type { MetricStatus } from "./measure.ts";
import type { ConditionReason } from "./normalize.ts";

export type Status = NonNullable<HorizontalPodAutoscaler["status"]>;
type ConditionType = "AbleToScale" | "ScalingActive" | "ScalingLimited";

/** Builds the new status of an autoscaler, and collects the events that go with it. */
export class StatusBuilder {
  status: Status;
  readonly events: PendingEvent[] = [];
  private readonly nowMs: number;

  constructor(status: Status | undefined, nowMs: number) {
    this.status = { ...status } as Status;
    this.nowMs = nowMs;
  }

  setCondition(type: ConditionType, value: boolean, { reason, message }: ConditionReason): void {
    const next = { type, status: value ? "True" : "False", reason, message };
    this.status = {
      ...this.status,
      conditions: replaceCondition(this.status.conditions, next, this.nowMs),
    };
  }

  warn(reason: string, message: string): void {
    this.events.push(warning(reason, message));
  }

  /**
   * Sets the replica counts and metrics in the status.
   * @param desired undefined if the desired replica count is unknown and the status keeps its old
   *   one
   */
  setReplicas(current: number, desired: number | undefined, currentMetrics: MetricStatus[]): void {
    const known = desired === undefined ? {} : { desiredReplicas: desired };
    this.status = { ...this.status, currentReplicas: current, ...known, currentMetrics };
  }
}
