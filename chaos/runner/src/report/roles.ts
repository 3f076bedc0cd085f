import { holdersText, type RoleHistory } from "../roles/tracker.ts";
import type { Run } from "../run/run-once.ts";
import { escapeXml as e } from "./escape.ts";

/** A line shows the first changes and the last one. */
const CHANGES_MAX = 8;

/** One line for each role and run, with times that count from the first fault: "Role primary: db-0, nobody at 0.4 s, db-1 at 6.0 s". */
export function roleLines(runs: readonly Run[]): string[] {
  return runs.flatMap(({ roles, observations: { injected_ms } }, run) =>
    roles.map(({ name, changes }) => {
      const parts = changes.map(({ at_ms, holders }, i) => {
        return `${holdersText(holders)}${i === 0 ? "" : ` at ${((at_ms - injected_ms) / 1000).toFixed(1)} s`}`;
      });
      const omitted = parts.length - CHANGES_MAX;
      if (omitted > 1) parts.splice(CHANGES_MAX - 1, omitted, `${omitted} more changes`);
      return `Role ${name}${runs.length > 1 ? ` in run ${run + 1}` : ""}: ${parts.join(", ") || "never checked"}`;
    }),
  );
}

/** The lane of a role in the timeline. Each span names its holders, and is red if nobody held the role, or too many did. */
export function roleLane({ name, isShared, changes }: RoleHistory, from_ms: number, to_ms: number): string {
  const percent = (at_ms: number) => (100 * (Math.min(Math.max(at_ms, from_ms), to_ms) - from_ms)) / Math.max(1, to_ms - from_ms);
  const names = [...new Set(changes.map(({ holders }) => holdersText(holders)))];
  const spans = changes.map(({ at_ms, holders }, i) => {
    const text = holdersText(holders);
    const isNormal = holders && (isShared ? holders.length > 0 : holders.length === 1);
    const color = isNormal ? (names.indexOf(text) % 2 === 0 ? "a" : "b") : holders ? "bad" : "soft";
    const left = percent(at_ms);
    const width = percent(changes[i + 1]?.at_ms ?? to_ms) - left;
    return `<span style="left:${left.toFixed(2)}%;width:${width.toFixed(2)}%;background:var(--${color})" title="${e(text)}">${e(text)}</span>`;
  });
  return `<div class="lane"><span title="Who held the role ${e(name)}">${e(name)}</span><div class="holders">${spans.join("")}</div></div>`;
}
