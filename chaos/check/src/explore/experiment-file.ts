import { KUBERNETES_YAML } from "@flotilla/api/yaml.ts";
import { parseYaml } from "@flotilla/api/yaml-file.ts";
import { formatDuration } from "@flotilla/base";
import type { ExperimentWithoutFaults } from "@flotilla/chaos-experiment";
import {
  durationToMs,
  readExperimentWithoutFaults,
  writeExperiment,
} from "@flotilla/chaos-experiment";
import { buildWorkflow, type FaultSchedule, lengthSeconds, scheduleText } from "./schedule.ts";

/** The file that a search begins with. */
export interface Source {
  experiment: ExperimentWithoutFaults;
  /** The file's spec without defaults, which keeps the derived files short. */
  spec: { expect?: object; workloads?: { files?: string[] }[] };
}

/**
 * Parses the file that a search begins with.
 * @param relocate converts a path that is relative to this file to one that is relative to the
 *   derived files
 * @throws ConfigFileError
 */
export function readSource(text: string, name: string, relocate: (path: string) => string): Source {
  const experiment = readExperimentWithoutFaults(text, name);
  const { spec } = parseYaml(text, KUBERNETES_YAML) as Pick<Source, "spec">;
  for (const workload of spec.workloads ?? []) {
    if (workload.files) workload.files = workload.files.map(relocate);
  }
  return { experiment, spec };
}

/** Returns an ordinary experiment file with the faults of a schedule. */
export function experimentFile(
  { experiment, spec }: Source,
  schedule: FaultSchedule,
  seed: number,
): string {
  const text = scheduleText(schedule);
  // The limit counts from the first fault, but its author didn't know how long the faults would
  // last.
  const recovery = formatDuration(
    durationToMs(experiment.spec.expect.recovery) + 1000 * lengthSeconds(schedule),
  );
  return writeExperiment(experiment.metadata.name, {
    ...spec,
    description: `${text.charAt(0).toUpperCase()}${text.slice(1)}.`,
    explore: undefined,
    faults: buildWorkflow(schedule),
    expect: { ...spec.expect, recovery },
    seed,
  });
}
