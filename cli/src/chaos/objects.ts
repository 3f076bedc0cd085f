import {
  CustomResourceDefinitions,
  isConditionTrue,
  type KubeObject,
  resourceType,
} from "@flotilla/api";
import { type Clock, errorMessage, waitFor } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { UsageError } from "@flotilla/cluster-client/errors.ts";

const GROUP = "chaos-mesh.org";
const PAUSE = "experiment.chaos-mesh.org/pause";

interface ChaosObject extends KubeObject {
  status?: { conditions?: { type: string; status: string }[]; time?: string };
}

/**
 * Timeout for the installation. Installation usually takes seconds, but can take minutes on an
 * overloaded host.
 */
const INSTALL_TIMEOUT_MS = 600_000;
const POLL_INTERVAL_MS = 500;

/**
 * Waits until the API server serves all kinds. The controller creates the CRD of WorkflowNode last.
 * @throws UsageError
 */
export async function waitForKinds(api: ApiClient, clock: Clock): Promise<void> {
  let problem = "";
  const polling = { timeoutMs: INSTALL_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS };
  const areServed = await waitFor(clock, polling, async () => {
    try {
      // This request is cheap as long as it fails, unlike a list of all schemas.
      await api.get(CustomResourceDefinitions, `workflownodes.${GROUP}`);
      const kinds = (await api.list(CustomResourceDefinitions)).items.filter(
        ({ spec }) => spec.group === GROUP,
      );
      if (kinds.every(({ status }) => isConditionTrue(status?.conditions, "Established"))) {
        return true;
      }
      problem = "see chaos.log in the cluster's log directory";
    } catch (error) {
      problem = errorMessage(error); // the CRD may not exist yet, or the API server may be starting
    }
    return false;
  });
  if (!areServed) throw new UsageError(`the Chaos Mesh CRDs are not established yet: ${problem}`);
}

/** Lists Chaos Mesh objects with their names and true conditions. Empty before `chaos install`. */
export async function chaosObjects(
  api: ApiClient,
): Promise<{ kind: string; name: string; state: string }[]> {
  const { items } = await api.list(CustomResourceDefinitions, { resourceVersion: "0" });

  // The steps of a workflow are shown by the workflow itself.
  const kinds = items.filter(
    ({ spec }) => spec.group === GROUP && spec.names.kind !== "WorkflowNode",
  );

  const lists = await Promise.all(
    kinds.map(async ({ spec }) => {
      const { kind, plural } = spec.names;
      const list = await api.list(
        resourceType<ChaosObject>(GROUP, spec.versions[0]!.name, plural, kind),
      );
      return list.items.map(({ metadata, status }) => {
        const trueConditions = (status?.conditions ?? [])
          .filter((condition) => condition.status === "True")
          .map(({ type }) => type);
        // A paused schedule is recognized by its annotation, because schedules have no condition
        // for it.
        const paused = status?.time && metadata.annotations?.[PAUSE] === "true" ? "paused, " : "";
        const state = status?.time
          ? `${paused}last start ${status.time}`
          : trueConditions.join(", ");
        return { kind, name: `${metadata.namespace}/${metadata.name}`, state: state || "-" };
      });
    }),
  );

  return lists.flat();
}
