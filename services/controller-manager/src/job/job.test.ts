import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, Events, Jobs, type Pod, Pods } from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { newJob } from "../testing/jobs.ts";
import { runPod, terminatePod } from "../testing/pods.ts";
import { startJobController } from "./controller.ts";
import { TRACKING_FINALIZER } from "./pods.ts";

async function setUp(spec: object) {
  const c = startControllers([startJobController]);
  await c.api.create(Jobs, newJob(spec));
  await c.run(500);

  const job = () => c.api.all(Jobs)[0]!;
  const alive = () =>
    c.api
      .all(Pods)
      .filter(
        (pod) =>
          !pod.metadata.deletionTimestamp &&
          !["Succeeded", "Failed"].includes(pod.status?.phase ?? ""),
      );

  const end = async (
    exitCode: number,
    pick: (pod: Pod) => boolean = () => true,
    over: object = {},
  ) => {
    await terminatePod(c, alive().find(pick)!, exitCode, over);
    await c.run(1_000);
  };

  const conditions = () =>
    (job().status?.conditions ?? []).map((each) => `${each.type}=${each.status} ${each.reason}`);
  const events = () =>
    c.api
      .all(Events)
      .map((event) => `${event.reason}: ${event.message}`.replace(/work-[\w-]+/, "POD"));
  const edit = async (change: object) => {
    await c.api.update(Jobs, { ...job(), spec: { ...job().spec, ...change } });
    await c.run(1_000);
  };
  const index = (n: number) => (pod: Pod) => pod.spec.hostname === `work-${n}`;

  return { ...c, job, alive, end, conditions, events, edit, index };
}

test("a job runs its pod, counts it, and reports that it is complete", async () => {
  const w = await setUp({ completions: 1 });
  const [pod] = w.alive();
  assert.deepEqual(pod!.metadata.finalizers, [TRACKING_FINALIZER]);
  await runPod(w, pod!);
  await w.run(500);
  assert.deepEqual([w.job().status?.active, w.job().status?.ready], [1, 1]);
  await w.end(0);
  const { status } = w.job();
  assert.deepEqual([status?.succeeded, status?.active ?? 0, status?.ready], [1, 0, 0]);
  assert.ok(status?.startTime && status.completionTime);
  assert.deepEqual(w.conditions(), [
    "SuccessCriteriaMet=True CompletionsReached",
    "Complete=True CompletionsReached",
  ]);
  assert.deepEqual(w.api.all(Pods)[0]!.metadata.finalizers, undefined);
  assert.deepEqual(w.events(), ["SuccessfulCreate: Created pod: POD", "Completed: Job completed"]);
  w.stop.abort();
});

test("failed pods are replaced after 10, 20, … seconds until the limit", async () => {
  const w = await setUp({ completions: 1, backoffLimit: 2 });
  await w.end(1);
  await w.run(8_000);
  assert.equal(w.alive().length, 0, "still backing off");
  await w.run(2_000);
  assert.equal(w.alive().length, 1);
  await w.end(1);
  await w.run(18_000);
  assert.equal(w.alive().length, 0);
  await w.run(2_000);
  await w.end(1);
  assert.deepEqual(w.conditions(), [
    "FailureTarget=True BackoffLimitExceeded",
    "Failed=True BackoffLimitExceeded",
  ]);
  assert.equal(w.job().status?.failed, 3);
  assert.equal(
    w.events().at(-1),
    "BackoffLimitExceeded: Job has reached the specified backoff limit",
  );
  w.stop.abort();
});

test("an indexed job gives each pod its index, and counts each index once", async () => {
  const w = await setUp({ completions: 3, parallelism: 2, completionMode: "Indexed" });
  const [pod] = w.alive().filter(w.index(0));
  const { labels, annotations, name } = pod!.metadata;
  assert.match(name!, /^work-0-\w{5}$/);
  assert.equal(labels!["batch.kubernetes.io/job-completion-index"], "0");
  assert.equal(annotations!["batch.kubernetes.io/job-completion-index"], "0");
  assert.equal(pod!.spec.containers[0]!.env![0]!.name, "JOB_COMPLETION_INDEX");
  await w.end(0, w.index(1));
  assert.deepEqual(
    w
      .alive()
      .map((each) => each.spec.hostname)
      .sort(),
    ["work-0", "work-2"],
  );
  assert.equal(w.job().status?.completedIndexes, "1");
  await w.end(0, w.index(0));
  await w.end(0, w.index(2));
  assert.equal(w.job().status?.completedIndexes, "0-2");
  assert.equal(w.conditions().at(-1), "Complete=True CompletionsReached");
  w.stop.abort();
});

