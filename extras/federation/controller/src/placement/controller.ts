import { findCondition, ignoreNotFound, jsonEqual } from "@flotilla/api";
import type { EventHandler, Informer } from "@flotilla/client";
import { Reconciler, type Result } from "@flotilla/controller";
import {
  type Cluster,
  ClusterPropagationPolicies,
  Clusters,
  PropagationPolicies,
  type PropagationPolicy,
  type ResourceBinding,
} from "@flotilla/federation-api";
import { type Bindings, bindingCaches, bindingType } from "../bindings.ts";
import type { FederationContext } from "../context.ts";
import { bindingName, isReserved } from "../names.ts";
import { parseKey, templateKey } from "../templates.ts";
import { getPolicy, planBinding } from "./binding.ts";
import { choosePolicy } from "./select.ts";

/** How often to retry a kind that a policy selects but the API server doesn't serve. */
const MISSING_KIND_MS = 10_000;

/**
 * Creates a ResourceBinding for each object that a policy selects, and schedules it to clusters.
 */
export function startPlacementController(context: FederationContext): Reconciler {
  const { client, clock, informers, templates } = context;
  const policies = [
    informers.informer(PropagationPolicies),
    informers.informer(ClusterPropagationPolicies),
  ];
  const clusters = informers.informer(Clusters);
  const bindings = bindingCaches(informers);

  const controller = new Reconciler(context, {
    name: "placement-controller",
    workers: 4,
    reads: [...policies, clusters, ...bindings.informers],
    reconcile: async (key): Promise<Result> => {
      const { ref, meta } = parseKey(key);
      // A key without a name stands for a kind, whose CRD may be installed later.
      if (!meta.name) {
        return (await templates.watch(ref)) ? undefined : { requeueAfterMs: MISSING_KIND_MS };
      }
      if (meta.namespace && isReserved(meta.namespace)) return undefined;

      const object = await templates.findByKey(key);
      const binding = bindings.get(bindingName({ ...ref, ...meta }), meta.namespace);
      if (!object || object.metadata.deletionTimestamp) {
        if (binding) {
          await client
            .delete(bindingType(meta.namespace), binding.metadata.name, meta)
            .catch(ignoreNotFound);
        }
        return undefined;
      }

      const policy = choosePolicy(
        policies.flatMap(({ lister }) => lister.list()),
        object,
        getPolicy(binding),
      );
      if (!policy && !binding) return undefined;

      const plan = planBinding({
        object,
        policy,
        binding,
        clusters: clusters.lister.list(),
        nowMs: clock.now(),
      });
      await write(context, binding, plan.binding, plan.status);
      return plan.nextMs === Infinity ? undefined : { requeueAfterMs: plan.nextMs - clock.now() };
    },
  });

  addEventHandlers(context, controller, policies, clusters, bindings);
  return controller;
}

async function write(
  { client, recorder }: FederationContext,
  before: ResourceBinding | undefined,
  binding: ResourceBinding,
  status: NonNullable<ResourceBinding["status"]>,
): Promise<void> {
  const type = bindingType(binding.metadata.namespace);

  const isSame =
    before &&
    jsonEqual(before.spec, binding.spec) &&
    jsonEqual(before.metadata.annotations, binding.metadata.annotations);
  const stored = isSame
    ? before
    : before
      ? await client.update(type, binding)
      : await client.create(type, binding);

  const next = { ...status, schedulerObservedGeneration: Number(stored.metadata.generation) };
  if (jsonEqual(stored.status, next)) return;
  const written = await client.updateStatus(type, { ...stored, status: next });

  const [old, now] = [before?.status, next].map((each) =>
    findCondition(each?.conditions, "Scheduled"),
  );
  if (now?.status === "False" && now.message !== old?.message) {
    recorder.event(written, "Warning", "ScheduleBindingFailed", now.message ?? "");
  } else if (
    now?.status === "True" &&
    next.lastScheduledTime !== before?.status?.lastScheduledTime
  ) {
    const result = (binding.spec.clusters ?? []).map(({ name, replicas }) =>
      replicas === undefined ? name : `${name}:${replicas}`,
    );
    recorder.event(
      written,
      "Normal",
      "ScheduleBindingSucceed",
      `Binding has been scheduled successfully. Result: {${result.join(", ")}}`,
    );
  }
}

/** Requeues objects when they, their binding, a policy or a cluster changes. */
function addEventHandlers(
  { templates }: FederationContext,
  controller: Reconciler,
  policies: readonly Informer<PropagationPolicy>[],
  clusters: Informer<Cluster>,
  bindings: Bindings,
): void {
  templates.onChange((key) => controller.queue.add(key));

  const requeueAll = () => {
    for (const key of templates.keys()) controller.queue.add(key);
  };
  // A policy may select a kind that is not watched yet. Once it is, its objects arrive as changes.
  const watch = (ref: { apiVersion?: string; kind?: string }) =>
    controller.queue.add(templateKey(ref, { name: "" }));

  for (const informer of policies) {
    const onPolicy = (policy: PropagationPolicy) => {
      policy.spec.resourceSelectors.forEach(watch);
      requeueAll();
    };
    informer.subscribe({ add: onPolicy, update: onPolicy, delete: requeueAll });
  }
  clusters.subscribe({
    add: requeueAll,
    delete: requeueAll,
    update: (cluster, old) => {
      if (!jsonEqual(schedulingFields(cluster), schedulingFields(old))) requeueAll();
    },
  });

  const onBinding: EventHandler<ResourceBinding> = {};
  onBinding.add =
    onBinding.update =
    onBinding.delete =
      ({ spec }) => {
        watch(spec.resource);
        controller.queue.add(templateKey(spec.resource, spec.resource));
      };
  for (const informer of bindings.informers) informer.subscribe(onBinding);
}

/** Returns the cluster fields that affect scheduling. */
const schedulingFields = ({ metadata, spec, status }: Cluster) => ({
  labels: metadata.labels,
  isTerminating: metadata.deletionTimestamp !== undefined,
  spec,
  apis: status?.apiEnablements,
  resources: status?.resourceSummary,
});
