// Operations on a workload. Each resolves when its old pods are gone, since that is when they can
// no longer fail a request.
import {
  type Deployment,
  ignoreNotFound,
  type KubeObject,
  labelSelectorMatcher,
  type Pod,
  Pods,
  type StatefulSet,
  type Stored,
} from "@flotilla/api";
import { retry, sleep } from "@flotilla/base";
import {
  findWorkload,
  formatWorkload,
  getWorkloadType,
  isSameWorkload,
  NoTargetError,
  nameList,
  type WorkloadRef,
} from "@flotilla/chaos-experiment";
import type { Patch } from "@flotilla/client";
import { PAUSE_IMAGE } from "@flotilla/cri/pause.ts";
import { rolloutStatus } from "@flotilla/kubectl/rollout/status.ts";
import { isReady, unreadyPod } from "../watch/unready.ts";
import { type OperationDeps, waitUntilDone } from "./wait.ts";

/** A broken rollout is undone when its first pods have run for this long. */
const BROKEN_MS = 5000;
const UNDO_RETRY = { timeoutMs: 5000, intervalMs: 250 };

const read = ({ kind, namespace, name }: WorkloadRef, { api }: OperationDeps) =>
  api.get(getWorkloadType(kind), name, { namespace });

const patch = ({ kind, namespace, name }: WorkloadRef, change: Patch, { api }: OperationDeps) =>
  api.patch(getWorkloadType(kind), name, change, { namespace });

async function listPods(
  ref: WorkloadRef,
  { spec }: Deployment,
  { api }: OperationDeps,
): Promise<Stored<Pod>[]> {
  const labelSelector = String(labelSelectorMatcher(spec.selector));
  const { items } = await api.list(Pods, { namespace: ref.namespace, labelSelector });
  return items.filter(
    (pod) => isSameWorkload(ref, findWorkload(pod)) && pod.status?.phase !== "Failed",
  );
}

/** Returns why a change of a workload's template wouldn't replace its pods. */
export function findRolloutProblem({ spec }: Deployment | StatefulSet): string | undefined {
  if ("paused" in spec && spec.paused) return "it is paused";
  if (!("updateStrategy" in spec)) return undefined;

  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  if (type === "OnDelete") return "its update strategy is OnDelete";
  return rollingUpdate?.partition ? "its update strategy has a partition" : undefined;
}

/**
 * Reads a workload, and checks that it can be rolled out.
 * @throws NoTargetError if it can't
 */
async function readRollable(ref: WorkloadRef, deps: OperationDeps): Promise<Deployment> {
  const workload = await read(ref, deps);
  const problem = findRolloutProblem(workload);
  if (problem) throw new NoTargetError(`${formatWorkload(ref)} can't be rolled out: ${problem}`);
  return workload;
}

/**
 * Waits until a workload's rollout is complete and all of its pods are ready.
 * @throws BlockedError
 */
export function waitForRollout(ref: WorkloadRef, deps: OperationDeps): Promise<void> {
  return waitUntilDone(deps, async () => {
    const workload = await read(ref, deps);
    const unready = (await listPods(ref, workload, deps)).filter((pod) => !isReady(pod));
    if (unready.length > 0) return `these pods aren't ready: ${nameList(unready.map(unreadyPod))}`;

    const { done, text } = rolloutStatus({ ...workload, kind: ref.kind } as KubeObject, 0);
    return done ? undefined : text.replace(/\.*\n$/, "");
  });
}

/**
 * Rolls out a workload as `kubectl set image`, or without images as `kubectl rollout restart`.
 * @throws NoTargetError, BlockedError
 */
