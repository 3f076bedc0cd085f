import { join } from "node:path";
import { type KubeObject, resourceType } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { Layout } from "@flotilla/cluster-spec";
import { signal } from "@flotilla/process/proc.ts";
import { readProcessRecords } from "@flotilla/process/process-records.ts";

const GROUP = "chaos-mesh.org";
const VERSION = "v1alpha1";
const TIMEOUT_MS = 5000;

interface FaultSource extends KubeObject {
  status?: { endTime?: string };
}

/** The kinds that create new faults, and the Chaos Mesh annotation that stops each. */
const FAULT_SOURCES = [
  {
    type: resourceType<FaultSource>(GROUP, VERSION, "schedules", "Schedule"),
    stop: "experiment.chaos-mesh.org/pause",
    done: "paused",
  },
  {
    type: resourceType<FaultSource>(GROUP, VERSION, "workflows", "Workflow"),
    stop: "workflow.chaos-mesh.org/abort",
    done: "aborted",
  },
] as const;

/** Sends SIGINT to running experiments, as Ctrl-C does. Returns a message for each. */
export function interruptExperiments(layout: Layout): string[] {
  return readProcessRecords<{ experiment: string }>(join(layout.run, "experiments")).map(
    (record) => {
      signal(record.process, "SIGINT");
      return `interrupted the experiment ${record.experiment}`;
    },
  );
}

/**
 * Stops the Schedules and Workflows that would inject new faults. Resolves to a message for each.
 */
export async function stopFaultSources(api: ApiClient): Promise<string[]> {
  const options = { signal: AbortSignal.timeout(TIMEOUT_MS) };
  const stopped = FAULT_SOURCES.map(async ({ type, stop, done }) => {
    const { items } = await api.list(type, options);
    const active = items.filter(
      ({ metadata, status }) => metadata.annotations?.[stop] !== "true" && !status?.endTime,
    );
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
