// Pods for scenarios about the scheduler, and waiting for what it decides.
import type { Json } from "../api.ts";
import type { ScenarioContext } from "../scenario.ts";

export const HOST = "kubernetes.io/hostname";

export const buildPod = (spec: object = {}, labels: object = {}): Json => ({
  metadata: { labels },
  spec: { containers: [{ name: "c", image: "run" }], ...spec },
});
export const requesting = (cpu: string, more: object = {}) => ({
  containers: [{ name: "c", image: "run", resources: { requests: { cpu } } }],
  ...more,
});
export const on = (node: string) => ({ nodeSelector: { [HOST]: node } });

export const waitUntilRunning = (ctx: ScenarioContext, name: string) =>
  ctx.untilStatus("pods", name, { phase: "Running" });
export async function waitUntilUnschedulable(ctx: ScenarioContext, name: string): Promise<void> {
  const hasEvent = async () =>
    (await ctx.list("events")).some(
      ({ reason, involvedObject }) => reason === "FailedScheduling" && involvedObject.name === name,
    );
  await ctx.until(`${name} is unschedulable`, hasEvent);
}
