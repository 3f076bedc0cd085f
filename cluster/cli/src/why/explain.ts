import { isNotFound, type KubeObject, type ResourceType } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { type ClusterSnapshot, type Explanation, explain, explainCluster, similarName } from "@flotilla/explain";
import { ControlService } from "@flotilla/rpc/control";
import type { CommandSession } from "../command-context.ts";
import { findKind } from "./kinds.ts";
import { readSnapshot } from "./read.ts";

export interface LookPorts {
  readonly clock: Clock;
  readonly api: ApiClient;
  /** How to ask the API server which kinds it has. */
  readonly rest: Parameters<typeof findKind>[0];
}

/** What the user wants explained. */
export interface Named {
  kind: string;
  name: string;
}

/**
 * Explains an object or, without one, what is wrong in the cluster.
 * @param asked only this namespace
 * @returns also what `flotilla status` warns about, if no object is named
 */
export async function look(
  { clock, api, rest }: LookPorts,
  { control, meantNamespace }: CommandSession,
  named: Named | undefined,
  asked: string | undefined,
): Promise<{ snapshot: ClusterSnapshot; found: Explanation[]; warnings: readonly string[] }> {
  const [status, type] = await Promise.all([control.call(ControlService.status, {}), named && findKind(rest, named.kind)]);
  const snapshot = await readSnapshot({ api, control, clock }, status);
  if (!named || !type) {
    const found = explainCluster(snapshot);
    const { warnings } = status;
    return { snapshot, found: asked ? found.filter(({ about }) => about.metadata.namespace === asked) : found, warnings };
  }
  const namespace = type.namespaced ? await meantNamespace(asked) : undefined;
  const known = snapshot.one<unknown>(type, named.name, namespace) as KubeObject | undefined;
  const object =
    known ?? (await api.get(type, named.name, { namespace }).catch((error) => withAlternative(api, type, error, named.name, namespace)));
  return { snapshot, found: explain({ kind: type.kind, ...object }, snapshot), warnings: [] };
}

/** Adds the name that the user probably meant to the error that an object doesn't exist. */
async function withAlternative(
  api: ApiClient,
  type: ResourceType<KubeObject>,
  error: unknown,
  wanted: string,
  namespace: string | undefined,
): Promise<never> {
  if (!isNotFound(error)) throw error;
  const { items } = await api.list(type, { namespace, resourceVersion: "0" });
  const name = similarName(
    wanted,
    items.map(({ metadata }) => metadata.name),
  );
  throw name === undefined ? error : new Error(`${(error as Error).message}; did you mean "${name}"?`);
}
