import { dns1123LabelErrors } from "../../../names.ts";
import type { KubeObject } from "../../../types.ts";

const USED_IN_PODS =
  "this is used in Pod names and hostnames, which can result in surprising behavior; a DNS label is recommended";

/**
 * Warns if a new workload's name isn't a DNS label, because it becomes part of its pods' names and
 * hostnames.
 */
export const podNameWarnings = (obj: KubeObject, old: KubeObject | undefined): string[] =>
  old ? [] : nameWarnings(obj, USED_IN_PODS);

export function nameWarnings(obj: KubeObject, why: string): string[] {
  const problems = dns1123LabelErrors(obj.metadata.name ?? "");
  return problems.length === 0 ? [] : [`metadata.name: ${why}: [${problems.join(" ")}]`];
}
