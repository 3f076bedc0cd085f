import { getControllerRef, type ReplicaSet, ReplicaSets } from "@flotilla/api";
import type { Key } from "@flotilla/recording";
import type { Sources } from "../collector.ts";
import type { ObjectView } from "./view.ts";

const REVISION = "deployment.kubernetes.io/revision";

const getReplicaSetKey = ({ metadata: { namespace, name } }: ReplicaSet): Key<"replicaset"> =>
  `replicaset/${namespace}/${name}`;

/** Tracks ReplicaSets, and reports when one is created or scaled. */
export function replicaSets({ live }: Sources): ObjectView<ReplicaSet> {
  return {
    type: ReplicaSets,
    getKey: getReplicaSetKey,
    set(object, at, isInitial) {
      const { metadata, spec, status } = object;
      const key = getReplicaSetKey(object);
      const controller = getControllerRef(object);
      const owner: { owner?: Key<"workload"> } = controller
        ? { owner: `workload/${metadata.namespace}/${controller.kind}/${controller.name}` }
        : {};

      const desired = spec?.replicas ?? 1;
      const before = live.get(key);
      live.set(key, {
        desired,
        ready: status?.readyReplicas ?? 0,
        revision: Number(metadata.annotations?.[REVISION]) || 0,
        ...owner,
      });

      if (isInitial || before?.desired === desired) return;
      live.report({
        type: before ? "replicaset-scaled" : "replicaset-created",
        at,
        replicaSet: key,
        desired,
        ...owner,
      });
    },
    delete: (namespace, name) => live.delete(`replicaset/${namespace}/${name}`),
  };
}
