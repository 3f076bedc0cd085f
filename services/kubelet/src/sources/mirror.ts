import { type Pod as ApiPod, isAlreadyExists, isNotFound, type Node, Pods } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import { HASH_ANNOTATION, MIRROR_ANNOTATION, type Pod } from "../pods/pod.ts";

/** Returns the mirror pod for a static pod, which makes it visible in the cluster. */
export function buildMirrorPod(pod: Pod, node: Node): ApiPod {
  const { uid, ...metadata } = pod.metadata;
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      ...metadata,
      annotations: {
        ...metadata.annotations,
        [MIRROR_ANNOTATION]: metadata.annotations?.[HASH_ANNOTATION] ?? uid,
      },
      ownerReferences: [
        {
          apiVersion: "v1",
          kind: "Node",
          name: node.metadata.name!,
          uid: node.metadata.uid!,
          controller: true,
        },
      ],
    },
    spec: pod.spec,
  };
}

export interface MirrorDeps {
  client: ApiClient;
  mirror(pod: Pod): Pod | undefined;
  node(): Node | undefined;
}

/**
 * Creates the mirror pod, or replaces one that belongs to an older manifest.
 * @throws ApiError if this must be retried
 */
export async function reconcileMirror(deps: MirrorDeps, pod: Pod): Promise<void> {
  const node = deps.node();
  if (!node) return;
  const existing = deps.mirror(pod);
  if (existing) {
    const current =
      existing.metadata.annotations?.[MIRROR_ANNOTATION] ===
      pod.metadata.annotations?.[HASH_ANNOTATION];
    if (current && !existing.metadata.deletionTimestamp) return;
    await removeMirror(deps.client, existing);
  }
  try {
    await deps.client.create(Pods, buildMirrorPod(pod, node));
  } catch (error) {
    if (!isAlreadyExists(error)) throw error;
  }
}

export async function removeMirror(client: ApiClient, mirror: Pod): Promise<void> {
  try {
    const { namespace, uid } = mirror.metadata;
    await client.delete(Pods, mirror.metadata.name, {
      namespace,
      gracePeriodSeconds: 0,
      preconditions: { uid },
    });
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}
