import { Events, isConditionTrue, type Pod, Pods } from "@flotilla/api";
import { type ReflectorDeps, SharedInformer } from "@flotilla/client";
import type { Steps } from "@flotilla/control";
import { HOST_ACCESS_DENIED } from "@flotilla/cri/host-access.ts";
import { waitThroughErrors } from "./wait.ts";

const POLL_INTERVAL_MS = 100;
const MAX_NAMES = 5;

const isReady = ({ status }: Pod): boolean => isConditionTrue(status?.conditions, "Ready");

/**
 * Returns whether a pod has yet to become Ready. A pod whose containers may not restart has failed,
 * and its controller replaces it.
 */
const isPending = (pod: Pod): boolean =>
  !pod.metadata.deletionTimestamp &&
  !["Succeeded", "Failed"].includes(pod.status?.phase ?? "") &&
  !isReady(pod);

/**
 * Waits until each pod with one of these UIDs is Ready, has terminated, is deleted, or was denied
 * access to the host.
 * @throws Error at the deadline, with their names
 */
export async function waitForPods(
  deps: ReflectorDeps & { signal: AbortSignal; deniesHostAccess: boolean },
  uids: readonly string[],
  steps: Steps,
  deadlineMs: number,
): Promise<void> {
  const awaited = new Set(uids);
  // Listing all pods for each poll would slow down their start.
  const pods = new SharedInformer(deps, Pods);
  const done = new AbortController();
  pods.start(done.signal);
  const events = new SharedInformer(deps, Events);
  if (deps.deniesHostAccess) events.start(done.signal);

  const skipDeniedPods = () => {
    const denials = events.lister
      .list()
      .filter(({ message }) => message?.includes(HOST_ACCESS_DENIED));
    const denied = new Set(denials.map(({ involvedObject }) => involvedObject?.uid));
    for (const { metadata } of pods.lister.list().filter(isPending)) {
      const { uid, namespace, name } = metadata;
      if (!denied.has(uid) || !awaited.delete(uid)) continue;
      steps.info(
        `Warning: a pod needs access to this host, and won't start. See: kubectl describe pod -n ${namespace} ${name}`,
      );
    }
  };

  try {
    await steps.step("pods", "Waiting for the pods that were Ready", (report) => {
      const poll = async () => {
        if (!pods.hasSynced()) throw new Error("the API server has not listed the pods");
        skipDeniedPods();
        const present = pods.lister.list().filter(({ metadata }) => awaited.has(metadata.uid));
        const names = present
          .filter(isPending)
          .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
        report(`Pods that are Ready again: ${present.filter(isReady).length} of ${awaited.size}`);
        if (names.length > 0) {
          throw new Error(
            `not Ready: ${names.slice(0, MAX_NAMES).join(", ")}${names.length > MAX_NAMES ? ", …" : ""}`,
          );
        }
        return true;
      };
      return waitThroughErrors(deps.clock, deadlineMs, POLL_INTERVAL_MS, poll, async () =>
        deps.signal.throwIfAborted(),
      );
    });
  } finally {
    done.abort();
  }
}
