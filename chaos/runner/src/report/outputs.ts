import type { RunResult } from "../measure/verdict.ts";

/**
 * Returns the deduplicated output of the failed checks of all runs, each with its failure reason.
 */
export function listOutputs(runs: readonly RunResult[]): { reason: string; output: string }[] {
  const all = runs
    .flatMap(({ problems }) => problems)
    .map(({ reason, output = "" }) => ({ reason, output }))
    .filter(({ output }) => output !== "");
  return [...new Map(all.map((each) => [`${each.reason}\n${each.output}`, each])).values()];
}

/**
 * Formats the runs' outputs as plain text. Each line is prefixed, so that it can't be mistaken for
 * a verdict.
 */
export function outputsText(runs: readonly RunResult[]): string {
  return listOutputs(runs)
    .map(
      ({ reason, output }) =>
        `  Output (${reason.split(":")[0]}):\n${output.replace(/^/gm, "    | ")}\n`,
    )
    .join("");
}
