import { type FieldErrors, parseRequirements } from "@flotilla/api";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { durationToMs } from "../kinds/duration.ts";
import { choice, duration, list, object, text, withDescription } from "../kinds/schema.ts";

export const EXPLORE_ACTIONS = [
  "pod-kill",
  "container-kill",
  "pod-pause",
  "partition",
  "delay",
  "power-off",
] as const;
export type ExploreAction = (typeof EXPLORE_ACTIONS)[number];

/** What `flotilla chaos explore` may draw. */
export interface ExploreSpec {
  targets: { namespace: string; labelSelector: string }[];
  actions: ExploreAction[];
  maxFaults: number;
  maxDuration: string;
}

const target = object(
  {
    namespace: withDescription("The namespace of the pods.", { ...text, default: "default" }),
    labelSelector: withDescription("Selects the pods, such as `app=nats`.", text),
  },
  ["labelSelector"],
);

export const EXPLORE: JsonSchema = object({
  targets: withDescription(
    "Groups of pods to inject faults into, in addition to the candidates of each role.",
    {
      ...list(target),
      maxItems: 20,
      default: [],
    },
  ),
  actions: withDescription("The kinds of faults to draw. Defaults to all.", {
    ...list(choice(...EXPLORE_ACTIONS)),
    minItems: 1,
    default: [...EXPLORE_ACTIONS],
  }),
  maxFaults: withDescription("The maximum number of faults in a schedule.", {
    type: "integer",
    minimum: 1,
    maximum: 20,
    default: 3,
  }),
  maxDuration: withDescription(
    "The maximum duration of a fault. Set it to at least twice the time that a failover takes.",
    {
      ...duration,
      default: "20s",
    },
  ),
});

/** Checks what the schema can't. */
export function validateExplore(
  { targets, maxDuration }: ExploreSpec,
  path: string,
  errors: FieldErrors,
): void {
  for (const [i, { labelSelector }] of targets.entries()) {
    const parsed = parseRequirements(labelSelector);
    if (typeof parsed === "string")
      errors.invalid(`${path}.targets[${i}].labelSelector`, labelSelector, parsed);
  }
  if (durationToMs(maxDuration) < 1000)
    errors.invalid(`${path}.maxDuration`, maxDuration, "must be at least 1s");
}
