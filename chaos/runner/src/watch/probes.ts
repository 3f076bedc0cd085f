import { connect } from "node:net";
import {
  type Deployment,
  findCondition,
  isConditionTrue,
  type KubeObject,
  matchesLabelSelector,
  type Node,
  Nodes,
  type Pod,
  Pods,
  resourceType,
  scaledValue,
} from "@flotilla/api";
import { split } from "@flotilla/base";
import type { Probe } from "@flotilla/chaos-experiment";
import { getWorkloadType, nameList } from "@flotilla/chaos-experiment";
import type { ApiClient, Lister } from "@flotilla/client";
import type { Attempt, RequestDeps } from "./attempt.ts";
import { createHttpClient } from "./client.ts";
import { commandAttempt } from "./command.ts";
import { dnsAttempt } from "./dns.ts";
import { prometheusAttempt } from "./prometheus.ts";
import type { StalePods } from "./stale-pods.ts";
import { isReady, unreadyPod } from "./unready.ts";

/**
 * A probe doesn't list more objects than this with each attempt, because that would be much of the
 * API server's load.
 */
const MAX_LISTED = 200;
const STALE = "is still affected by the power failure, although its status says Ready";
const HEALTH_CONDITIONS = new Set(["Ready", "ContainersReady", "Available"]);

export interface ProbeCaches {
  /** An informer's cache, which replaces the list of all nodes in a large cluster. */
  nodes?: Lister<Node>;
  stalePods?: Pick<StalePods, "list">;
}

export async function probeAttempt(
  probe: Probe,
  deps: RequestDeps,
  caches: ProbeCaches = {},
): Promise<Attempt> {
  if (probe.http) return (await createHttpClient(probe.http, 0, deps)).attempt;
  if (probe.tcp) return tcpAttempt(probe.tcp);
  if (probe.command) return commandAttempt(probe.command, deps.env);
  if (probe.dns) return dnsAttempt(probe.dns, deps);
  if (probe.condition) return conditionAttempt(probe.condition, deps.api, caches);
  if (probe.prometheus) return prometheusAttempt(probe.prometheus, deps);
  return readyAttempt(probe.ready!, deps.api, caches);
}

const tcpAttempt =
  ({ host, port }: NonNullable<Probe["tcp"]>): Attempt =>
  (signal) =>
    new Promise((resolve, reject) => {
      const socket = connect({ host, port, signal });
      socket.once("connect", () => {
        socket.destroy();
        resolve();
      });
      socket.once("error", reject);
    });

const isSelected = ({ metadata, spec }: Pick<Deployment, "metadata" | "spec">, pod: Pod): boolean =>
  pod.metadata.namespace === metadata.namespace &&
  matchesLabelSelector(spec?.selector, pod.metadata.labels);

/**
 * Returns the objects with this name, or all objects if the name is undefined.
 * @throws Error if none match
 */
function select<T extends { metadata: { name?: string } }>(
  items: readonly T[],
  name: string | undefined,
  kind: string,
): T[] {
  const found = items.filter(({ metadata }) => name === undefined || metadata.name === name);
  if (found.length === 0) throw new Error(`there is no ${kind}${name ? ` "${name}"` : ""}`);
  return found;
}

const fromCache = (labelSelector: string | undefined, signal: AbortSignal) => ({
  resourceVersion: "0",
  signal,
  ...(labelSelector ? { labelSelector } : {}),
});

async function listNodes(
  api: ApiClient,
  options: ReturnType<typeof fromCache>,
  cache: Lister<Node> | undefined,
): Promise<Node[]> {
  const cached = options.labelSelector ? [] : (cache?.list() ?? []);
  if (cached.length <= MAX_LISTED) return (await api.list(Nodes, options)).items;
  // The cache says nothing while no API server responds.
  await api.list(Nodes, { ...options, fieldSelector: `metadata.name=${cached[0]?.metadata.name}` });
  return cached;
}

/**
 * Checks that everything selected is ready: nodes and pods by their condition, workloads by having
 * all their pods.
 */
