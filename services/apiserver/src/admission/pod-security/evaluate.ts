import { BASELINE } from "./baseline.ts";
import type { Check, Finding, Subject } from "./check.ts";
import { getMinorVersion, type LevelVersion } from "./policy.ts";
import { RESTRICTED } from "./restricted.ts";

/**
 * Returns everything about the pod that the level forbids. Findings of the baseline level come
 * first.
 */
export function findViolations(levelVersion: LevelVersion, subject: Subject): Finding[] {
  if (levelVersion.level === "privileged") return [];
  const minor = getMinorVersion(levelVersion);
  const appliesToVersion = (check: Check) => minor >= check.since;
  const stricter = levelVersion.level === "restricted" ? RESTRICTED.filter(appliesToVersion) : [];
  const overridden = new Set(stricter.flatMap(({ overrides }) => overrides ?? []));
  return [
    ...BASELINE.filter((check) => appliesToVersion(check) && !overridden.has(check.id)),
    ...stricter,
  ]
    .map((check) => check.find(subject, minor))
    .filter((finding) => finding !== undefined);
}

/**
 * Describes findings, such as `privileged (container "c" must not set …), host namespaces
 * (hostNetwork=true)`.
 */
export const formatDetails = (findings: readonly Finding[]): string =>
  findings
    .map(({ reason, detail }) => (detail === "" ? reason : `${reason} (${detail})`))
    .join(", ");

export const formatReasons = (findings: readonly Finding[]): string =>
  findings.map(({ reason }) => reason).join(", ");
