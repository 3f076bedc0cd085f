import type { Pod } from "../pods/pod.ts";
import type { PodFailure } from "../status/generate.ts";
import type { EventSink } from "../worker/deps.ts";
import type { PodWorkers } from "../worker/pod-workers.ts";

/** Rejects a pod that can't run on this node. */
export function rejectPod(
  { events, workers }: { events: EventSink; workers: PodWorkers },
  pod: Pod,
  { reason, message }: PodFailure,
): void {
  events.emit(pod, "Warning", reason, message);
  workers.get(pod.metadata.uid)?.terminate(0, { reason, message: `Pod was rejected: ${message}` });
}
