import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, isApiError, type Job, Jobs, type Pod, Pods } from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { newJob } from "../testing/jobs.ts";
import { runPod, terminatePod } from "../testing/pods.ts";
import { startJobController } from "./controller.ts";
import { isTracked } from "./pods.ts";

/**
 * Simulates random events for a Job: pods that succeed, fail, are deleted, or are collected as soon
 * as possible; suspension, an API server that rejects calls or closes watches, and for a while a
 * second manager.
 * - Safety: with one manager, there are never more pods than parallelism allows.
 * - Liveness, once faults stop: the Job completes, and each finished pod has been counted exactly
 *   once.
 */
async function setUp(random: Random) {
  const c = startControllers([startJobController]);
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;

  const completionMode = pick("Indexed", "NonIndexed");
  const completions = pick(3, 6, 12);
  const parallelism = pick(1, 3, 5);
  await c.api.create(
    Jobs,
    newJob({
      completionMode,
      completions,
      parallelism,
      backoffLimit: 1_000,
      podReplacementPolicy: pick("Failed", "TerminatingOrFailed"),
    }),
  );

  /** Every pod that has finished on its own, and its result. The Job's status must match this. */
  const finished = new Map<string, { succeeded: boolean; index: string | undefined }>();
  const rejections: (() => void)[] = [];
  let hadTwoManagers = false;

  const job = () => c.api.all(Jobs)[0]!;
  const alive = () =>
    c.api
      .all(Pods)
      .filter(
        (pod) =>
          !pod.metadata.deletionTimestamp &&
          !["Succeeded", "Failed"].includes(pod.status?.phase ?? ""),
      );

  const end = async (exitCode: number) => {
    // A pod whose finalizer was removed before its deletion doesn't count, whatever its result.
    const counted = alive().filter(isTracked);
    const pod = counted[randomInt(random, Math.max(1, counted.length))];
    if (!pod) return;
    await terminatePod(c, pod, exitCode);
    finished.set(pod.metadata.uid!, { succeeded: exitCode === 0, index: pod.spec.hostname });
  };

  const steps: Record<string, () => unknown> = {
    succeed: () => end(0),
    fail: () => end(1),
    start: async () => {
      const [pod] = alive();
      if (pod) await runPod(c, pod);
    },
    /**
     * Deletes finished pods, like the pod garbage collector or a user. Only their finalizer keeps
     * them.
     */
    tidy: async () => {
      for (const pod of c.api.all(Pods).filter((each) => finished.has(each.metadata.uid!))) {
        await c.api.delete(Pods, pod.metadata.name!, { namespace: "default" });
      }
    },
    suspend: () => change({ suspend: pick(true, false) }),
    refuse: () => {
      let left = pick(1, 3);
      const stop = c.api.react(
        pick("create", "update", "patch", "delete"),
        pick("pods", "jobs"),
        () => {
          if (left-- > 0) {
            throw apiError(pick("ServiceUnavailable", "Forbidden", "Conflict"), "not now");
          }
          stop();
          return undefined;
        },
      );
      rejections.push(stop);
    },
    /** Runs a second manager that has lost its lease but not noticed it yet. */
    double: async () => {
      hadTwoManagers = true;
      const second = startControllers([startJobController], {}, c);
      await c.run(pick(200, 3_000));
      second.stop.abort();
    },
    drop: () => c.api.disconnectWatches(),
    wait: () => c.run(pick(100, 5_000, 61_000)),
  };

  const change = async (spec: object) => {
    await c.api.update(Jobs, {
      ...job(),
      metadata: { ...job().metadata, resourceVersion: undefined },
      spec: { ...job().spec, ...spec },
    } as Job);
  };

  const step = async () => {
    // The injected errors are meant for the controller, but the simulated users and kubelets get
    // them, too.
    await Promise.resolve(steps[pick(...Object.keys(steps))]!()).catch((error) => {
      if (!isApiError(error)) throw error;
    });
    await c.run(pick(50, 500));
  };

  /** If two managers both notice a missing pod, each creates one. */
  const maxPods = () => (hadTwoManagers ? 2 * parallelism : parallelism);
  const stopFaults = () => rejections.forEach((stop) => void stop());
  return { ...c, job, alive, change, step, end, ended: finished, completions, maxPods, stopFaults };
}

for (let seed = 1; seed <= 12; seed++) {
  test(`a job completes and counts each pod once, seed ${seed}`, async () => {
    const w = await setUp(seededRandom(seed));
    await w.run(500);
    for (let i = 0; i < 40; i++) {
      await w.step();
      assert.ok(w.alive().length <= w.maxPods(), `${w.alive().length} pods`);
    }

    w.stopFaults();
    await w.run(5_000);
    const isComplete = () => w.job().status?.conditions?.some(({ type }) => type === "Complete");
    if (!isComplete()) await w.change({ suspend: false });
    for (let i = 0; i < 60 && !isComplete(); i++) {
      await w.run(30_000);
      await w.end(0);
    }
    await w.run(5_000);

    const { status } = w.job();
    const all = [...w.ended.values()];
    assert.ok(isComplete(), JSON.stringify(status));
    assert.equal(status?.failed ?? 0, all.filter(({ succeeded }) => !succeeded).length);
    const successes = all.filter(({ succeeded }) => succeeded);
    assert.equal(
      w.job().spec.completionMode === "Indexed"
        ? new Set(successes.map(({ index }) => index)).size
        : successes.length,
      w.completions,
    );
    assert.deepEqual(
      [status?.active ?? 0, status?.terminating, status?.uncountedTerminatedPods],
      [0, 0, {}],
    );
    assert.ok(w.api.all(Pods).every((pod: Pod) => (pod.metadata.finalizers ?? []).length === 0));
    w.stop.abort();
  });
}
