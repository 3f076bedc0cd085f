import { type Pod, Pods } from "@flotilla/api";
import { type Clock, rfc3339 } from "@flotilla/base";
import type { FakeApiClient } from "@flotilla/client/fake/index.ts";

/** Terminates a pod like its kubelet: as Succeeded with exit code 0, otherwise as Failed. */
export async function terminatePod(
  { api, clock }: { api: FakeApiClient; clock: Clock },
  pod: Pod,
  exitCode: number,
  overrides: object = {},
): Promise<void> {
  const finishedAt = rfc3339(clock.now());
  const containerStatuses = [
    { name: "c", restartCount: 0, state: { terminated: { exitCode, finishedAt } } },
  ];
  const status = {
    phase: exitCode === 0 ? "Succeeded" : "Failed",
    containerStatuses,
    ...overrides,
  };
  await api.updateStatus(Pods, {
    ...pod,
    metadata: { ...pod.metadata, resourceVersion: undefined },
    status,
  } as Pod);
}

export async function runPod(
  { api, clock }: { api: FakeApiClient; clock: Clock },
  pod: Pod,
): Promise<void> {
  const conditions = [{ type: "Ready", status: "True", lastTransitionTime: rfc3339(clock.now()) }];
  await api.updateStatus(Pods, {
    ...pod,
    metadata: { ...pod.metadata, resourceVersion: undefined },
    status: { phase: "Running", conditions },
  } as Pod);
}
