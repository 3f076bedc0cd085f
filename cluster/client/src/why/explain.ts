import { isNotFound, type KubeObject, Nodes, Pods, type ResourceType } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import {
  type ClusterSnapshot,
  type Explanation,
  explain,
  explainCluster,
  similarName,
} from "@flotilla/explain";
import { type Census, ControlService } from "@flotilla/rpc/control";
import type { CommandSession } from "../command-context.ts";
import { findKind } from "./kinds.ts";
import { censusIfLarge, readSnapshot } from "./read.ts";

export interface ExplainDeps {
  readonly clock: Clock;
  readonly api: ApiClient;
  /** The REST client for API discovery. */
  readonly rest: Parameters<typeof findKind>[0];
}

/** The object to explain. */
export interface Named {
  kind: string;
  name: string;
}

/**
 * Explains an object or, without one, diagnoses the cluster.
 * @param requested restricts the result to this namespace
 * @returns the explanations and, if no object is named, the warnings of `flotilla status`
 */
export async function explainTarget(
  { clock, api, rest }: ExplainDeps,
  { control, resolveNamespace }: CommandSession,
  named: Named | undefined,
  requested: string | undefined,
): Promise<{ snapshot: ClusterSnapshot; found: Explanation[]; warnings: readonly string[] }> {
  const [status, type] = await Promise.all([
    control.call(ControlService.status, {}),
    named && findKind(rest, named.kind),
  ]);
  const census = censusIfLarge(status);

  if (!named || !type) {
    const snapshot = await readSnapshot({ api, control, clock }, status);
    const found = explainCluster(snapshot);
    const warnings = [...status.warnings, ...(census ? describeTotals(census) : [])];
    return {
      snapshot,
      found: requested
        ? found.filter(({ about }) => about.metadata.namespace === requested)
        : found,
      warnings,
    };
  }

  const namespace = type.namespaced ? await resolveNamespace(requested) : undefined;
  const get = async (): Promise<KubeObject> => {
    const found = await api.get(type, named.name, { namespace }).catch((error) => {
      // A suggestion needs all names.
      if (census && [Pods.kind, Nodes.kind].includes(type.kind)) throw error;
      return withSuggestion(api, type, error, named.name, namespace);
    });
    return { kind: type.kind, ...found };
  };

  const subject = census && (await get());
  const snapshot = await readSnapshot({ api, control, clock }, status, subject);
  const object =
    (snapshot.one<unknown>(type, named.name, namespace) as KubeObject | undefined) ??
    subject ??
    (await get());
  return { snapshot, found: explain({ kind: type.kind, ...object }, snapshot), warnings: [] };
}

/** Returns sentences with the totals of a large cluster, whose explanations are only examples. */
function describeTotals({ groups, unreadyPodCount, unreadyPods }: Census): string[] {
  const nodes = groups
    .filter(({ nodes, ready }) => ready < nodes)
    .map(
      ({ pool, zone, nodes, ready }) =>
        `${nodes - ready} of ${nodes} nodes of the pool ${pool}${zone && ` in ${zone}`} are not Ready`,
    );
  return unreadyPodCount > unreadyPods.length
    ? [...nodes, `${unreadyPodCount} pods are not ready; only examples are explained`]
    : nodes;
}

/** Adds a "did you mean" suggestion to a NotFound error. */
async function withSuggestion(
  api: ApiClient,
  type: ResourceType<KubeObject>,
  error: unknown,
  missingName: string,
  namespace: string | undefined,
): Promise<never> {
  if (!isNotFound(error)) throw error;
  const { items } = await api.list(type, { namespace, resourceVersion: "0" });
  const name = similarName(
    missingName,
    items.map(({ metadata }) => metadata.name),
  );
  throw name === undefined
    ? error
    : new Error(`${(error as Error).message}; did you mean "${name}"?`);
}
