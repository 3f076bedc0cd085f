import type { Json } from "../api.ts";
import type { ScenarioContext } from "../scenario.ts";

/** Returns a pod template. The image decides what happens to the pod (see kubelet.ts). */
export const template = (app: string, image = "run", spec: object = {}): Json => ({
  metadata: { labels: { app } },
  spec: { containers: [{ name: "c", image }], ...spec },
});

export const selector = (app: string): object => ({ matchLabels: { app } });

/** Returns the spec of an object that keeps `replicas` pods of a template. */
export const buildReplicatedSpec = (
  app: string,
  replicas: number,
  image = "run",
  more: object = {},
): Json => ({
  spec: { replicas, selector: selector(app), template: template(app, image), ...more },
});

/** Returns a patch that changes the template's image. */
export const newImage = (image: string): object => ({
  spec: { template: { spec: { containers: [{ name: "c", image }] } } },
});

/** Returns a patch that changes the template but not how its pods behave. */
export const templateChange = (stamp: string): object => ({
  spec: { template: { metadata: { annotations: { stamp } } } },
});

/** Waits until the controller has handled the last change and the status has these values. */
export async function waitForStatus(
  ctx: ScenarioContext,
  resource: string,
  name: string,
  status: Record<string, number>,
): Promise<void> {
  await ctx.until(`${resource} ${name} comes to ${JSON.stringify(status)}`, async () => {
    const found = await ctx.get(resource, name);
    const current = found.status ?? {};
    const isSeen =
      current.observedGeneration === undefined ||
      current.observedGeneration === found.metadata.generation;
    return isSeen && Object.entries(status).every(([key, value]) => (current[key] ?? 0) === value);
  });
}
