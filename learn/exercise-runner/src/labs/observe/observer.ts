import { sleep } from "@flotilla/base";
import { advance, getNamespace, missingIn, replay } from "@flotilla/exercises/labs";
import type { ActiveLab, LabEnvironment, ObserverReport } from "../lab/environment.ts";
import { journalAt } from "../lab/prepare.ts";
import { LabWatcher } from "./lab-watcher.ts";

/** The longest interval between two checks if nothing changes. */
const POLL_INTERVAL_MS = 100;
/** How long a lab without a new journal entry is observed. Its next command starts a new observer. */
const ABANDONED_MS = 2 * 60 * 60_000;

export interface ObserverDeps {
  /** Called whenever the report changes. */
  publish: (report: ObserverReport) => void;
  /** Returns whether the observer must stop although the lab is still in progress. */
  shouldStop: () => boolean;
}

/** Returns whether a lab is set up, and its teardown hasn't begun. */
export const isObservable = (lab: ActiveLab | undefined): lab is ActiveLab =>
  lab !== undefined && !lab.preparing && !lab.isEnding;

/**
 * Watches the cluster, and records the learner's progress in the journal of the lab in progress.
 * Resolves when that lab is complete, stopped or abandoned.
 *
 * A cluster has one observer, which outlives the learner's commands: a probe can only measure an
 * outage if it has been running since before it, and duplicate probes would disturb each other.
 */
export async function observeLab(
  labEnv: LabEnvironment,
  { publish, shouldStop }: ObserverDeps,
): Promise<void> {
  const active = labEnv.activeLab();
  if (!isObservable(active)) return;
  const isInProgress = () => {
    const current = labEnv.activeLab();
    return isObservable(current) && current.journal === active.journal;
  };

  const { api, control, deps, httpGet } = labEnv;
  const { lab } = labEnv.load(active.dir);
  const journal = journalAt(labEnv, active.journal);
  const { values } = replay(lab, journal.read());
  const namespace = getNamespace(lab.name);
  const scripts = labEnv.scripts(namespace, values);
  const startedMs = deps.clock.now();
  const isAbandoned = () =>
    deps.clock.now() - Math.max(startedMs, journal.read().at(-1)!.atMs) > ABANDONED_MS;

  let wake = new AbortController();
  using watcher = new LabWatcher(
    { ...deps, api, control, httpGet, scripts, namespace, values },
    lab,
    () => wake.abort(),
  );
  let followed = -1;
  let published = "";

  while (!shouldStop() && isInProgress() && !isAbandoned()) {
    wake = new AbortController();
    const run = replay(lab, journal.read());
    const step = lab.spec.steps[run.step];
    if (!step) return;
    if (followed !== run.step) {
      followed = run.step;
      watcher.follow(step);
    }

    const observation = watcher.observation();
    const entries = watcher.ready ? advance(lab, run, observation) : [];
    journal.append(entries);
    if (entries.length > 0) continue;

    const report: ObserverReport = {
      journal: journal.path,
      step: run.step,
      hasStarted: watcher.hasStarted,
      isStateMissing: missingIn(step, run, observation).some(({ kind }) => kind === "state"),
      unobserved: watcher.unobserved,
      ...(step.command !== undefined && { commandStartedMs: watcher.commandStartedMs }),
    };
    const text = JSON.stringify(report);
    if (text !== published) publish(report);
    published = text;
    await sleep(deps.clock, POLL_INTERVAL_MS, wake.signal);
  }
}
