import type { Template, Workflow } from "@flotilla/chaos-experiment";
import { type CatalogFault, isInstant } from "./catalog.ts";

export interface ScheduledFault {
  fault: CatalogFault;
  /** The time since the previous fault has ended, or with `overlaps`, since it has begun. */
  waitSeconds: number;
  /** How long the fault lasts, or 0 if it is instantaneous. */
  durationSeconds: number;
  /**
   * Whether the fault begins while the previous one lasts. That one then doesn't overlap its own
   * predecessor.
   */
  overlaps: boolean;
}

/** Faults in the order in which they begin. The first one neither waits nor overlaps. */
export type FaultSchedule = readonly ScheduledFault[];

/** Returns one line for each fault, such as "after 3s, pause the primary for 10s". */
export const scheduleLines = (schedule: FaultSchedule): string[] =>
  schedule.map(({ fault, waitSeconds, durationSeconds, overlaps }) => {
    const when = overlaps
      ? `${waitSeconds}s into that, `
      : waitSeconds > 0
        ? `after ${waitSeconds}s, `
        : "";
    return `${when}${fault.text}${isInstant(fault) ? "" : ` for ${durationSeconds}s`}`;
  });

export const scheduleText = (schedule: FaultSchedule): string => scheduleLines(schedule).join("; ");

/**
 * Returns the time from the start of the first fault to the end of the last, if no fault has to
 * wait for its target.
 */
export function lengthSeconds(schedule: FaultSchedule): number {
  let startSeconds = 0;
  let endSeconds = 0;
  for (const { waitSeconds, durationSeconds, overlaps } of schedule) {
    startSeconds = (overlaps ? startSeconds : endSeconds) + waitSeconds;
    endSeconds = Math.max(endSeconds, startSeconds + durationSeconds);
  }
  return endSeconds;
}

/** Converts a schedule to the `faults` of an experiment. */
export function buildWorkflow(schedule: FaultSchedule): Workflow {
  const templates: Template[] = [];
  const add = (template: Template): string => {
    templates.push(template);
    return template.name;
  };

  const steps: string[] = [];
  for (const [i, { fault, waitSeconds, durationSeconds, overlaps }] of schedule.entries()) {
    const number = i + 1;
    const { templateType, ...spec } = fault.template;
    const children = [
      ...(waitSeconds > 0
        ? [add({ name: `wait-${number}`, templateType: "Suspend", deadline: `${waitSeconds}s` })]
        : []),
      add({
        name: `${fault.action}-${number}`,
        templateType,
        ...(!isInstant(fault) && { deadline: `${durationSeconds}s` }),
        ...spec,
      }),
    ];

    if (overlaps) {
      const delayed = add({ name: `delayed-${number}`, templateType: "Serial", children });
      steps.push(
        add({
          name: `overlap-${number}`,
          templateType: "Parallel",
          children: [...steps.splice(-1), delayed],
        }),
      );
    } else {
      steps.push(...children);
    }
  }

  const [first = ""] = steps;
  if (steps.length === 1) return { entry: first, templates };
  return {
    entry: "schedule",
    templates: [{ name: "schedule", templateType: "Serial", children: steps }, ...templates],
  };
}
