import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { messageOf } from "../errors.ts";
import type { LocalNode } from "../node/own-node.ts";
import type { Emitters } from "../notices.ts";
import { isStaticPod, type Pod } from "../pods/pod.ts";
import type { PodManager } from "./known-pods.ts";
import { reconcileMirror, removeMirror } from "./mirror.ts";

/**
 * The wait before a failed update of a mirror pod is tried again. It is short, because the control plane's own pods start before
 * the API server answers, and users should see them soon after that.
 */
const RETRY_MS = 2_000;

export interface MirrorClientDeps {
  clock: Clock;
  log: Logger;
  client: ApiClient;
  known: PodManager;
  node: LocalNode;
  notices: Emitters;
}

/** Keeps the copies of static pods in the API. A static pod runs without its copy, so nothing waits for the API server here. */
export class MirrorClient {
  private readonly ports: MirrorClientDeps;
  private readonly shutdown: AbortSignal;

  constructor(ports: MirrorClientDeps, shutdown: AbortSignal) {
    this.ports = ports;
    this.shutdown = shutdown;
  }

  /** Creates or replaces the copy if the pod is static. If that fails, the pod is checked again later. */
  reconcile(pod: Pod): void {
    const { clock, log, client, known, node, notices } = this.ports;
    if (!isStaticPod(pod) || !known.api?.hasSynced()) return;
    const ports = { client, mirror: (p: Pod) => known.mirror(p), node: () => node.object };
    void reconcileMirror(ports, pod).catch(async (error) => {
      log.debug("mirror pod not kept", { error: messageOf(error) });
      await sleep(clock, RETRY_MS, this.shutdown);
      notices.pod.send(pod.metadata.uid);
    });
  }

  /** Deletes the copy of a pod that has left this machine, unless the copy belongs to a newer manifest. */
  delete(pod: Pod): void {
    const { log, client, known } = this.ports;
    const mirror = isStaticPod(pod) ? known.mirror(pod) : undefined;
    if (!mirror || mirror.metadata.annotations?.["kubernetes.io/config.hash"] !== pod.metadata.uid) return;
    void removeMirror(client, mirror).catch((error) => log.warn("could not delete mirror pod", { error: messageOf(error) }));
  }
}
