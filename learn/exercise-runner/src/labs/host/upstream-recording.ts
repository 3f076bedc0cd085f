// What a lab has observed with upstream's components and kubelet. It is the lab's test of whether
// Flotilla's components fail in the same way.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { jsonEqual } from "@flotilla/api";
import type { Lab, Run } from "@flotilla/exercises/labs";
import { LabError } from "../errors.ts";

export interface UpstreamRecording {
  /** Names upstream's components and their versions. */
  distribution: string;
  /** The facts that have `compare`, by name. */
  recorded: Record<string, unknown>;
}

const getPath = (labDir: string): string => join(labDir, "upstream.json");

export const listComparedFacts = ({ spec }: Lab) =>
  spec.steps.flatMap(({ record }) => record).filter(({ compare }) => compare !== undefined);

/** @throws LabError if the lab has no readable recording */
export function readRecording(labDir: string): UpstreamRecording {
  try {
    const { distribution, recorded } = JSON.parse(readFileSync(getPath(labDir), "utf8"));
    return { distribution, recorded: { ...recorded } };
  } catch (error) {
    throw new LabError(`${getPath(labDir)} can't be read; \`lab test --record\` writes it`, {
      cause: error,
    });
  }
}

export function writeRecording(labDir: string, lab: Lab, run: Run, distribution: string): void {
  const facts = listComparedFacts(lab).map(({ name }) => [name, run.recorded[name]]);
  const recording: UpstreamRecording = { distribution, recorded: Object.fromEntries(facts) };
  writeFileSync(getPath(labDir), `${JSON.stringify(recording, null, 2)}\n`);
}

/**
 * Compares a run with upstream's. Failover shortcuts change durations, so with any of them, only
 * the exact facts are compared.
 * @returns the names of the facts that are alike, and a sentence about each of the others
 */
export function compareWithRecording(
  lab: Lab,
  run: Pick<Run, "recorded" | "failoverShortcuts">,
  upstream: UpstreamRecording,
): { alike: string[]; differences: string[] } {
  const alike: string[] = [];
  const differences: string[] = [];
  for (const { name, compare } of listComparedFacts(lab)) {
    const isDuration = typeof compare === "number";
    if (isDuration && run.failoverShortcuts.length > 0) continue;

    const here = run.recorded[name];
    const there = upstream.recorded[name];
    if (isDuration ? Math.abs(Number(here) - Number(there)) <= compare : jsonEqual(here, there)) {
      alike.push(name);
    } else {
      differences.push(
        `"${name}" is ${JSON.stringify(here)}, but was ${JSON.stringify(there)} on upstream`,
      );
    }
  }
  return { alike, differences };
}
