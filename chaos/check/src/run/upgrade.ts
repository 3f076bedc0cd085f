// Runs the scenarios that involve the old version of an application.
import { isDeepStrictEqual } from "node:util";
import { type KubeObject, matchesLabels } from "@flotilla/api";
import { type Clock, errorMessage } from "@flotilla/base";
import type { Copies, Copy } from "../copies/copies.ts";
import { Release } from "../copies/release.ts";
import type { ObservedRelease } from "../diagnoses/diagnosis.ts";
import { UPGRADE_CAUSES } from "../diagnoses/index.ts";
import { type Behavior, isBuiltIn, listContainers, type Workload } from "../model/application.ts";
import { changesVersion, type Scenario } from "../model/scenario.ts";
import type { Upgrade } from "../model/upgrade.ts";
import { type Finding, listFindingIds, reportNoRun, type ScenarioResult } from "./result.ts";
import { runScenario, type ScenarioDeps, type VersionChange } from "./run-scenario.ts";

/** A copy of the old version that works, with the requests that it serves. */
export interface OldCopy {
  copy: Copy;
  behavior: Behavior;
}

export interface UpgradeDeps {
  clock: Clock;
  copies: Copies;
  hookTimeoutMs: number;
  /** @throws Error if the copy doesn't start or respond. It has been removed then */
  deployOld: (objects: readonly KubeObject[]) => Promise<OldCopy>;
  createScenarioDeps: (behavior: Behavior) => ScenarioDeps;
  onResult: (result: ScenarioResult) => void;
  signal: AbortSignal;
}

const isSameWorkload = (a: Workload, b: Workload): boolean =>
  a.kind === b.kind && a.namespace === b.namespace && a.name === b.name;

/** Returns a workload as a change of the version has it: pods start as `to` says, and stop as `from` says. */
function combine(from: Workload, to: Workload): Workload {
  const object = structuredClone(to.object);
  const { spec } = object.spec.template;
  if (spec) {
    spec.terminationGracePeriodSeconds =
      from.object.spec.template.spec?.terminationGracePeriodSeconds;
    for (const container of spec.containers) {
      const old = listContainers(from).find(({ name }) => name === container.name);
      if (old) container.lifecycle = old.lifecycle;
    }
  }
  return { ...to, object };
}

/** Lists the workloads of both versions. */
export function combineWorkloads(from: readonly Workload[], to: readonly Workload[]): Workload[] {
  const kept = to.map((workload) => {
    const old = from.find((each) => isSameWorkload(each, workload));
    return old ? combine(old, workload) : workload;
  });
  return [...kept, ...from.filter((old) => !to.some((each) => isSameWorkload(each, old)))];
}

/** Lists the Services whose new definition doesn't fit the pods that were running. */
export function listChangedServices(
  from: readonly Workload[],
  to: readonly Workload[],
): ObservedRelease["changedServices"] {
  const changed: ObservedRelease["changedServices"] = [];
  for (const workload of from) {
    const labels = workload.object.spec.template.metadata?.labels;
    const declared = listContainers(workload).flatMap(({ ports = [] }) => ports);
    const resolve = (port: number | string | undefined) =>
      typeof port === "string" ? declared.find(({ name }) => name === port)?.containerPort : port;
    const listTargets = ({ spec }: Workload["services"][number]) =>
      (spec?.ports ?? []).map(({ targetPort }) => resolve(targetPort));

    for (const old of workload.services) {
      const service = to
        .flatMap(({ services }) => services)
        .find(({ metadata }) => metadata.uid === old.metadata.uid);
      if (!service || isDeepStrictEqual(service.spec, old.spec)) continue;

      const found = { service: old.metadata.name, workload: workload.id };
      if (!matchesLabels(service.spec?.selector ?? {}, labels)) {
        changed.push({ ...found, field: "selector" });
      } else if (listTargets(old).some((port) => !listTargets(service).includes(port))) {
        changed.push({ ...found, field: "targetPort" });
      }
    }
  }
  return changed;
}

