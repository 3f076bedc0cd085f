import { join } from "node:path";
import { type KubeObject, resourceType } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { Layout } from "@flotilla/cluster-spec";
import { signal } from "@flotilla/process/proc.ts";
import { readRunning } from "@flotilla/process/running-notes.ts";

const GROUP = "chaos-mesh.org";
const VERSION = "v1alpha1";
const LIMIT_MS = 5000;

interface Cause extends KubeObject {
  status?: { endTime?: string };
}

/** Objects that cause new faults, and the annotation of Chaos Mesh that stops each kind. */
const CAUSES = [
  { type: resourceType<Cause>(GROUP, VERSION, "schedules", "Schedule"), stop: "experiment.chaos-mesh.org/pause", done: "paused" },
  { type: resourceType<Cause>(GROUP, VERSION, "workflows", "Workflow"), stop: "workflow.chaos-mesh.org/abort", done: "aborted" },
] as const;

/** Tells running experiments to end, as Ctrl-C does. Resolves to what was done. */
export function endExperiments(layout: Layout): string[] {
  return readRunning<{ experiment: string }>(join(layout.run, "experiments")).map((note) => {
    signal(note.process, "SIGINT");
    return `told the experiment ${note.experiment} to end`;
  });
}

/** Stops the Schedules and Workflows that would soon break something again. Resolves to what was done. */
export async function stopCauses(api: ApiClient): Promise<string[]> {
  const options = { signal: AbortSignal.timeout(LIMIT_MS) };
  const stopped = CAUSES.map(async ({ type, stop, done }) => {
    const { items } = await api.list(type, options);
    const active = items.filter(({ metadata, status }) => metadata.annotations?.[stop] !== "true" && !status?.endTime);
    return Promise.all(
      active.map(async ({ metadata: { name, namespace } }) => {
        const body = { metadata: { annotations: { [stop]: "true" } } };
        await api.patch(type, name, { type: "merge", body }, { ...options, namespace: namespace! });
        return `${done} the ${type.kind} ${namespace}/${name}`;
      }),
    );
  });
  return (await Promise.all(stopped)).flat();
}