export async function rollOut(
  ref: WorkloadRef,
  images: Record<string, string> | undefined,
  deps: OperationDeps,
): Promise<void> {
  const { metadata, spec } = await readRollable(ref, deps);
  const containers = Object.entries(images ?? {}).map(([name, image]) => ({ name, image }));
  for (const { name } of containers) {
    if (!spec.template.spec?.containers.some((container) => container.name === name)) {
      throw new NoTargetError(`${formatWorkload(ref)} has no container "${name}"`);
    }
  }

  const restartedAt = new Date(deps.clock.now()).toISOString();
  const template = images
    ? { spec: { containers } }
    : { metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": restartedAt } } };
  const patched = await patch(ref, { type: "strategic", body: { spec: { template } } }, deps);
  if (patched.metadata.generation === metadata.generation) {
    throw new NoTargetError(`${formatWorkload(ref)} already has these images`);
  }

  await waitForRollout(ref, deps);
}

/**
 * Rolls out a version in which a container runs but does nothing, and then undoes that. Only a
 * probe can tell it from a working one.
 * @param container its name. Defaults to the first
 * @throws NoTargetError, BlockedError
 */
export async function rollOutBrokenVersion(
  ref: WorkloadRef,
  container: string | undefined,
  deps: OperationDeps,
): Promise<void> {
  const workload = await readRollable(ref, deps);
  const containers = workload.spec.template.spec?.containers ?? [];
  const index = containers.findIndex(({ name }) => name === (container ?? name));
  const original = containers[index];
  if (!original) throw new NoTargetError(`${formatWorkload(ref)} has no container "${container}"`);

  const { command, args, workingDir, ...rest } = original;
  const replace = (value: object) => {
    const body = [{ op: "replace", path: `/spec/template/spec/containers/${index}`, value }];
    return patch(ref, { type: "json", body }, deps);
  };
  const listBroken = async () =>
    (await listPods(ref, workload, deps)).filter(
      ({ spec }) => spec.containers[index]?.image === PAUSE_IMAGE,
    );

  try {
    await replace({ ...rest, image: PAUSE_IMAGE, imagePullPolicy: "IfNotPresent" });
    await waitUntilDone(deps, async () => {
      const pods = await listBroken();
      if (pods.some(({ status }) => status?.phase === "Running")) return undefined;
      return `no new pod runs: ${nameList(pods.map(unreadyPod)) || "none was created"}`;
    });
    await sleep(deps.clock, BROKEN_MS, deps.signal);
  } finally {
    await retry(deps.clock, UNDO_RETRY, async () => {
      const { metadata } = await replace(original);
      if (ref.kind !== "StatefulSet") return;

      // A StatefulSet waits forever for a pod that isn't ready (kubernetes/kubernetes#67250).
      await retry(deps.clock, UNDO_RETRY, async () => {
        const observed = (await read(ref, deps)).status?.observedGeneration ?? 0;
        if (observed < (metadata.generation ?? 0)) throw new Error("the undo was not observed");
      });
      for (const pod of await listBroken()) {
        if (!isReady(pod)) {
          await deps.api
            .delete(Pods, pod.metadata.name, { namespace: ref.namespace })
            .catch(ignoreNotFound);
        }
      }
    });
  }

  await waitForRollout(ref, deps);
}

/**
 * Removes one replica, and adds it again when its pod is gone.
 * @throws NoTargetError, BlockedError
 */
export async function scaleDown(ref: WorkloadRef, deps: OperationDeps): Promise<void> {
  const workload = await read(ref, deps);
  const { replicas = 0 } = workload.spec;
  if (replicas < 2) {
    throw new NoTargetError(`only a workload with several replicas can be scaled down`);
  }

  const before = await listPods(ref, workload, deps);
  const scale = (count: number) =>
    patch(ref, { type: "merge", body: { spec: { replicas: count } } }, deps);

  try {
    await scale(replicas - 1);
    // An autoscaler may add the replica again at once.
    await waitUntilDone(deps, async () => {
      const uids = (await listPods(ref, workload, deps)).map(({ metadata }) => metadata.uid);
      const isGone = before.some(({ metadata }) => !uids.includes(metadata.uid));
      return isGone ? undefined : "no pod has terminated";
    });
  } finally {
    await retry(deps.clock, UNDO_RETRY, () => scale(replicas));
  }

  await waitForRollout(ref, deps);
}