async function runChange(
  scenario: Scenario,
  { copy, behavior }: OldCopy,
  { oldObjects, newObjects, prunes, usesRevision }: Upgrade,
  deps: UpgradeDeps,
): Promise<ScenarioResult> {
  const { clock, copies } = deps;
  const { placement } = copy;
  const startMs = clock.monotonic();
  const input =
    scenario.type === "upgrade"
      ? ({ event: "upgrade", from: oldObjects, to: newObjects } as const)
      : ({ event: "rollback", from: newObjects, to: oldObjects } as const);
  const release = new Release(
    { ...input, prunes, usesRevision, hookTimeoutMs: deps.hookTimeoutMs },
    placement,
    copies,
  );

  const before = await copies.listWorkloads(placement);
  const change: VersionChange = {
    apply: (operationDeps) => release.run(operationDeps),
    async observe() {
      const after = await copies.listWorkloads(placement);
      return {
        release: { ...release.record, changedServices: listChangedServices(before, after) },
        workloads: combineWorkloads(before, after),
      };
    },
  };

  // The steady state only has the workloads that must be ready both before and afterward.
  const workloads = before.filter(
    (workload) =>
      !isBuiltIn(workload) ||
      input.to.some(
        ({ kind, metadata }) => kind === workload.kind && metadata.name === workload.name,
      ),
  );
  const scenarioDeps = deps.createScenarioDeps(behavior);
  const result = await runScenario(scenario, { placement, workloads }, scenarioDeps, change);
  deps.signal.throwIfAborted();
  return { ...result, wasAlone: true, durationMs: clock.monotonic() - startMs };
}

/**
 * Installs the old version, upgrades it, and rolls it back if that is one of the scenarios. No other
 * copy may exist meanwhile.
 * @throws Error if interrupted
 */
export async function runUpgrade(
  scenarios: readonly Scenario[],
  upgrade: Upgrade,
  deps: UpgradeDeps,
): Promise<ScenarioResult[]> {
  const results: ScenarioResult[] = [];
  const add = (result: ScenarioResult) => {
    results.push(result);
    deps.onResult(result);
  };
  const skip = (scenario: Scenario, remark: string, { hasFailedToStart = false } = {}) =>
    add({ ...reportNoRun(scenario, remark), hasFailedToStart, wasAlone: true, durationMs: 0 });

  let old: OldCopy;
  try {
    old = await deps.deployOld(upgrade.oldObjects);
  } catch (error) {
    deps.signal.throwIfAborted();
    const remark = `the old version doesn't work: ${errorMessage(error)}`;
    for (const scenario of scenarios) skip(scenario, remark, { hasFailedToStart: true });
    return results;
  }

  for (const scenario of scenarios) {
    const run = results.at(-1)?.outcome?.runs[0];
    const isHealthy =
      run?.hasRecovered && !run.aborted && !run.problems.some((each) => each.blocked);
    if (scenario.type === "upgrade" || isHealthy) {
      add(await runChange(scenario, old, upgrade, deps));
    } else {
      skip(scenario, "it wasn't tried, because the upgrade didn't end in a working application");
    }
  }
  await deps.copies.remove(old.copy.placement);
  return results;
}

/** Returns whether a finding can only exist between two versions. */
export const isOnlyInUpgrade = ({ cause }: Finding): boolean => UPGRADE_CAUSES.includes(cause.name);

/**
 * Returns the scenario in which the old version would show a finding, or undefined if it can't have
 * it. An upgrade's pods stop as they do in a rollout of the old version.
 * @param available the scenarios of the old version
 */
export function chooseComparison(
  { cause, result }: Finding,
  available: readonly Scenario[],
): Scenario | undefined {
  if (!changesVersion(result.scenario)) {
    return available.find(({ name }) => name === result.scenario.name);
  }
  return available.find(({ type, target }) => type === "rollout" && target === cause.workload);
}

/**
 * Returns whether a finding is new.
 * @param old the result of its comparison, if it has one
 * @param workloads those of the old version
 */
export function judgeAge(
  { id, cause }: Finding,
  old: ScenarioResult | undefined,
  workloads: readonly Workload[],
): Finding["age"] {
  if (old && listFindingIds(old).includes(id)) return "old";
  if (old) return old.verdict === "inconclusive" ? "unknown" : "new";
  const isAdded = cause.workload && !workloads.some((workload) => workload.id === cause.workload);
  return isAdded ? "new" : "unknown";
}

/**
 * Withdraws the patches of a flaw that the old version has and the new one has repaired, because
 * nothing in the new version can keep it from this upgrade.
 * @param results those of the new version
 */
export function withdrawIfRepaired(finding: Finding, results: readonly ScenarioResult[]): void {
  const { cause } = finding;
  const rollout = results.find(
    ({ scenario }) => scenario.type === "rollout" && scenario.target === cause.workload,
  );
  const isInUpgrade = changesVersion(finding.result.scenario);
  if (finding.age !== "old" || !isInUpgrade || rollout?.verdict !== "passed") return;
  cause.hypotheses = [];
  cause.advice =
    "The new version passes its own rollout, so this only happens while the old version's pods stop or start.";
}