test("failures are counted per index, and one failing index does not stop the others", async () => {
  const w = await setUp({
    completions: 2,
    parallelism: 2,
    completionMode: "Indexed",
    backoffLimitPerIndex: 1,
    backoffLimit: 2 ** 31 - 1,
  });
  await w.end(1, w.index(0));
  await w.run(10_000);
  const again = w.alive().find(w.index(0))!;
  assert.equal(again.metadata.annotations!["batch.kubernetes.io/job-index-failure-count"], "1");
  await w.end(1, w.index(0));
  assert.equal(w.job().status?.failedIndexes, "0");
  await w.end(0, w.index(1));
  assert.deepEqual(w.conditions(), [
    "FailureTarget=True FailedIndexes",
    "Failed=True FailedIndexes",
  ]);
  assert.deepEqual([w.job().status?.succeeded, w.job().status?.failed], [1, 2]);
  w.stop.abort();
});

test("a pod failure policy can ignore a failure or fail the job immediately", async () => {
  const rules = [
    { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] },
    { action: "FailJob", onExitCodes: { operator: "In", values: [42] } },
  ];
  const w = await setUp({
    completions: 2,
    parallelism: 2,
    backoffLimit: 0,
    podFailurePolicy: { rules },
  });

  await w.end(137, undefined, { conditions: [{ type: "DisruptionTarget", status: "True" }] });
  assert.equal(w.job().status?.failed ?? 0, 0);
  await w.run(10_000);
  assert.equal(w.alive().length, 2);

  await w.end(42);
  await w.run(1_000);
  assert.deepEqual(w.conditions(), [
    "FailureTarget=True PodFailurePolicy",
    "Failed=True PodFailurePolicy",
  ]);
  assert.match(
    w.job().status!.conditions![0]!.message!,
    /^Container c for pod default\/work-\w+ failed with exit code 42 matching FailJob rule at index 1$/,
  );
  w.stop.abort();
});

test("a success policy completes a job as soon as its leader has succeeded", async () => {
  const w = await setUp({
    completions: 3,
    parallelism: 3,
    completionMode: "Indexed",
    successPolicy: { rules: [{ succeededIndexes: "0" }] },
  });
  await w.end(0, w.index(0));
  await w.run(1_000);
  assert.deepEqual(w.conditions(), [
    "SuccessCriteriaMet=True SuccessPolicy",
    "Complete=True SuccessPolicy",
  ]);
  assert.equal(w.alive().length, 0);
  assert.equal(w.job().status?.failed ?? 0, 0);
  w.stop.abort();
});

test("a deadline stops a job, but a suspended job has no deadline and no pods", async () => {
  const w = await setUp({ completions: 2, parallelism: 2, activeDeadlineSeconds: 30 });
  await w.run(20_000);
  await w.edit({ suspend: true });
  assert.equal(w.api.all(Pods).length, 0);
  assert.deepEqual(
    [w.job().status?.active ?? 0, w.job().status?.failed ?? 0, w.job().status?.startTime],
    [0, 0, undefined],
  );
  await w.run(60_000);
  assert.deepEqual(w.conditions(), ["Suspended=True JobSuspended"]);
  await w.edit({ suspend: false });
  assert.equal(w.alive().length, 2);
  await w.run(28_000);
  assert.deepEqual(w.conditions(), ["Suspended=False JobResumed"]);
  await w.run(3_000);
  assert.equal(w.conditions().at(-1), "Failed=True DeadlineExceeded");
  assert.equal(w.alive().length, 0);
  assert.ok(
    w.events().includes("Suspended: Job suspended") && w.events().includes("Resumed: Job resumed"),
  );
  w.stop.abort();
});

