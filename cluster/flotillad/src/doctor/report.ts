/**
 * The outcome of a check. With a warning the cluster runs, but some features don't work. With an
 * error it can't run.
 */
export type Status = "ok" | "skipped" | "warning" | "error";

export interface Verdict {
  status: Status;
  message: string;
  /** What to do about a warning or an error, one step or alternative per line. */
  remedy: readonly string[];
}

export interface Finding extends Verdict {
  /** The check's name. */
  name: string;
}

export const ok = (message: string): Verdict => ({ status: "ok", message, remedy: [] });
export const skipped = (message: string): Verdict => ({ status: "skipped", message, remedy: [] });
export const warning = (message: string, ...remedy: string[]): Verdict => ({
  status: "warning",
  message,
  remedy,
});
export const error = (message: string, ...remedy: string[]): Verdict => ({
  status: "error",
  message,
  remedy,
});

export const isProblem = ({ status }: Verdict): boolean =>
  status === "warning" || status === "error";

const MARKS: Record<Status, string> = { ok: "✓", skipped: "-", warning: "!", error: "✗" };

/** Formats a finding as "name: message", with the remedy indented below it. */
export const formatFinding = ({ name, message, remedy }: Finding): string =>
  [`${name}: ${message}`, ...remedy.map((line) => `     ${line}`)].join("\n");

/** Formats the output of `flotilla doctor`. */
export function formatReport(findings: readonly Finding[], format: "text" | "json"): string {
  const errors = findings.filter(({ status }) => status === "error").length;
  const warnings = findings.filter(({ status }) => status === "warning").length;
  if (format === "json") {
    return `${JSON.stringify({ errors, warnings, checks: findings }, null, 2)}\n`;
  }
  const lines = findings.map((finding) => ` ${MARKS[finding.status]} ${formatFinding(finding)}\n`);
  return `${lines.join("")}\n${summary(errors, warnings)}\n`;
}

function summary(errors: number, warnings: number): string {
  const count = (n: number, what: string) => `${n} ${what}${n === 1 ? "" : "s"}`;
  if (errors > 0) {
    return `${count(errors, "error")} and ${count(warnings, "warning")}. The cluster can't run on this host yet.`;
  }
  if (warnings > 0) {
    return `${count(warnings, "warning")}. The cluster can run on this host, with these limitations.`;
  }
  return "No problems found.";
}
