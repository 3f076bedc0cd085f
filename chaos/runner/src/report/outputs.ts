import type { RunResult } from "../measure/verdict.ts";

/** What the failed checks of all runs have printed, each below the reason that it explains. Repetitions are left out. */
export function outputsOf(runs: readonly RunResult[]): { reason: string; output: string }[] {
  const all = runs.flatMap(({ findings }) => findings).flatMap(({ reason, output }) => (output ? [{ reason, output }] : []));
  return [...new Map(all.map((each) => [`${each.reason}\n${each.output}`, each])).values()];
}

/** The outputs as plain text. Each line is marked, so that none can be taken for a verdict. */
export function outputsText(runs: readonly RunResult[]): string {
  return outputsOf(runs)
    .map(({ reason, output }) => `  Output (${reason.split(":")[0]}):\n${output.replace(/^/gm, "    | ")}\n`)
    .join("");
}
