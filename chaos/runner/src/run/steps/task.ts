import { isNotFound, type Pod, Pods } from "@flotilla/api";
import { assert, errorMessage, retry, waitFor } from "@flotilla/base";
import type { Template } from "@flotilla/chaos-experiment";
import { holds, taskPodSpec } from "@flotilla/chaos-experiment";
import { boundedOutput, withLastLine } from "../../watch/output.ts";
import { unreadyPod } from "../../watch/unready.ts";
import { hasTimedOut, type StepDeps } from "./deps.ts";

const NAMESPACE = "default";
const POLL_INTERVAL_MS = 250;
/**
 * How long to retry reading a task's log, which fails while a fault hits its node or the API
 * server.
 */
const LOG_TIMEOUT_MS = 120_000;
/**
 * How long a task's pod may take to start. Without a deadline, nothing else ends the wait for an
 * image that can't be pulled or a pod that can't be scheduled.
 */
const START_TIMEOUT_MINUTES = 5;

type TaskOutcome =
  | { state: "exited"; exitCode: number }
  | { state: "lost"; why: string }
  | { state: "stopped"; lastSeen: string };

/**
 * Runs a task's pod to completion. Resolves to the names of the templates that follow.
 *
 * A nonzero exit code fails the experiment, unless a branch's expression matches it. A branch
 * without an expression follows any result, so it doesn't handle a failure. The workflow continues
 * in either case, as in Chaos Mesh.
 */
export async function runTask(
  { name, task, deadline, conditionalBranches = [] }: Template,
  deps: StepDeps,
): Promise<string[]> {
  const { requests, progress, report, clock, signal } = deps;
  const pod = `chaos-task-${name}-${clock.now().toString(36)}`;
  assert(task, "a validated step of type Task has a task");
  const metadata = {
    name: pod,
    namespace: NAMESPACE,
    ...(task.labels ? { labels: task.labels } : {}),
  };
  await requests.api.create(Pods, { metadata, spec: taskPodSpec(task) } as Pod);

  try {
    const outcome = await waitForTask(pod, deadline ? Infinity : START_TIMEOUT_MINUTES, deps);
    if (outcome.state !== "exited") {
      if (outcome.state === "lost") {
        report({ kind: "unavailable", reason: `task ${name} did not finish: ${outcome.why}` });
      } else if (hasTimedOut(signal)) {
        report({
          kind: "unavailable",
          reason: `task ${name} missed its deadline: ${outcome.lastSeen}`,
        });
      }
      return [];
    }

    const { exitCode } = outcome;
    const log = await readLog(pod, task.container.name, deps);
    if ("error" in log) {
      const reason = `task ${name} exited with code ${exitCode}, and its log can't be read: ${log.error}`;
      report({ kind: exitCode === 0 ? "unproven" : "wrong", reason });
      return [];
    }

    const { stdout } = log;
    const summary = withLastLine(`task ${name} exited with code ${exitCode}`, stdout);
    progress(summary);

    const taken = conditionalBranches.filter((branch) => holds(branch, { exitCode, stdout }));
    const isHandled = taken.some(({ expression }) => expression);
    if (exitCode !== 0 && !isHandled) {
      report({ kind: "wrong", reason: summary, output: boundedOutput(stdout) });
    }
    return taken.map(({ target }) => target);
  } finally {
    await requests.api
      .delete(Pods, pod, { namespace: NAMESPACE, gracePeriodSeconds: 0 })
      .catch((error) => {
        if (!isNotFound(error)) {
          progress(`the pod ${pod} could not be deleted: ${errorMessage(error)}`);
        }
      });
  }
}

/**
 * Waits for a task's pod to terminate. Failed requests are retried, since an API server may be the
 * target of a fault.
 */
async function waitForTask(
  name: string,
  startMinutes: number,
  { requests, clock, signal }: StepDeps,
): Promise<TaskOutcome> {
  let lastSeen = "its pod was just created";

  const polling = { intervalMs: POLL_INTERVAL_MS, signal };
  const outcome = await waitFor<TaskOutcome>(clock, polling, async ({ waitedMs }) => {
    try {
      const pod = await requests.api.get(Pods, name, { namespace: NAMESPACE });
      const { containerStatuses, phase, message, reason } = pod.status ?? {};
      const exitCode = containerStatuses?.[0]?.state?.terminated?.exitCode;
      if (exitCode !== undefined) return { state: "exited", exitCode };
      if (phase === "Failed") {
        return {
          state: "lost",
          why: `its pod failed: ${message ?? reason ?? "no reason is given"}`,
        };
      }

      lastSeen = phase === "Running" ? "it was still running" : unreadyPod(pod);
      if ((phase ?? "Pending") === "Pending" && waitedMs > startMinutes * 60_000) {
        return {
          state: "lost",
          why: `its pod did not start within ${startMinutes} minutes: ${lastSeen}`,
        };
      }
    } catch (error) {
      if (isNotFound(error)) return { state: "lost", why: "its pod was deleted" };
      lastSeen = errorMessage(error);
    }
    return undefined;
  });
  return outcome ?? { state: "stopped", lastSeen };
}

async function readLog(
  pod: string,
  container: string,
  deps: StepDeps,
): Promise<{ stdout: string } | { error: string }> {
  const { requests, clock, signal } = deps;
  const options = {
    timeoutMs: LOG_TIMEOUT_MS,
    intervalMs: POLL_INTERVAL_MS,
    isRetriable: () => !signal.aborted,
  };
  try {
    const log = await retry(clock, options, () => requests.readLog(NAMESPACE, pod, container));
    return { stdout: log.trim() };
  } catch (error) {
    return { error: errorMessage(error) };
  }
}
