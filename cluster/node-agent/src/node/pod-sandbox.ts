import { UsageError } from "@flotilla/control/errors.ts";
import { type ProcessId, readStat } from "@flotilla/process/proc.ts";
import type { Channel } from "@flotilla/rpc";
import type { PodRef } from "@flotilla/rpc/control";
import { RuntimeServiceService as Cri, PodSandboxState } from "@flotilla/rpc/cri";

const TIMEOUT_MS = 5000;

async function readySandboxes(runtime: Pick<Channel, "call">, uid: string) {
  const filter = {
    id: "",
    state: { state: PodSandboxState.SANDBOX_READY },
    labelSelector: { "io.kubernetes.pod.uid": uid },
  };
  return (await runtime.call(Cri.listPodSandbox, { filter }, { timeoutMs: TIMEOUT_MS })).items;
}

export const hasSandbox = async (runtime: Pick<Channel, "call">, uid: string): Promise<boolean> =>
  (await readySandboxes(runtime, uid)).length > 0;

/**
 * Finds the pause process that holds a pod's network namespace, even if no container is running.
 * @throws UsageError if the pod is gone
 */
export async function sandboxProcess(
  runtime: Pick<Channel, "call">,
  { uid, node }: PodRef,
): Promise<ProcessId> {
  const items = await readySandboxes(runtime, uid);
  if (items[0]) {
    const { info } = await runtime.call(
      Cri.podSandboxStatus,
      { podSandboxId: items[0].id, verbose: true },
      { timeoutMs: TIMEOUT_MS },
    );
    const { pid = 0 } = JSON.parse(info["info"] ?? "{}") as { pid?: number };
    const pauseProcess = pid > 0 ? readStat(pid) : undefined;
    if (pauseProcess) return pauseProcess;
  }
  throw new UsageError(`the pod does not run on ${node}`);
}

export const getNetworkNamespace = ({ pid }: ProcessId): string => `/proc/${pid}/ns/net`;
