import { ignoreNotFound, type KubeObject, Namespaces } from "@flotilla/api";
import { Reconciler } from "@flotilla/controller";
import { Clusters, type Work, Works } from "@flotilla/federation-api";
import type { FederationContext } from "../context.ts";
import { isReserved, WORK_FINALIZER, workName, worksNamespace } from "../names.ts";
import { manifestFor } from "../works/manifest.ts";

/**
 * Propagates each namespace to all clusters, so that objects and Services have the same names
 * everywhere.
 */
export function startNamespaceController(context: FederationContext): Reconciler {
  const { client, informers } = context;
  const namespaces = informers.informer(Namespaces);
  const clusters = informers.informer(Clusters);
  const works = informers.informer(Works);

  const controller = new Reconciler(context, {
    name: "namespace-sync-controller",
    reads: [namespaces, clusters, works],
    reconcile: async (name) => {
      if (name === "default" || isReserved(name)) return; // each cluster has its own
      const resource = { apiVersion: "v1", kind: "Namespace", name };
      const work = workName(resource);
      const found = namespaces.lister.get(name);

      for (const { metadata } of clusters.lister.list()) {
        const at = { name: work, namespace: worksNamespace(metadata.name) };
        const existing = works.lister.get(at.name, at.namespace);
        const isDesired = found && !metadata.deletionTimestamp;
        if (isDesired && !existing) {
          const object: KubeObject = {
            apiVersion: "v1",
            kind: "Namespace",
            metadata: { name, labels: getCustomLabels(found) },
          };
          const manifest = manifestFor(object, { resource }, metadata.name, at);
          await client.create(Works, {
            metadata: { ...at, finalizers: [WORK_FINALIZER] },
            spec: { workload: { manifests: [manifest] } },
          } as Work);
        } else if (!isDesired && existing && !existing.metadata.deletionTimestamp) {
          await client.delete(Works, at.name, { namespace: at.namespace }).catch(ignoreNotFound);
        }
      }
    },
  });

  controller.watch(namespaces, ({ metadata }) => metadata.name, { on: ["add", "delete"] });
  // A recreated namespace gets its new Work once the old one is deleted.
  controller.watch(works, namespaceIn, { on: ["add", "delete"] });
  controller.watch(clusters, () => namespaces.lister.list().map(({ metadata }) => metadata.name), {
    changed: (cluster, old) =>
      cluster.metadata.deletionTimestamp !== old.metadata.deletionTimestamp,
  });
  return controller;
}

/**
 * Returns the name of the namespace that a Work creates, or undefined if it creates none. A user's
 * Work may lack any field.
 */
const namespaceIn = ({ spec }: Work): string | undefined =>
  spec?.workload?.manifests?.find(({ kind }) => kind === "Namespace")?.metadata?.name;

const getCustomLabels = ({
  metadata,
}: {
  metadata: KubeObject["metadata"];
}): Record<string, string> => {
  const { "kubernetes.io/metadata.name": _, ...labels } = metadata.labels ?? {};
  return labels;
};