function readyAttempt(
  { kind, namespace, name, labelSelector }: NonNullable<Probe["ready"]>,
  api: ApiClient,
  { nodes, stalePods }: ProbeCaches,
): Attempt {
  return async (signal) => {
    const options = fromCache(labelSelector, signal);
    const stale = stalePods?.list() ?? [];
    const missing: string[] = [];

    if (kind === "Node" || kind === "Pod") {
      const items =
        kind === "Node"
          ? await listNodes(api, options, nodes)
          : (await api.list(Pods, { ...options, namespace })).items;
      const staleIds = new Set(
        stale.map((pod) => (kind === "Node" ? pod.spec?.nodeName : pod.metadata.uid)),
      );
      for (const { metadata, status } of select<(typeof items)[number]>(items, name, kind)) {
        if (!isConditionTrue(status?.conditions, "Ready")) {
          missing.push(`${metadata.name} is not ready`);
        } else if (staleIds.has(kind === "Node" ? metadata.name : metadata.uid)) {
          missing.push(`${metadata.name} ${STALE}`);
        }
      }
    } else {
      const { items } = await api.list(getWorkloadType(kind), {
        ...options,
        namespace,
      });
      for (const { metadata, spec, status } of select(items, name, kind)) {
        const { desiredNumberScheduled, numberReady } = (status ?? {}) as {
          desiredNumberScheduled?: number;
          numberReady?: number;
        };
        const [ready, desired] =
          kind === "DaemonSet"
            ? [numberReady ?? 0, desiredNumberScheduled ?? 0]
            : [status?.readyReplicas ?? 0, spec?.replicas ?? 1];
        if (ready >= desired) {
          const dead = stale.filter((pod) => isSelected({ metadata, spec }, pod));
          missing.push(...dead.map((pod) => `${pod.metadata.name} ${STALE}`));
          continue;
        }

        const labels = Object.entries(spec?.selector?.matchLabels ?? {}).map(
          ([key, value]) => `${key}=${value}`,
        );
        const selecting = {
          ...fromCache(labels.join(), signal),
          namespace: metadata.namespace ?? namespace,
        };
        const pods = desired > MAX_LISTED ? [] : (await api.list(Pods, selecting)).items;
        const unready = pods.filter((pod) => !isReady(pod)).map(unreadyPod);
        const which = unready.length > 0 ? `; missing: ${nameList(unready)}` : "";
        missing.push(`${metadata.name} has ${ready} of ${desired} pods ready${which}`);
      }
    }
    if (missing.length > 0) throw new Error(nameList(missing));
  };
}

type WithConditions = KubeObject & { status?: { conditions?: { type: string; status: string }[] } };

/**
 * Returns the stale pods that make an object look healthy although it isn't. For custom resources,
 * that is unknown.
 */
function findMisleadingPods(resource: string, object: KubeObject, stale: Pod[]): Pod[] {
  if (resource === "nodes.v1") {
    return stale.filter((pod) => pod.spec?.nodeName === object.metadata.name);
  }
  if (resource === "pods.v1") {
    return stale.filter((pod) => pod.metadata.uid === object.metadata.uid);
  }
  if (resource !== "deployments.v1.apps") return [];

  const { spec, status } = object as Deployment;
  const dead = stale.filter((pod) => isSelected(object as Deployment, pod));
  const replicas = spec?.replicas ?? 1;
  const minAvailable =
    replicas - scaledValue(spec?.strategy?.rollingUpdate?.maxUnavailable ?? 0, replicas, "down");
  return (status?.availableReplicas ?? 0) - dead.length < minAvailable ? dead : [];
}

function conditionAttempt(
  condition: NonNullable<Probe["condition"]>,
  api: ApiClient,
  { stalePods }: ProbeCaches,
): Attempt {
  const { resource, namespace, name, labelSelector, type, status } = condition;
  const [plural, version, ...group] = split(resource, ".");
  const kind = resourceType<WithConditions>(group.join("."), version!, plural, plural, {
    namespaced: namespace !== undefined,
  });
  return async (signal) => {
    const { items } = await api.list(kind, {
      ...fromCache(labelSelector, signal),
      ...(namespace ? { namespace } : {}),
    });
    const stale = status === "True" && HEALTH_CONDITIONS.has(type) ? (stalePods?.list() ?? []) : [];

    const wrong = select(items, name, plural).flatMap((object) => {
      const found = findCondition(object.status?.conditions, type)?.status ?? "missing";
      if (found !== status) return `${object.metadata.name}: ${type} is ${found}`;
      return findMisleadingPods(resource, object, stale).map(
        (pod) => `${pod.metadata.name} ${STALE}`,
      );
    });
    if (wrong.length > 0) throw new Error(nameList(wrong));
  };
}
