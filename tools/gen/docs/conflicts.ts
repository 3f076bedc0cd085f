import { CONFLICTS } from "../../../packages/cluster-spec/src/conflicts.ts";
import { code, table } from "./markdown.ts";

/** Formats the flags in a name as code, with their values. */
const formatOption = (name: string): string =>
  name.startsWith("--") ? name.split(" with ").map(code).join(" with ") : name;

/** Formats the table of the cluster's options that can't be combined. */
export function formatConflictTable(): string {
  const rows = CONFLICTS.map(({ option, excludes, reason }) => [
    formatOption(option),
    excludes.map(formatOption).join(", "),
    reason,
  ]);
  return table(["Option", "Can't be combined with", "Reason"], rows);
}
