import { ignoreNotFound, JsonPatchError, jsonEqual, type KubeObject } from "@flotilla/api";
import { objectKey } from "@flotilla/client";
import { Reconciler, selfKey } from "@flotilla/controller";
import {
  ClusterOverridePolicies,
  Clusters,
  OverridePolicies,
  type Work,
  Works,
} from "@flotilla/federation-api";
import { bindingCaches } from "../bindings.ts";
import type { FederationContext } from "../context.ts";
import { BINDING_NAME, BINDING_NAMESPACE, bindingName } from "../names.ts";
import { parseKey } from "../templates.ts";
import { OverrideError } from "./overrides.ts";
import { planWorks, type WorkAction } from "./plan.ts";

/** Returns the key of the binding from which a Work comes. Works for namespaces have none. */
export const getBindingKey = ({ metadata }: Work): string | undefined => {
  const { [BINDING_NAME]: name, [BINDING_NAMESPACE]: namespace } = metadata.annotations ?? {};
  return name ? objectKey({ name, ...(namespace ? { namespace } : {}) }) : undefined;
};

/** The index of Works by their binding. */
export const BY_BINDING = { binding: (work: Work) => [getBindingKey(work) ?? ""] };

/** Ensures a Work for each target cluster of an object, and deletes orphaned Works. */
export function startWorkController(context: FederationContext): Reconciler {
  const { client, informers, templates, recorder } = context;
  const bindings = bindingCaches(informers);
  const clusters = informers.informer(Clusters);
  const works = informers.informer(Works, { indexers: BY_BINDING });
  const overrides = [
    informers.informer(ClusterOverridePolicies),
    informers.informer(OverridePolicies),
  ];

  const act = async ({ kind, work }: WorkAction): Promise<void> => {
    if (kind === "delete") {
      await client
        .delete(Works, work.metadata.name, { namespace: work.metadata.namespace })
        .catch(ignoreNotFound);
    } else if (kind === "create") {
      await client.create(Works, work);
    } else {
      await client.update(Works, work);
    }
  };
  const controller = new Reconciler(context, {
    name: "work-controller",
    workers: 4,
    reads: [...bindings.informers, clusters, works, ...overrides],
    reconcile: async (key) => {
      const binding = bindings.byKey(key);
      const existing = works.lister.byIndex("binding", key);
      if (!binding || binding.metadata.deletionTimestamp) {
        const left = existing.filter(({ metadata }) => !metadata.deletionTimestamp);
        for (const work of left) await act({ kind: "delete", work });
        return;
      }

      const object = await templates.findByBinding(binding);
      if (!object) return; // the binding is deleted with its object

      const policies = overrides.flatMap(({ lister }) => lister.list());
      try {
        const input = {
          binding,
          object,
          clusters: clusters.lister.list(),
          overrides: policies,
          works: existing,
        };
        for (const action of planWorks(input)) await act(action);
      } catch (error) {
        if (!(error instanceof JsonPatchError || error instanceof OverrideError)) throw error;
        // Not retried: only a change to the policy or the object helps, and both requeue the key.
        recorder.event(
          object,
          "Warning",
          "ApplyOverridePolicyFailed",
          `An override doesn't fit this object: ${error.message}`,
        );
      }
    },
  });
  for (const informer of bindings.informers) controller.watch(informer, selfKey);
  controller.watch(works, getBindingKey, {
    changed: (work, old) => !jsonEqual(work.spec, old.spec),
  });
  templates.onChange((key) => {
    const { ref, meta } = parseKey(key);
    controller.queue.add(
      objectKey({
        name: bindingName({ ...ref, ...meta }),
        ...(meta.namespace ? { namespace: meta.namespace } : {}),
      }),
    );
  });
  const requeueAll = (): string[] =>
    bindings.informers.flatMap(({ lister }) =>
      lister.list().map(({ metadata }) => objectKey(metadata)),
    );
  for (const informer of overrides) controller.watch(informer, requeueAll);
  controller.watch(clusters, requeueAll, {
    changed: (cluster, old) => !jsonEqual(labelsAndSpec(cluster), labelsAndSpec(old)),
  });
  return controller;
}

const labelsAndSpec = ({ metadata, spec }: KubeObject) => [metadata.labels, spec];
