// Under which conditions an experiment ran, and how to repeat it.

import { shellQuote } from "@flotilla/base";
import { loadText } from "@flotilla/process";
import { unsyncedWrites } from "../measure/power.ts";
import type { Outcome } from "../run/run-all.ts";
import type { Story } from "./story.ts";
import type { Fact } from "./writers/text.ts";

/** A file that is needed to repeat an experiment. The experiment's own comes first. */
export interface SourceFile {
  /** The path of the file, relative to the experiment's directory. */
  name: string;
  text: string;
}

/**
 * Names the failover shortcuts that were on (docs/guides/failover.md), because recovery times mean
 * little without them.
 */
export const shortcutsText = (names: readonly string[]): string => names.join(", ") || "none";

const USERSPACE_CAVEAT =
  "Connections to Services went through the userspace proxy. Unlike in production, connecting to a dead endpoint succeeds at first, " +
  "and connections end with kube-proxy. Set spec.proxyMode to nftables to rule that out.";

/**
 * Returns whether an experiment may involve Services. An application's own connections are
 * invisible here, so any experiment on an application counts.
 */
function mayUseServices({ spec }: Outcome["experiment"]): boolean {
  const isAboutCluster = ({ ready }: (typeof spec.steadyState)[number]) =>
    ready?.kind === "Node" || ready?.namespace === "kube-system";
  return (
    !spec.steadyState.every(isAboutCluster) ||
    spec.load.some(({ http, container }) => http || container) ||
    spec.workloads.length + spec.checks.length > 0 ||
    spec.faults.templates.some(({ templateType }) => ["StatusCheck", "Task"].includes(templateType))
  );
}

/** Returns what belongs next to the verdict if traffic has crossed the userspace proxy. */
export const findCaveat = ({ proxyMode, experiment }: Outcome): string | undefined =>
  proxyMode === "userspace" && mayUseServices(experiment) ? USERSPACE_CAVEAT : undefined;

/** Describes how close the cluster was to production. No verdict should be read without this. */
export function fidelity({
  distribution,
  failoverShortcuts,
  flags,
  proxyMode,
  runs,
}: Outcome): Fact[] {
  const defaults = `kubeadm's timeouts${flags.length > 0 ? ", unless the flags change them" : ""}`;
  const timing = failoverShortcuts.length > 0 ? "faster than production" : defaults;
  const power = unsyncedWrites(runs.flatMap(({ impacts }) => impacts));
  const conditions: Fact[] = [
    ["Components", distribution],
    ["Failover shortcuts", `${shortcutsText(failoverShortcuts)} (${timing})`],
  ];
  if (flags.length > 0) conditions.push(["Flags", flags.join(", ")]);
  if (proxyMode) conditions.push(["Proxy mode", proxyMode]);
  return power ? [...conditions, ["Power failure", power.text]] : conditions;
}

export function conditions(outcome: Outcome, { featured: { run } }: Story): Fact[] {
  const nodes = [...Map.groupBy(outcome.nodes, ({ role }) => role)].map(
    ([role, { length }]) => `${length} ${role.replace("-", " ")} node${length === 1 ? "" : "s"}`,
  );
  const all: Fact[] = [
    ...fidelity(outcome),
    ["Cluster", nodes.join(", ")],
    ["Images", run.logs.images.join(", ")],
    ["Snapshot", outcome.experiment.spec.snapshot ?? ""],
    ["Blocked", outcome.blockedEgress ?? ""],
    ["Host", `${run.load.isBusy ? "busy; " : ""}${loadText(run.load)}`],
  ];
  return all.filter(([, text]) => text);
}

/**
 * Returns the command that repeats the featured run, or all runs if they passed. It is run in the
 * directory of the files.
 */
export function replayCommand(
  { experiment, verdict }: Outcome,
  { featured, runs }: Story,
  files: readonly SourceFile[],
): string {
  const file = files[0]?.name ?? `${experiment.metadata.name}.yaml`;
  const count = verdict === "passed" ? runs.length : 1;
  const fileArgument = /^[\w.-]+$/.test(file) ? file : shellQuote(file);
  return `flotilla chaos run ${fileArgument} --seed ${featured.run.seed} --runs ${count}`;
}
