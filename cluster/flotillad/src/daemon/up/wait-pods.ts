import { isConditionTrue, type Pod, Pods } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { Steps } from "@flotilla/control";
import { pollUntil } from "./wait.ts";

const POLL_INTERVAL_MS = 200;
const NAMES_MAX = 5;

/** A pod whose containers may not restart has failed, and its controller replaces it. */
const isPending = ({ metadata, status }: Pod): boolean =>
  !metadata.deletionTimestamp && !["Succeeded", "Failed"].includes(status?.phase ?? "") && !isConditionTrue(status?.conditions, "Ready");

/** Waits until each pod with one of these UIDs is Ready, has terminated, or is deleted. */
export function waitForPods(
  client: ApiClient,
  { clock, signal }: { clock: Clock; signal: AbortSignal },
  uids: readonly string[],
  steps: Steps,
  deadline_ms: number,
): Promise<unknown> {
  const awaited = new Set(uids);
  return steps.step("pods", "Waiting for the pods that were Ready", (report) => {
    const poll = async () => {
      const { items } = await client.list(Pods, { resourceVersion: "0" });
      const names = items.flatMap((pod) =>
        awaited.has(pod.metadata.uid) && isPending(pod) ? `${pod.metadata.namespace}/${pod.metadata.name}` : [],
      );
      report(`Pods restarted: ${awaited.size - names.length} of ${awaited.size}`);
      if (names.length > 0) throw new Error(`not Ready: ${names.slice(0, NAMES_MAX).join(", ")}${names.length > NAMES_MAX ? ", …" : ""}`);
      return true;
    };
    return pollUntil(clock, deadline_ms, POLL_INTERVAL_MS, poll, async () => signal.throwIfAborted());
  });
}
