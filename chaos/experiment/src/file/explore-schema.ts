import { type FieldErrors, findLabelSelectorProblem } from "@flotilla/api";
import { text } from "@flotilla/api/custom/file-format.ts";
import * as z from "zod";
import { durationToMs } from "../kinds/duration.ts";
import { duration } from "./fields.ts";

export const EXPLORE_ACTIONS = [
  "pod-kill",
  "kill",
  "pause",
  "isolate",
  "partition",
  "delay",
  "slow-disk",
  "disk-faults",
  "power-off",
  "rollout",
  "scale-down",
  "evict",
  "drain",
] as const;
export type ExploreAction = (typeof EXPLORE_ACTIONS)[number];

/** What `flotilla chaos explore` may draw. */
export type ExploreSpec = z.output<typeof EXPLORE>;

const target = z.strictObject({
  namespace: text.default("default").describe("The namespace of the pods."),
  labelSelector: text.describe("Selects the pods, such as `app=nats`."),
});

export const EXPLORE = z.strictObject({
  targets: z
    .array(target)
    .max(20)
    .default([])
    .describe("Groups of pods to inject faults into, in addition to the candidates of each role."),
  actions: z
    .array(z.enum(EXPLORE_ACTIONS))
    .min(1)
    .prefault([...EXPLORE_ACTIONS])
    .describe("The kinds of faults to draw."),
  maxFaults: z
    .int()
    .min(1)
    .max(20)
    .default(3)
    .describe("The maximum number of faults in a schedule."),
  maxDuration: duration
    .default("20s")
    .describe(
      "The maximum duration of a fault. Set it to at least twice the time that a failover takes.",
    ),
});

/** Checks what the schema can't. */
export function validateExplore(
  { targets, maxDuration }: ExploreSpec,
  path: string,
  errors: FieldErrors,
): void {
  for (const [i, { labelSelector }] of targets.entries()) {
    const problem = findLabelSelectorProblem(labelSelector);
    if (problem !== undefined) {
      errors.invalid(`${path}.targets[${i}].labelSelector`, labelSelector, problem);
    }
  }
  if (durationToMs(maxDuration) < 1000) {
    errors.invalid(`${path}.maxDuration`, maxDuration, "must be at least 1s");
  }
}
