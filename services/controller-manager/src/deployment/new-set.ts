import {
  type Deployment,
  Deployments,
  getApiVersion,
  type ReplicaSet,
  ReplicaSets,
} from "@flotilla/api";
import { controllerRef, semanticEqual, templateHash } from "@flotilla/controller";
import { byRevision, getRevision, newSetAnnotations } from "./annotations.ts";
import { getReplicas, type Rollout, sum } from "./rollout.ts";

const MAX_NAME_LENGTH = 253;

/**
 * Updates the annotations of the new ReplicaSet. If there is none and `create` is true, it is
 * created.
 */
export function ensureNewSet(rollout: Rollout, { create }: { create: boolean }): void {
  const { deployment } = rollout;
  const latest = [...rollout.oldSets].sort(byRevision).at(-1);
  const revision = (latest ? getRevision(latest) : 0n) + 1n;
  const set = rollout.newSet;
  if (!set) {
    if (create) rollout.create(buildSet(rollout, revision));
    return;
  }
  const annotations = newSetAnnotations(deployment, set, revision);
  const minReadySeconds = deployment.spec?.minReadySeconds ?? 0;
  if (
    semanticEqual(annotations, set.metadata.annotations) &&
    minReadySeconds === (set.spec?.minReadySeconds ?? 0)
  ) {
    return;
  }
  rollout.replace({
    ...set,
    metadata: { ...set.metadata, annotations },
    spec: { ...set.spec, minReadySeconds },
  });
}

function buildSet(rollout: Rollout, revision: bigint): ReplicaSet {
  const { deployment } = rollout;
  const hash = templateHash(deployment.spec.template, deployment.status?.collisionCount ?? 0);
  const template = withHash(deployment, hash);
  const selector = { ...deployment.spec.selector };

  return {
    apiVersion: getApiVersion(ReplicaSets),
    kind: ReplicaSets.kind,
    metadata: {
      name: `${deployment.metadata.name.slice(0, MAX_NAME_LENGTH - hash.length - 1)}-${hash}`,
      namespace: deployment.metadata.namespace,
      labels: template.metadata?.labels,
      annotations: {
        ...newSetAnnotations(deployment, undefined, revision),
        ...rollout.sizeAnnotations(),
      },
      ownerReferences: [controllerRef(Deployments, deployment)],
    },
    spec: {
      replicas: newSetSize(rollout, 0),
      minReadySeconds: deployment.spec?.minReadySeconds,
      selector: {
        ...selector,
        matchLabels: { ...selector.matchLabels, "pod-template-hash": hash },
      },
      template,
    },
  };
}

function withHash(deployment: Deployment, hash: string) {
  const template = deployment.spec.template;
  const labels = { ...template.metadata?.labels, "pod-template-hash": hash };
  return { ...template, metadata: { ...template.metadata, labels } };
}

/**
 * Returns the size that the new ReplicaSet may have now: the full size with Recreate, or as many as
 * the surge allows with RollingUpdate.
 */
export function newSetSize(rollout: Rollout, current: number): number {
  const { desired } = rollout;
  if (!rollout.isRolling) return desired;
  const headroom = desired + rollout.maxSurge - sum(rollout.allSets, getReplicas);
  return headroom <= 0 ? current : current + Math.min(headroom, Math.max(desired - current, 0));
}
