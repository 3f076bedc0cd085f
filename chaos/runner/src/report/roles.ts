import { holdersText } from "../roles/tracker.ts";
import type { Run } from "../run/run-once.ts";

/** The maximum number of changes in a role's line, which shows the first ones and the last. */
const MAX_CHANGES = 8;

/**
 * Returns one line for each role and run, with times that count from the first fault: "Role
 * primary: db-0, nobody at 0.4 s, db-1 at 6.0 s".
 */
export function roleLines(runs: readonly Run[]): string[] {
  return runs.flatMap(({ roles, observations: { injectedMs } }, run) =>
    roles.map(({ name, source, changes }) => {
      const parts = changes.map(({ atMs, holders }, i) => {
        return `${holdersText(holders)}${i === 0 ? "" : ` at ${((atMs - injectedMs) / 1000).toFixed(1)} s`}`;
      });
      const omitted = parts.length - MAX_CHANGES;
      if (omitted > 1) parts.splice(MAX_CHANGES - 1, omitted, `${omitted} more changes`);
      const inRun = runs.length > 1 ? ` in run ${run + 1}` : "";
      const attribution = source ? ` (according to ${source})` : "";
      return `Role ${name}${inRun}: ${parts.join(", ") || "never checked"}${attribution}`;
    }),
  );
}
