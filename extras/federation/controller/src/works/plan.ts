import { jsonEqual, type KubeObject, type Stored } from "@flotilla/api";
import type { Cluster, OverridePolicy, ResourceBinding, Work } from "@flotilla/federation-api";
import {
  BINDING_NAME,
  BINDING_NAMESPACE,
  clusterOfWorks,
  WORK_FINALIZER,
  workName,
  worksNamespace,
} from "../names.ts";
import { manifestFor } from "./manifest.ts";
import { withOverrides } from "./overrides.ts";

export type WorkAction =
  { kind: "create" | "update"; work: Work } | { kind: "delete"; work: Stored<Work> };

export interface WorksInput {
  binding: ResourceBinding;
  object: KubeObject;
  clusters: readonly Stored<Cluster>[];
  overrides: readonly Stored<OverridePolicy>[];
  /** The Works that this binding has already. */
  works: readonly Stored<Work>[];
}

/**
 * Plans one Work per target cluster. A cluster under graceful eviction keeps its Work unchanged
 * until the eviction completes. Pure.
 * @throws JsonPatchError if an override can't be applied, OverrideError if it isn't allowed
 */
export function planWorks({
  binding,
  object,
  clusters,
  overrides,
  works,
}: WorksInput): WorkAction[] {
  const { spec, metadata } = binding;
  const targets = (spec.clusters ?? [])
    .map(({ name }) => clusters.find((cluster) => cluster.metadata.name === name))
    .filter((cluster) => cluster !== undefined);

  const desired = targets.map((cluster): WorkAction[] => {
    const at = { namespace: worksNamespace(cluster.metadata.name), name: workName(spec.resource) };
    const manifest = manifestFor(object, spec, cluster.metadata.name, at, (plain) =>
      withOverrides(plain, overrides, cluster),
    );
    const annotations = {
      [BINDING_NAME]: metadata.name!,
      ...(metadata.namespace ? { [BINDING_NAMESPACE]: metadata.namespace } : {}),
    };

    const before = works.find((work) => work.metadata.namespace === at.namespace);
    const next = { workload: { manifests: [manifest] } };
    if (!before) {
      return [
        {
          kind: "create",
          work: { metadata: { ...at, annotations, finalizers: [WORK_FINALIZER] }, spec: next },
        },
      ];
    }
    return before.metadata.deletionTimestamp || jsonEqual(before.spec, next)
      ? []
      : [{ kind: "update", work: { ...before, spec: next } }];
  });

  const kept = new Set<string | undefined>([
    ...targets.map(({ metadata: { name } }) => name),
    ...(spec.gracefulEvictionTasks ?? [])
      .filter(({ purgeMode }) => purgeMode !== "Directly")
      .map(({ fromCluster }) => fromCluster),
  ]);
  const orphans = works.filter(
    (work) =>
      !kept.has(clusterOfWorks(work.metadata.namespace)) && !work.metadata.deletionTimestamp,
  );
  return [...desired.flat(), ...orphans.map((work): WorkAction => ({ kind: "delete", work }))];
}
