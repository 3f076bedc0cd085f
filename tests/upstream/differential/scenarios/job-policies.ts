import type { Json } from "../api.ts";
import type { Scenario, Stage } from "../scenario.ts";
import { template } from "./templates.ts";

const J = "jobs";
const job = (app: string, image: string, more: object = {}): Json => ({
  spec: { template: template(app, image, { restartPolicy: "Never" }), ...more },
});
const indexed = (completions: number, more: object = {}) => ({
  completionMode: "Indexed",
  completions,
  parallelism: completions,
  ...more,
});

/** Ends the pod with this index. */
async function endIndex(stage: Stage, index: number, phase: "Succeeded" | "Failed"): Promise<void> {
  const selector = `labelSelector=batch.kubernetes.io%2Fjob-completion-index%3D${index}`;
  const pods = async () =>
    (await stage.api.list(`${stage.path("pods")}?${selector}`)).filter(({ status }: Json) => status.phase === "Running");
  await stage.until(`a pod with index ${index} runs`, async () => (await pods()).length > 0);
  for (const { metadata } of await pods()) await stage.patch("pods/status", metadata.name, { status: { phase } });
}

export const JOB_POLICIES: Scenario[] = [
  {
    name: "job: which success is enough",
    steps: {
      async "one of some indexes"(stage) {
        const successPolicy = { rules: [{ succeededIndexes: "0,2", succeededCount: 1 }] };
        await stage.create(J, "leader", job("leader", "run", indexed(3, { successPolicy })));
        await endIndex(stage, 1, "Succeeded");
        await stage.untilStatus(J, "leader", { succeeded: 1 });
      },
      async "it succeeds"(stage) {
        await endIndex(stage, 2, "Succeeded");
        await stage.untilCondition(J, "leader", "Complete");
      },
    },
  },
  {
    name: "job: which failures count",
    steps: {
      async "an exit code that fails the job"(stage) {
        const onExitCodes = { containerName: "c", operator: "In", values: [42] };
        const podFailurePolicy = { rules: [{ action: "FailJob", onExitCodes }] };
        await stage.create(J, "fatal", job("fatal", "exit-42", { podFailurePolicy, parallelism: 1 }));
        await stage.untilCondition(J, "fatal", "Failed");
      },
      async "an eviction that doesn't count"(stage) {
        const podFailurePolicy = { rules: [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] }] };
        await stage.create(J, "driven", job("driven", "run", { podFailurePolicy, backoffLimit: 0 }));
        const ofJob = () => stage.api.list(`${stage.path("pods")}?labelSelector=app%3Ddriven`);
        await stage.until("it runs", async () => (await ofJob())[0]?.status.phase === "Running");
        const [{ metadata }] = await ofJob();
        const condition = { type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" };
        await stage.patch("pods/status", metadata.name, { status: { phase: "Failed", conditions: [condition] } });
        await stage.until("another one", async () =>
          (await ofJob()).some((pod: Json) => pod.metadata.uid !== metadata.uid && pod.status.phase === "Running"),
        );
      },
      async "a limit for each index"(stage) {
        await stage.create(J, "each", job("each", "run", indexed(3, { backoffLimitPerIndex: 0, maxFailedIndexes: 2 })));
        await endIndex(stage, 1, "Failed");
        await stage.untilStatus(J, "each", { failedIndexes: "1" });
        await endIndex(stage, 0, "Succeeded");
        await endIndex(stage, 2, "Succeeded");
        await stage.untilCondition(J, "each", "Failed");
      },
      async "an exit code that fails an index"(stage) {
        const onExitCodes = { operator: "NotIn", values: [0, 1] };
        const podFailurePolicy = { rules: [{ action: "FailIndex", onExitCodes }] };
        await stage.create(
          J,
          "index",
          job("index", "exit-7", indexed(2, { backoffLimitPerIndex: 3, maxFailedIndexes: 1, podFailurePolicy })),
        );
        await stage.untilCondition(J, "index", "Failed");
      },
    },
  },
  {
    name: "job: suspended, replaced, managed by another controller",
    steps: {
      async suspended(stage) {
        await stage.create(J, "later", job("later", "run", { suspend: true }));
        await stage.untilCondition(J, "later", "Suspended");
      },
      async resumed(stage) {
        await stage.patch(J, "later", { spec: { suspend: false } });
        await stage.untilStatus(J, "later", { ready: 1 });
      },
      async "suspended again"(stage) {
        await stage.patch(J, "later", { spec: { suspend: true } });
        await stage.untilCondition(J, "later", "Suspended");
        await stage.untilCount("pods", 0);
      },
      async "a replacement as soon as the pod is terminating"(stage) {
        for (const [name, podReplacementPolicy] of Object.entries({ soon: "TerminatingOrFailed", late: "Failed" })) {
          await stage.create(J, name, job(name, "linger", { podReplacementPolicy }));
          await stage.untilStatus(J, name, { ready: 1 });
          const [{ metadata }] = await stage.api.list(`${stage.path("pods")}?labelSelector=app%3D${name}`);
          await stage.remove("pods", metadata.name);
        }
        await stage.untilStatus(J, "soon", { terminating: 1, ready: 1 });
        await stage.untilStatus(J, "late", { terminating: 1 });
      },
      async "or when it has terminated"(stage) {
        for (const { metadata } of await stage.list("pods")) {
          if (metadata.deletionTimestamp) await stage.patch("pods", metadata.name, { metadata: { annotations: { end: "now" } } });
        }
        await stage.untilStatus(J, "soon", { terminating: 0, ready: 1 });
        await stage.untilStatus(J, "late", { terminating: 0, ready: 1 });
      },
      async "managed by another controller"(stage) {
        await stage.create(J, "foreign", job("foreign", "run", { managedBy: "example.com/queue" }));
      },
    },
  },
];
