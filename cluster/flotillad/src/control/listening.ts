import type { Channel } from "@flotilla/rpc";
import type { ListeningPod, PodRef } from "@flotilla/rpc/control";
import { listeningIn, sandboxProcess } from "../faults/index.ts";

/**
 * Returns the listening TCP ports in each pod's network namespace. Omits pods that have terminated or whose container runtime is
 * unresponsive.
 */
export async function listeningPods(runtime: (node: string) => Pick<Channel, "call">, pods: readonly PodRef[]): Promise<ListeningPod[]> {
  const found = await Promise.all(
    pods.map(async (pod): Promise<ListeningPod[]> => {
      try {
        return [{ uid: pod.uid, ports: listeningIn((await sandboxProcess(runtime(pod.node), pod)).pid) }];
      } catch {
        return []; // each of those cases fails differently, and the ports are only a hint for `flotilla why`
      }
    }),
  );
  return found.flat();
}
