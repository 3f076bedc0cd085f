import {
  isApiError,
  isPodReady,
  type KubeObject,
  matchesLabels,
  Nodes,
  type Pod,
  Pods,
  type ResourceType,
  Services,
} from "@flotilla/api";
import { type Clock, withTimeout } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import {
  ClusterSnapshot,
  type ComponentState,
  ComponentStates,
  missingKinds,
  NEEDED,
  type PodSocket,
  PodSockets,
} from "@flotilla/explain";
import { type Census, ControlService, type StatusReply } from "@flotilla/rpc/control";
import { type Control, ControlError } from "../control.ts";
import { readSample } from "./read-sample.ts";

const TIMEOUT_MS = 10_000;
/**
 * How many pods to inspect for each Service. The pods of a Service usually run the same workload,
 * so only a few are inspected.
 */
const PODS_PER_SERVICE = 3;

type Kinds = Map<string, KubeObject[]>;

interface Sources {
  api: ApiClient;
  control: Pick<Control, "call">;
  clock: Clock;
}

/** With more hollow nodes than this, only a sample of the cluster is read. */
const MAX_HOLLOW_NODES = 20;

/**
 * Returns the census if the cluster is too large to be read completely. Its unhealthy nodes then
 * include an example from each zone of those that aren't running, because the API reports them as
 * Ready until their grace period has passed.
 */
export function censusIfLarge({
  nodes,
  census,
}: Pick<StatusReply, "nodes" | "census">): Census | undefined {
  const hollow = nodes.filter(({ pool }) => pool);
  if (!census || hollow.length <= MAX_HOLLOW_NODES) return undefined;
  const stopped = hollow.filter(({ state }) => state !== "running");
  const examples = [
    ...Map.groupBy(stopped, ({ pool, zone, state }) => `${pool}/${zone}/${state}`).values(),
  ].map(([node]) => node!.name);
  return {
    ...census,
    unhealthyNodes: [
      ...new Set([...census.unhealthyNodes, ...examples.slice(0, MAX_HOLLOW_NODES)]),
    ],
  };
}

/**
 * Reads the objects that the rules need. Kinds that can't be read stay unknown.
 * @param subject the object to explain. It decides what is read of a large cluster
 */
export async function readSnapshot(
  { api, control, clock }: Sources,
  status: Pick<StatusReply, "nodes" | "components" | "census">,
  subject?: KubeObject,
): Promise<ClusterSnapshot> {
  const census = censusIfLarge(status);
  const kinds = await (census
    ? withTimeout(clock, TIMEOUT_MS, (signal) => readSample(api, census, subject, signal))
    : readKinds(api, clock, NEEDED));
  const readNodes = new Set(
    [...(kinds.get(Nodes.kind) ?? []), ...(subject ? [subject] : [])].map(
      ({ metadata }) => metadata.name,
    ),
  );
  const nodes = status.nodes.filter(({ name, pool }) => !pool || readNodes.has(name));
  kinds.set(ComponentStates.kind, listComponentStates({ ...status, nodes }));
  kinds.set(PodSockets.kind, await fetchSockets(new ClusterSnapshot(kinds, clock.now()), control));
  for (const [kind, objects] of await readKinds(
    api,
    clock,
    missingKinds(new ClusterSnapshot(kinds, clock.now())),
  )) {
    kinds.set(kind, objects);
  }
  return new ClusterSnapshot(kinds, clock.now(), census !== undefined);
}

async function readKinds(
  api: ApiClient,
  clock: Clock,
  types: readonly ResourceType<KubeObject>[],
): Promise<Kinds> {
  const lists = await Promise.all(
    types.map(async (type): Promise<[string, KubeObject[]][]> => {
      try {
        const { items } = await withTimeout(clock, TIMEOUT_MS, (signal) =>
          api.list(type, { resourceVersion: "0", signal }),
        );
        return [[type.kind, items]];
      } catch (error) {
        if (isApiError(error)) return [];
        throw error;
      }
    }),
  );
  return new Map(lists.flat());
}

/**
 * Queries flotillad for the listening ports of the pods behind Services. Empty if it can't report
 * them.
 */
async function fetchSockets(
  snapshot: ClusterSnapshot,
  control: Pick<Control, "call">,
): Promise<PodSocket[]> {
  const chosen = (snapshot.all(Services) ?? []).flatMap(({ metadata, spec }) => {
    const selector = spec?.selector;
    if (!selector) return [];
    const pods = snapshot.all(Pods, metadata.namespace) ?? [];
    return pods
      .filter((pod) => isPodReady(pod) && matchesLabels(selector, pod.metadata.labels))
      .slice(0, PODS_PER_SERVICE);
  });
  const byUid = new Map<string, Pod>(chosen.map((pod) => [pod.metadata.uid!, pod]));
  if (byUid.size === 0) return [];
  const request = { pods: [...byUid].map(([uid, { spec }]) => ({ uid, node: spec.nodeName! })) };
  const { pods } = await control.call(ControlService.listening, request).catch((error) => {
    // The explanation works without the ports, which multi-host clusters don't report.
    if (!(error instanceof ControlError)) throw error;
    return { pods: [] };
  });
  return pods.map(({ uid, ports }) => {
    const { name, namespace } = byUid.get(uid)!.metadata;
    return { kind: PodSockets.kind, metadata: { name, namespace }, status: { ports } };
  });
}

/**
 * Returns the states of the components. Components of a stopped node are omitted, since the node's
 * state explains theirs.
 */
function listComponentStates({
  nodes,
  components,
}: Pick<StatusReply, "nodes" | "components">): ComponentState[] {
  const running = new Set(nodes.filter(({ state }) => state === "running").map(({ name }) => name));
  return [
    ...nodes.map(({ name, state }) => componentState(name, "", name, state)),
    ...components
      .filter(({ node }) => running.has(node))
      .map(({ name, component, node, state }) => componentState(name, component, node, state)),
  ];
}

const componentState = (
  name: string,
  component: string,
  node: string,
  state: string,
): ComponentState => ({
  kind: ComponentStates.kind,
  metadata: { name },
  status: { component, node, state },
});
