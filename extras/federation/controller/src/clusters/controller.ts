import {
  findCondition,
  ignoreNotFound,
  isAlreadyExists,
  isApiError,
  jsonEqual,
  Namespaces,
  Nodes,
  Pods,
  replaceCondition,
  type Stored,
} from "@flotilla/api";
import { Reconciler, type Result, selfKey } from "@flotilla/controller";
import {
  type Cluster,
  type ClusterStatus,
  Clusters,
  ClusterTaintPolicies,
  Works,
} from "@flotilla/federation-api";
import type { FederationContext } from "../context.ts";
import type { Member } from "../members/members.ts";
import { CLUSTER_FINALIZER, clusterOfWorks, worksNamespace } from "../names.ts";
import { removeImports } from "../services/controller.ts";
import {
  computeTaints,
  type Health,
  inventory,
  readyCondition,
  type Streak,
  withHealthResult,
} from "./plan.ts";

/** Connects to member clusters, monitors their health, and cleans up when they leave. */
export function startClusterController(context: FederationContext): Reconciler {
  const { client, clock, informers, members, config, recorder } = context;
  const clusters = informers.informer(Clusters);
  const policies = informers.informer(ClusterTaintPolicies);
  const works = informers.informer(Works);
  const namespaces = informers.informer(Namespaces);
  const streaks = new Map<string, Streak>();

  const taint = async (cluster: Stored<Cluster>): Promise<void> => {
    const taints = computeTaints(cluster, policies.lister.list(), clock.now());
    if (jsonEqual(taints, cluster.spec.taints ?? [])) return;
    const stored = await client.update(Clusters, { ...cluster, spec: { ...cluster.spec, taints } });
    const text = taints.map(({ key, effect }) => `${key}:${effect}`).join(", ");
    recorder.event(
      stored,
      "Normal",
      "TaintClusterSucceed",
      text ? `Taints are now: ${text}` : "The cluster has no taints any more",
    );
  };

  const observe = async (cluster: Stored<Cluster>): Promise<Result> => {
    const name = cluster.metadata.name;
    const { member, health } = await check(members, cluster);
    const nowMs = clock.monotonic();
    const streak = withHealthResult(streaks.get(name), health, nowMs);
    streaks.set(name, streak);
    const ready = readyCondition(
      findCondition(cluster.status?.conditions, "Ready"),
      health,
      streak,
      nowMs,
      config,
    );
    const observed =
      member && health.kind === "ready"
        ? await collectInventory(member).catch(tolerateOutage)
        : undefined;
    const conditions = replaceCondition(cluster.status?.conditions, ready, clock.now());
    const status: ClusterStatus = { ...cluster.status, ...observed, conditions };
    const stored = jsonEqual(cluster.status, status)
      ? cluster
      : await client.updateStatus(Clusters, { ...cluster, status });
    await taint(stored);
    return { requeueAfterMs: config.clusterStatusUpdateFrequencyMs };
  };

  const controller = new Reconciler(context, {
    name: "cluster-controller",
    workers: 4,
    reads: [clusters, policies, works, namespaces],
    reconcile: async (name): Promise<Result> => {
      const cluster = clusters.lister.get(name);
      if (!cluster) {
        members.disconnect(name);
        streaks.delete(name);
        return undefined;
      }

      const finalizers = cluster.metadata.finalizers ?? [];
      if (!cluster.metadata.deletionTimestamp) {
        const executionNamespace = worksNamespace(name);
        if (!namespaces.lister.get(executionNamespace)) {
          await client
            .create(Namespaces, { metadata: { name: executionNamespace } })
            .catch(tolerateExisting);
        }
        if (finalizers.includes(CLUSTER_FINALIZER)) return observe(cluster);
        const metadata = { ...cluster.metadata, finalizers: [...finalizers, CLUSTER_FINALIZER] };
        return observe(await client.update(Clusters, { ...cluster, metadata }));
      }

      // Wait until the other controllers have removed all Works.
      if (works.lister.list({ namespace: worksNamespace(name) }).length > 0) {
        return observe(cluster);
      }
      const member = members.get(name);
      // An unreachable cluster keeps its imports.
      if (member) await removeImports(member).catch(tolerateOutage);

      await client.delete(Namespaces, worksNamespace(name)).catch(ignoreNotFound);
      const left = finalizers.filter((one) => one !== CLUSTER_FINALIZER);
      if (left.length < finalizers.length) {
        await client.update(Clusters, {
          ...cluster,
          metadata: { ...cluster.metadata, finalizers: left },
        });
      }
      return undefined;
    },
  });
  controller.watch(clusters, selfKey, {
    changed: (cluster, old) => !jsonEqual(cluster.metadata.generation, old.metadata.generation),
  });
  controller.watch(policies, () => clusters.lister.list().map(({ metadata }) => metadata.name));
  controller.watch(works, ({ metadata }) => clusterOfWorks(metadata.namespace), { on: ["delete"] });
  return controller;
}

const tolerateExisting = (error: unknown): void => {
  if (!isAlreadyExists(error)) throw error;
};
const tolerateOutage = (error: unknown): undefined => {
  if (!isApiError(error)) throw error;
};

async function check(
  members: FederationContext["members"],
  cluster: Stored<Cluster>,
): Promise<{ member?: Member; health: Health }> {
  try {
    const member = await members.connect(cluster);
    await member.access.ready();
    return { member, health: { kind: "ready" } };
  } catch (error) {
    const why = (error as Error).message;
    return {
      health: { kind: isApiError(error, "ServiceUnavailable") ? "unreachable" : "not-ready", why },
    };
  }
}

async function collectInventory(member: Member): Promise<ReturnType<typeof inventory>> {
  const { access, kinds, informers } = member;
  const nodes = informers.informer(Nodes);
  const pods = informers.informer(Pods);
  const [version, served] = await Promise.all([
    access.version(),
    kinds.refresh(),
    member.waitForCacheSync([nodes, pods]),
  ]);
  return inventory(version, served, nodes.lister.list(), pods.lister.list());
}
