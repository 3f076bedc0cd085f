// What all formats of the report have in common.

import { KUBERNETES_YAML } from "@flotilla/api/yaml.ts";
import type { Verdict } from "@flotilla/chaos-runner";
import { type Fact, formatCount } from "@flotilla/chaos-runner";
import type { BlockedDestination } from "@flotilla/rpc/control";
import { stringify } from "yaml";
import type { Patch } from "../diagnoses/diagnosis.ts";
import { type Finding, listFlaws, type ScenarioResult } from "../run/result.ts";

export interface Report {
  /** The application's name. */
  name: string;
  date: string;
  verdict: Verdict;
  /** The workloads, requests and calls. */
  plan: Fact[];
  /** The conditions under which the check ran: the cluster's components and their timing. */
  conditions: Fact[];
  /** Notes about the limits of the check, such as what it has skipped. */
  notes: string[];
  /** What the application has tried to reach outside its cluster. A note lists them too. */
  blockedEgress: BlockedDestination[];
  results: ScenarioResult[];
  findings: Finding[];
}

export interface PatchFile extends Patch {
  /** The path of the file, relative to the report's directory. */
  path: string;
}

/** Returns the files for a finding's patches, or none unless the patches are proved. */
export function listPatchFiles({ id, cause, proof }: Finding): PatchFile[] {
  const patches = proof?.isProved ? (cause.patches ?? []) : [];
  return patches.map((patch) => {
    const suffix = patches.length > 1 ? `-${patch.object.kind?.toLowerCase()}` : "";
    return { ...patch, path: `patches/${id}${suffix}.yaml` };
  });
}

/**
 * Formats a patch as YAML. It leaves out the namespace `default`, which manifests usually don't
 * name.
 */
export function formatPatch({ object }: Patch): string {
  const { name, namespace } = object.metadata;
  const metadata = namespace === "default" ? { name } : { name, namespace };
  return stringify({ ...object, metadata }, { ...KUBERNETES_YAML, aliasDuplicateObjects: false });
}

/** Returns the command that applies a patch to a running application. */
export function formatPatchCommand({ type, object }: Patch, path: string): string {
  const { kind = "", metadata } = object;
  if (type === "new") return `kubectl apply -f ${path}`;
  const namespace = metadata.namespace === "default" ? "" : ` -n ${metadata.namespace}`;
  return `kubectl${namespace} patch ${kind.toLowerCase()} ${metadata.name} --patch-file ${path}`;
}

export function buildHeadline({ verdict, findings, results }: Report): string {
  const scenarios = formatCount(results.length, "scenario");
  const open = findings.filter(({ cause }) => !cause.accepted);
  const accepted = findings.length - open.length;
  const unclear = results.filter((result) => result.verdict === "inconclusive").length;
  const proved = open.filter(({ proof }) => proof?.isProved).length;

  return [
    `${open.length > 0 ? formatCount(open.length, "finding") : "no finding"} in ${scenarios}`,
    ...(proved > 0 ? [`${proved} with a proved patch`] : []),
    ...(accepted > 0 ? [`${accepted} accepted`] : []),
    ...(unclear > 0 ? [`${formatCount(unclear, "scenario")} without a verdict`] : []),
    ...(verdict === "aborted" ? ["before the check was interrupted"] : []),
  ].join(", ");
}

/** Formats a scenario's failed requests as "93 of 870", or "93 of 870 (2 unavoidable)". */
export function formatFailures({ failedRequests, requests, causes }: ScenarioResult): string {
  if (requests === 0) return "-";
  const unavoidable = causes
    .filter(({ isUnavoidable }) => isUnavoidable)
    .reduce((sum, { failures }) => sum + failures.length, 0);
  const share = unavoidable === failedRequests ? "unavoidable" : `${unavoidable} unavoidable`;
  return `${failedRequests} of ${requests}${unavoidable > 0 ? ` (${share})` : ""}`;
}

/** Summarizes a result in one line: the causes that are flaws, and the remark if it has one. */
export const summarizeResult = (result: ScenarioResult): string =>
  [
    ...listFlaws(result).map(({ name, workload, accepted }) => {
      const where = workload && workload !== result.scenario.target ? ` (${workload})` : "";
      return `${name}${where}${accepted ? ", accepted" : ""}`;
    }),
    ...(result.remark ? [result.remark] : []),
  ].join("; ");

export const formatTitle = ({ cause: { name, workload } }: Finding): string =>
  workload ? `${name} (${workload})` : name;

/** Returns the details that a report shows below a finding's cause. */
export function listDetails({ cause, proof, result, scenarios, wasHidden }: Finding): Fact[] {
  const others = scenarios.filter((name) => name !== result.scenario.name);
  const facts: Fact[] = [
    ["Hidden", wasHidden ? "It only appears once the patches above are applied." : ""],
    ["Also in", others.join(", ")],
    ["Accepted", cause.accepted ?? ""],
    ["Fix", cause.accepted ? "" : (cause.advice ?? "")],
  ];

  if (proof?.isProved && proof.after) {
    const change = `${formatFailures(result)} requests failed without the patches, and ${formatFailures(proof.after)} with them`;
    const isBlocked = result.outcome?.runs[0]?.problems.some(({ blocked }) => blocked);
    facts.push(["Proved", `${change}.${isBlocked ? " The operation now completes." : ""}`]);
  } else if (proof) {
    facts.push(["Not proved", `${proof.problem}.`]);
  }
  return facts.filter(([, text]) => text);
}
