// Prepares the pods that an experiment's faults may hit, before anything is measured.
import { isPodReady, type Pod, type Stored } from "@flotilla/api";
import { type Clock, waitFor } from "@flotilla/base";
import type { Experiment } from "@flotilla/chaos-experiment";
import {
  FAULT_KINDS,
  getPodId,
  getRoles,
  isStaticPod,
  type PodSelector,
  type PodTargets,
  selectPods,
} from "@flotilla/chaos-experiment";
import type { Fault } from "@flotilla/rpc/control";
import { findCandidates } from "../roles/holders.ts";
import type { ClusterView } from "../watch/cluster-view.ts";
import type { Control } from "./control.ts";
import { type Objects, watchedObjects } from "./fault-context.ts";
import { LeasedFault } from "./leased-fault.ts";

const READY_TIMEOUT_MS = 300_000;
const POLL_INTERVAL_MS = 100;

interface PreparationDeps {
  clock: Clock;
  control: Control;
  progress: (text: string) => void;
  signal: AbortSignal;
}

/**
 * Returns the preparations for all pods that a fault could choose, whoever holds a role by then.
 * @throws NoTargetError
 */
export function planPreparations(
  { spec }: Experiment,
  objects: Pick<Objects, "pods" | "nodes">,
): { pod: Stored<Pod>; fault: Fault }[] {
  const candidates = (selector: PodSelector) => {
    const named = (name: string | undefined) => spec.roles.find((role) => role.name === name);
    const role = named(selector.role ?? selector.peersOf);
    const pods = role ? findCandidates(role, objects.pods) : objects.pods;
    return selectPods(
      pods,
      objects.nodes,
      selector,
      named(getRoles(selector)[0])?.namespace ?? "default",
    ).filter(isPreparable);
  };
  const all = spec.faults.templates.flatMap((template) =>
    FAULT_KINDS.flatMap((kind) => {
      const faultSpec = template[kind.field] ?? template.schedule?.[kind.field];
      if (!faultSpec || !kind.preparation) return [];
      return candidates((faultSpec as PodTargets).selector)
        .map((pod) => {
          const fault = kind.preparation?.(faultSpec, pod);
          return fault ? { pod, fault } : undefined;
        })
        .filter((preparation) => preparation !== undefined);
    }),
  );
  return [...new Map(all.map((each) => [JSON.stringify(each.fault), each])).values()];
}

const isPreparable = (pod: Pod): boolean =>
  !!pod.spec?.nodeName &&
  !pod.metadata.deletionTimestamp &&
  !isStaticPod(pod) &&
  !["Succeeded", "Failed"].includes(pod.status?.phase ?? "");

/**
 * Prepares one pod at a time, as a rolling update would, because that may restart its containers.
 * @param run.held gets the preparations, which the caller releases after the run, also if this
 *   fails
 * @throws Error if a pod can't be prepared, or doesn't become ready again
 */
export async function preparePods(
  experiment: Experiment,
  { view, owner, held }: { view: ClusterView; owner: string; held: LeasedFault[] },
  { clock, control, progress, signal }: PreparationDeps,
): Promise<void> {
  for (const { pod, fault } of planPreparations(experiment, watchedObjects(view))) {
    const current = () => view.pods.lister.get(pod.metadata.name, pod.metadata.namespace);
    const before = current();
    signal.throwIfAborted();
    const preparation = await LeasedFault.begin(control, clock, fault, owner);
    held.push(preparation);
    if (!preparation.tookEffect) continue;
    progress(`${getPodId(pod)}: ${preparation.effect}`);
    if (!isReady(before)) continue;

    const hasRestarted = () =>
      isReady(current()) && containerIds(current()) !== containerIds(before);
    const polling = { timeoutMs: READY_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS, signal };
    if (!(await waitFor(clock, polling, hasRestarted))) {
      signal.throwIfAborted();
      throw new Error(
        `${getPodId(pod)} did not become ready again after it was prepared for the faults`,
      );
    }
  }
}

const listContainerStatuses = (pod: Pod | undefined) => [
  ...(pod?.status?.initContainerStatuses ?? []),
  ...(pod?.status?.containerStatuses ?? []),
];
const isReady = (pod: Pod | undefined): boolean => pod !== undefined && isPodReady(pod);
const containerIds = (pod: Pod | undefined): string =>
  listContainerStatuses(pod)
    .map(({ containerID }) => containerID)
    .join();