test("terminating pods are replaced immediately, or only once they are terminal", async () => {
  for (const [podReplacementPolicy, expected] of [
    ["TerminatingOrFailed", 1],
    ["Failed", 0],
  ] as const) {
    const w = await setUp({ completions: 1, podReplacementPolicy });
    const [pod] = w.alive();
    await w.api.createSubresource(
      Pods,
      pod!.metadata.name!,
      "binding",
      { target: { name: "n" } },
      { namespace: "default" },
    );
    await w.api.delete(Pods, pod!.metadata.name!, { namespace: "default" });
    await w.run(11_000);
    assert.equal(w.alive().length, expected, podReplacementPolicy);
    assert.equal(w.job().status?.terminating, 1);
    w.stop.abort();
  }
});

test("a job that another controller manages is ignored", async () => {
  const w = await setUp({ completions: 1, managedBy: "example.com/queue" });
  assert.deepEqual([w.api.all(Pods).length, w.job().status], [0, {}]);
  w.stop.abort();
});

test("pods of a deleted job lose their finalizer", async () => {
  const w = await setUp({ completions: 2, parallelism: 2 });
  await w.api.delete(Jobs, "work", { namespace: "default" });
  await w.run(1_000);
  assert.deepEqual(
    w.api.all(Pods).map((pod) => pod.metadata.finalizers),
    [undefined, undefined],
  );
  w.stop.abort();
});

test("a thousand pods that finish at once are counted in batches, each pod once", async () => {
  const w = await setUp({ completions: 1_200, parallelism: 1_200, backoffLimit: 1_000 });
  for (let i = 0; i < 20 && w.alive().length < 1_200; i++) await w.run(500);
  assert.equal(w.alive().length, 1_200);
  for (const [at, pod] of w.alive().entries()) await terminatePod(w, pod, at < 100 ? 1 : 0);
  let maxUncounted = 0;
  for (let i = 0; i < 40; i++) {
    await w.run(500);
    const { succeeded = [], failed = [] } = w.job().status!.uncountedTerminatedPods ?? {};
    maxUncounted = Math.max(maxUncounted, succeeded.length + failed.length);
  }
  assert.ok(maxUncounted <= 500, `${maxUncounted} uids in one status`);
  assert.deepEqual([w.job().status?.succeeded, w.job().status?.failed], [1_100, 100]);
  w.stop.abort();
});

test("an index whose pod was deleted gets a new pod when the old one has failed", async () => {
  const w = await setUp({
    completions: 1,
    completionMode: "Indexed",
    backoffLimitPerIndex: 1,
    podReplacementPolicy: "Failed",
  });
  const [pod] = w.alive();
  await w.api.createSubresource(
    Pods,
    pod!.metadata.name!,
    "binding",
    { target: { name: "n" } },
    { namespace: "default" },
  );
  await w.api.delete(Pods, pod!.metadata.name!, { namespace: "default" });
  await terminatePod(w, w.api.all(Pods)[0]!, 137);
  await w.run(12_000);
  assert.equal(
    w.alive()[0]?.metadata.annotations?.["batch.kubernetes.io/job-index-failure-count"],
    "1",
  );
  w.stop.abort();
});

test("a job whose pods are rejected still fails at its deadline", async () => {
  const w = await setUp({ completions: 1, activeDeadlineSeconds: 70, suspend: true });
  w.api.react("create", "pods", () => {
    throw apiError("Forbidden", "exceeded quota");
  });
  await w.edit({ suspend: false });
  await w.run(71_000);
  assert.equal(w.conditions().at(-1), "Failed=True DeadlineExceeded");
  w.stop.abort();
});

test("a job doesn't complete while the cache shows a success, but not the pod that was created a moment later", async () => {
  const w = await setUp({ parallelism: 1 });
  let deliver = () => {};
  w.api.react("create", "pods", () => {
    void terminatePod(w, w.alive()[0]!, 0);
    deliver = w.api.holdEvents(Pods);
  });
  await w.edit({ parallelism: 2 });
  assert.deepEqual([w.alive().length, w.conditions()], [1, []]);
  deliver();
  await w.end(0);
  assert.deepEqual(
    [w.job().status?.succeeded, w.conditions().at(-1)],
    [2, "Complete=True CompletionsReached"],
  );
  w.stop.abort();
});
