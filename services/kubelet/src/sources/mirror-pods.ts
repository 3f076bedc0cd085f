import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { Emitters } from "../emitters.ts";
import { formatError } from "../errors.ts";
import type { LocalNode } from "../node/local-node.ts";
import { isStaticPod, type Pod } from "../pods/pod.ts";
import { reconcileMirror, removeMirror } from "./mirror.ts";
import type { PodManager } from "./pod-manager.ts";

/**
 * The retry delay after a failed mirror pod update. It is short, because control plane pods start
 * before the API server is up, and users should see them soon after that.
 */
const RETRY_MS = 2_000;

export interface MirrorClientDeps {
  clock: Clock;
  log: Logger;
  client: ApiClient;
  podManager: PodManager;
  node: LocalNode;
  emitters: Emitters;
}

/**
 * Maintains the mirror pods of static pods. A static pod runs without its mirror pod, so nothing
 * here waits for the API server.
 */
export class MirrorClient {
  private readonly deps: MirrorClientDeps;
  private readonly shutdown: AbortSignal;

  constructor(deps: MirrorClientDeps, shutdown: AbortSignal) {
    this.deps = deps;
    this.shutdown = shutdown;
  }

  /** Creates or replaces the mirror pod of a static pod. On failure, the pod is requeued. */
  reconcile(pod: Pod): void {
    const { clock, log, client, podManager, node, emitters } = this.deps;
    if (!isStaticPod(pod) || !podManager.api?.hasSynced()) return;
    const deps = { client, mirror: (p: Pod) => podManager.mirror(p), node: () => node.object };
    void reconcileMirror(deps, pod).catch(async (error) => {
      log.debug("could not reconcile mirror pod", { error: formatError(error) });
      await sleep(clock, RETRY_MS, this.shutdown);
      emitters.pod.send(pod.metadata.uid);
    });
  }

  /** Deletes the mirror pod of a removed static pod, unless it belongs to a newer manifest. */
  delete(pod: Pod): void {
    const { log, client, podManager } = this.deps;
    const mirror = isStaticPod(pod) ? podManager.mirror(pod) : undefined;
    if (
      !mirror ||
      mirror.metadata.annotations?.["kubernetes.io/config.hash"] !== pod.metadata.uid
    ) {
      return;
    }
    void removeMirror(client, mirror).catch((error) =>
      log.warn("could not delete mirror pod", { error: formatError(error) }),
    );
  }
}
