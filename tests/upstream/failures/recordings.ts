import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { Observation } from "./compare.ts";

/** One line of `results/SIDE.jsonl`. */
export interface Run extends Observation {
  scenario: string;
  /** The components and their versions, as `flotilla status` names them. */
  distribution: string;
}

const locate = (side: string) => new URL(`results/${side}.jsonl`, import.meta.url);

/** @param side "upstream", "kubeadm", "userspace", "nftables", or the name of a shortcut */
export function readRuns(side: string, scenario?: string): Run[] {
  const text = existsSync(locate(side)) ? readFileSync(locate(side), "utf8") : "";
  const runs = text.split("\n").flatMap((line): Run | [] => (line ? JSON.parse(line) : []));
  return runs.filter((run) => scenario === undefined || run.scenario === scenario);
}

/** Replaces the recorded runs of a scenario. */
export function writeRuns(side: string, scenario: string, runs: Run[]): void {
  const all = [...readRuns(side).filter((run) => run.scenario !== scenario), ...runs];
  all.sort((a, b) => a.scenario.localeCompare(b.scenario));
  writeFileSync(locate(side), all.map((run) => `${JSON.stringify(run)}\n`).join(""));
}
