// The `checks` of an experiment, which run once after recovery. Only a check that runs to
// completion and fails is a correctness failure. One that times out or can't be started says
// nothing about the data.
import { isConditionTrue, isNotFound, Jobs, type Pod, Pods } from "@flotilla/api";
import { type Clock, errorMessage, waitFor } from "@flotilla/base";
import type { CheckSpec } from "@flotilla/chaos-experiment";
import { durationToMs } from "@flotilla/chaos-experiment";
import type { Problem } from "../measure/verdict.ts";
import type { RequestDeps } from "../watch/attempt.ts";
import { commandAttempt, ExitError } from "../watch/command.ts";
import { CheckError } from "../watch/output.ts";
import { unreadyPod } from "../watch/unready.ts";

const POLL_INTERVAL_MS = 250;
/** A shell's codes for a command that it can't run. */
const NOT_EXECUTABLE = new Set([126, 127]);
/**
 * The highest code with which a check exits by itself. Higher codes mean that a signal has killed
 * the process, and 128 that its container didn't start.
 */
const MAX_EXIT_CODE = 127;

export interface CheckDeps {
  clock: Clock;
  requests: RequestDeps;
  progress: (text: string) => void;
  signal: AbortSignal;
}

/** Runs the checks one after another. */
export async function runChecks(checks: readonly CheckSpec[], deps: CheckDeps): Promise<Problem[]> {
  const problems: Problem[] = [];
  for (const check of checks) {
    if (deps.signal.aborted) break;
    const problem = await runCheck(check, deps);
    deps.progress(problem?.reason ?? `check ${check.name} passed`);
    if (problem) problems.push(problem);
  }
  return problems;
}

async function runCheck(
  { name, timeout, command, job }: CheckSpec,
  deps: CheckDeps,
): Promise<Problem | undefined> {
  const timedOut = new AbortController();
  const timer = deps.clock.setTimeout(() => timedOut.abort(), durationToMs(timeout));
  const signal = AbortSignal.any([deps.signal, timedOut.signal]);

  try {
    await (job
      ? runJob(name, job, { ...deps, signal })
      : commandAttempt(command ?? [], deps.requests.env)(signal));
    return undefined;
  } catch (error) {
    const output = error instanceof CheckError && error.output ? { output: error.output } : {};
    if (
      error instanceof ExitError &&
      error.exitCode <= MAX_EXIT_CODE &&
      !NOT_EXECUTABLE.has(error.exitCode)
    ) {
      return {
        kind: "wrong",
        check: name,
        reason: `check ${name} failed with ${error.message}`,
        ...output,
      };
    }

    if (!timedOut.signal.aborted) {
      return {
        kind: "unproven",
        reason: `check ${name} could not run: ${errorMessage(error)}`,
        ...output,
      };
    }
    return {
      kind: "unavailable",
      reason: `check ${name} did not finish within ${timeout}: ${errorMessage(error)}`,
      ...output,
    };
  } finally {
    timer.cancel();
  }
}

/**
 * Creates a check's Job, waits until it completes, and then deletes it.
 * @throws ExitError if the Job has failed because a container did
 */
async function runJob(
  check: string,
  { namespace, spec }: NonNullable<CheckSpec["job"]>,
  deps: CheckDeps,
): Promise<void> {
  const { clock, requests, progress, signal } = deps;
  const { api } = requests;

  const name = `chaos-check-${check}-${clock.now().toString(36)}`;
  const template = {
    ...spec.template,
    spec: { restartPolicy: "Never" as const, containers: [], ...spec.template?.spec },
  };
  await api.create(Jobs, {
    metadata: { name, namespace },
    spec: { backoffLimit: 0, ...spec, template },
  });

  const pods = async () =>
    (await api.list(Pods, { namespace, labelSelector: `batch.kubernetes.io/job-name=${name}` }))
      .items;
  try {
    const isComplete = await waitFor(clock, { intervalMs: POLL_INTERVAL_MS, signal }, async () => {
      const conditions = (await api.get(Jobs, name, { namespace })).status?.conditions;
      if (isConditionTrue(conditions, "Complete")) return true;
      const failed = conditions?.find(({ type, status }) => type === "Failed" && status === "True");
      if (failed) {
        throw (
          (await failedContainer(await pods(), requests)) ??
          new Error(`its Job failed: ${failed.message ?? failed.reason}`)
        );
      }
      return false;
    });
    if (isComplete) return;
    throw new Error((await pods()).map(unreadyPod).join(", ") || "its Job has no pod");
  } finally {
    await api.delete(Jobs, name, { namespace, propagationPolicy: "Background" }).catch((error) => {
      if (!isNotFound(error)) {
        progress(`the Job ${name} could not be deleted: ${errorMessage(error)}`);
      }
    });
  }
}

async function failedContainer(
  pods: readonly Pod[],
  requests: RequestDeps,
): Promise<ExitError | undefined> {
  for (const { metadata, status } of pods) {
    for (const { name, state } of status?.containerStatuses ?? []) {
      const exitCode = state?.terminated?.exitCode;
      if (!exitCode) continue;
      const unreadable = (error: unknown) => `its log can't be read: ${errorMessage(error)}`;
      const log = await requests
        .readLog(metadata.namespace ?? "", metadata.name ?? "", name)
        .catch(unreadable);
      return new ExitError(exitCode, log || (state.terminated?.message ?? ""));
    }
  }
  return undefined;
}
