import type { Json } from "../api.ts";
import type { Scenario, ScenarioContext } from "../scenario.ts";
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

/** Terminates the pod with this index. */
async function terminateIndex(
  ctx: ScenarioContext,
  index: number,
  phase: "Succeeded" | "Failed",
): Promise<void> {
  const selector = `labelSelector=batch.kubernetes.io%2Fjob-completion-index%3D${index}`;
  const pods = async () =>
    (await ctx.api.list(`${ctx.path("pods")}?${selector}`)).filter(
      ({ status }: Json) => status.phase === "Running",
    );
  await ctx.until(`a pod with index ${index} runs`, async () => (await pods()).length > 0);
  for (const { metadata } of await pods()) {
    await ctx.patch("pods/status", metadata.name, { status: { phase } });
  }
}

export const JOB_POLICIES: Scenario[] = [
  {
    name: "job: which success is enough",
    steps: {
      async "one of some indexes"(ctx) {
        const successPolicy = { rules: [{ succeededIndexes: "0,2", succeededCount: 1 }] };
        await ctx.create(J, "leader", job("leader", "run", indexed(3, { successPolicy })));
        await terminateIndex(ctx, 1, "Succeeded");
        await ctx.untilStatus(J, "leader", { succeeded: 1 });
      },
      async "it succeeds"(ctx) {
        await terminateIndex(ctx, 2, "Succeeded");
        await ctx.untilCondition(J, "leader", "Complete");
      },
    },
  },
  {
    name: "job: which failures count",
    steps: {
      async "an exit code that fails the job"(ctx) {
        const onExitCodes = { containerName: "c", operator: "In", values: [42] };
        const podFailurePolicy = { rules: [{ action: "FailJob", onExitCodes }] };
        await ctx.create(J, "fatal", job("fatal", "exit-42", { podFailurePolicy, parallelism: 1 }));
        await ctx.untilCondition(J, "fatal", "Failed");
      },
      async "an eviction that doesn't count"(ctx) {
        const podFailurePolicy = {
          rules: [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] }],
        };
        await ctx.create(J, "driven", job("driven", "run", { podFailurePolicy, backoffLimit: 0 }));
        const ofJob = () => ctx.api.list(`${ctx.path("pods")}?labelSelector=app%3Ddriven`);
        await ctx.until("it runs", async () => (await ofJob())[0]?.status.phase === "Running");
        const [{ metadata }] = await ofJob();
        const condition = {
          type: "DisruptionTarget",
          status: "True",
          reason: "PreemptionByScheduler",
        };
        await ctx.patch("pods/status", metadata.name, {
          status: { phase: "Failed", conditions: [condition] },
        });
        await ctx.until("another one", async () =>
          (await ofJob()).some(
            (pod: Json) => pod.metadata.uid !== metadata.uid && pod.status.phase === "Running",
          ),
        );
      },
      async "a limit for each index"(ctx) {
        await ctx.create(
          J,
          "each",
          job("each", "run", indexed(3, { backoffLimitPerIndex: 0, maxFailedIndexes: 2 })),
        );
        await terminateIndex(ctx, 1, "Failed");
        await ctx.untilStatus(J, "each", { failedIndexes: "1" });
        await terminateIndex(ctx, 0, "Succeeded");
        await terminateIndex(ctx, 2, "Succeeded");
        await ctx.untilCondition(J, "each", "Failed");
      },
      async "an exit code that fails an index"(ctx) {
        const onExitCodes = { operator: "NotIn", values: [0, 1] };
        const podFailurePolicy = { rules: [{ action: "FailIndex", onExitCodes }] };
        await ctx.create(
          J,
          "index",
          job(
            "index",
            "exit-7",
            indexed(2, { backoffLimitPerIndex: 3, maxFailedIndexes: 1, podFailurePolicy }),
          ),
        );
        await ctx.untilCondition(J, "index", "Failed");
      },
    },
  },
  {
    name: "job: suspended, replaced, managed by another controller",
    steps: {
      async suspended(ctx) {
        await ctx.create(J, "later", job("later", "run", { suspend: true }));
        await ctx.untilCondition(J, "later", "Suspended");
      },
      async resumed(ctx) {
        await ctx.patch(J, "later", { spec: { suspend: false } });
        await ctx.untilStatus(J, "later", { ready: 1 });
      },
      async "suspended again"(ctx) {
        await ctx.patch(J, "later", { spec: { suspend: true } });
        await ctx.untilCondition(J, "later", "Suspended");
        await ctx.untilCount("pods", 0);
      },
      async "a replacement as soon as the pod is terminating"(ctx) {
        for (const [name, podReplacementPolicy] of Object.entries({
          soon: "TerminatingOrFailed",
          late: "Failed",
        })) {
          await ctx.create(J, name, job(name, "linger", { podReplacementPolicy }));
          await ctx.untilStatus(J, name, { ready: 1 });
          const [{ metadata }] = await ctx.api.list(
            `${ctx.path("pods")}?labelSelector=app%3D${name}`,
          );
          await ctx.remove("pods", metadata.name);
        }
        await ctx.untilStatus(J, "soon", { terminating: 1, ready: 1 });
        await ctx.untilStatus(J, "late", { terminating: 1 });
      },
      async "or when it has terminated"(ctx) {
        for (const { metadata } of await ctx.list("pods")) {
          if (metadata.deletionTimestamp) {
            await ctx.patch("pods", metadata.name, { metadata: { annotations: { end: "now" } } });
          }
        }
        await ctx.untilStatus(J, "soon", { terminating: 0, ready: 1 });
        await ctx.untilStatus(J, "late", { terminating: 0, ready: 1 });
      },
      async "managed by another controller"(ctx) {
        await ctx.create(J, "foreign", job("foreign", "run", { managedBy: "example.com/queue" }));
      },
    },
  },
];
