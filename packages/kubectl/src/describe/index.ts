import { type Event, isNotFound } from "@flotilla/api";
import type { Call } from "../command.ts";
import type { ResourceInfo } from "../objects/found.ts";
import type { Query, Server } from "../server/server.ts";
import type { Reader } from "./describer.ts";
import { Description } from "./description.ts";
import { describeEvents } from "./events.ts";
import { generic } from "./generic.ts";
import { DESCRIBERS } from "./kinds.ts";

export { Description } from "./description.ts";
export { describePodTemplate } from "./pod-template.ts";
export { compactRules, type PolicyRule } from "./rbac.ts";

/** The mirror pod annotation. It holds the UID that the static pod's events refer to. */
const MIRROR = "kubernetes.io/config.mirror";

/** Returns the description of an object, as `kubectl describe` prints it. */
export async function describe(
  { server, env }: Pick<Call, "server" | "env">,
  found: ResourceInfo,
  showEvents: boolean,
): Promise<string> {
  const { kind, object } = found;
  const name = kind.group === "" ? kind.kind : `${kind.kind}.${kind.group}`;
  const describer = DESCRIBERS.find((each) => each.kind === name) ?? generic;
  const out = new Description(env.clock.now());
  const read = reader(server);
  await describer.describe(object, out, read);
  if (showEvents && describer.events !== false) describeEvents(out, await fetchEvents(read, found));
  return String(out);
}

export const reader = (server: Server): Reader => ({
  get: <T>(path: string) =>
    server.request<T>(path).catch((error) => {
      if (isNotFound(error)) return undefined;
      throw error;
    }),
  list: async <T>(path: string, query: Query = {}) =>
    (await server.request<{ items?: T[] | null }>(path, { query })).items ?? [],
});

async function fetchEvents(
  read: Reader,
  { kind, namespace, name, object }: ResourceInfo,
): Promise<Event[]> {
  const path = namespace ? `/api/v1/namespaces/${namespace}/events` : "/api/v1/events";
  const uid = object.metadata.annotations?.[MIRROR] ?? object.metadata.uid;
  const selectors = [
    `involvedObject.name=${name}`,
    ...(namespace ? [`involvedObject.namespace=${namespace}`] : []),
    ...(kind.kind === "Pod" ? [] : [`involvedObject.kind=${kind.kind}`]),
  ];
  // Kubelets use the name of their node as its UID.
  const uids = kind.kind === "Node" ? [uid, name] : [uid];
  const found = await Promise.all(
    uids.map((each) =>
      read.list<Event>(path, {
        fieldSelector: [...selectors, `involvedObject.uid=${each}`].join(","),
      }),
    ),
  );
  return found.flat();
}
