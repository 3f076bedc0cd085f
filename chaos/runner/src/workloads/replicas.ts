// Finds the pods that have a copy of a workload's data. Readiness plays no part: it may be stale,
// and a Ready pod may lack data.
import {
  type EndpointSlice,
  EndpointSlices,
  getControllerRef,
  ignoreNotFound,
  isPodTerminating,
  type Pod,
  Services,
  type Stored,
} from "@flotilla/api";
import type { ClientWorkloadSpec } from "@flotilla/chaos-experiment";
import { SERVICE_LABEL } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import { findCandidates } from "../roles/holders.ts";

const INSTANCE_LABEL = "app.kubernetes.io/instance";

export interface Replica {
  name: string;
  /** The pod's IP address, if it has one. */
  ip: string | undefined;
  /** The replica's port, or undefined if it is the client's configured port. */
  port: number | undefined;
}

export interface ReplicaDeps {
  api: Pick<ApiClient, "get" | "list">;
  pods: readonly Stored<Pod>[];
  /** The address of the server that has last acknowledged an operation, if the client tells. */
  lastServer: string | undefined;
  /** The values of the workload's variables. */
  variables: ReadonlyMap<string, string>;
  signal: AbortSignal;
}

/**
 * Returns the replicas, or none if this workload is only read through its clients.
 * @throws Error if it should have replicas, but none is found
 */
export async function findReplicas(
  spec: ClientWorkloadSpec,
  deps: ReplicaDeps,
): Promise<Replica[]> {
  const { replicas, namespace } = spec;
  // An HTTP API and RabbitMQ have no request that shows a queue's messages without consuming them.
  if (
    replicas?.read === false ||
    (spec.command && !replicas) ||
    ((spec.http || spec.rabbitmq) && spec.model === "queue")
  ) {
    return [];
  }

  const pods = deps.pods.filter(
    (pod) => !isPodTerminating(pod) && !["Succeeded", "Failed"].includes(pod.status?.phase ?? ""),
  );
  const routes = await Promise.all(
    listServerUrls(spec, deps.variables).map((url) =>
      resolveRoute(url, namespace, { ...deps, pods }),
    ),
  );

  // The Service may lead to Sentinels or to a proxy, so the server's own word comes first.
  const named = pods.filter(
    ({ spec, status }) => !spec?.hostNetwork && status?.podIP && status.podIP === deps.lastServer,
  );
  const servers = named.length > 0 ? named : routes.flatMap((route) => route.pods);
  const found = replicas?.labelSelector
    ? findCandidates({ namespace, labelSelector: replicas.labelSelector }, pods)
    : pods.filter((pod) => servers.some((server) => arePeers(server, pod)));
  if (found.length === 0) {
    throw new Error(
      "no pod was found; select them with replicas.labelSelector, or set replicas.read to false",
    );
  }

  const port =
    replicas?.port ?? routes.find((route) => route.pods.some((pod) => found.includes(pod)))?.port;
  return found
    .map(({ metadata, status }) => ({ name: metadata.name, ip: status?.podIP, port }))
    .sort((a, b) => a.name.localeCompare(b.name, "en"));
}

/**
 * Returns whether two pods are replicas of the same server. They need not have the same controller,
 * because charts often have one StatefulSet for the primary, and another for its replicas.
 */
function arePeers(a: Pod, b: Pod): boolean {
  const share = (get: (pod: Pod) => string | number | undefined) =>
    get(a) !== undefined && get(a) === get(b);
  const isSameServer =
    share(({ spec }) => spec?.containers[0]?.image) &&
    share(({ spec }) => spec?.containers[0]?.ports?.[0]?.containerPort);
  const isSameRelease =
    share(({ metadata }) => metadata.namespace) &&
    share(({ metadata }) => metadata.labels?.[INSTANCE_LABEL]);
  return a === b || share((pod) => getControllerRef(pod)?.uid) || (isSameRelease && isSameServer);
}

/** Returns the addresses that a built-in client is configured with. */
function listServerUrls(
  { redis, postgres, mysql, etcd, nats, http }: ClientWorkloadSpec,
  variables: ReplicaDeps["variables"],
): URL[] {
  const single = redis ?? postgres ?? mysql;
  const addresses = [
    single
      ? `${single["host"]}:${single["port"]}`
      : (etcd?.["endpoints"] ?? nats?.["servers"] ?? http?.["url"] ?? []),
  ];

  return addresses
    .flat()
    .map((address) => {
      const expanded = String(address).replace(
        /\$\((\w+)\)/g,
        (reference, name: string) => variables.get(name) ?? reference,
      );
      return URL.parse(expanded.includes("://") ? expanded : `tcp://${expanded}`);
    })
    .filter((url) => url !== null);
}

/**
 * Returns the pods behind a pod's IP address or a name of the form
 * [POD.]SERVICE[.NAMESPACE[.svc…]], and their port.
 */
async function resolveRoute(
  url: URL,
  ownNamespace: string,
  { api, pods, signal }: ReplicaDeps,
): Promise<{ pods: Stored<Pod>[]; port?: number | undefined }> {
  const direct = pods.filter(
    ({ spec, status }) => !spec?.hostNetwork && status?.podIP === url.hostname,
  );
  if (direct.length > 0) return { pods: direct };

  const labels = url.hostname.replace(/\.svc(\..*)?$/, "").split(".");
  for (const [name, namespace] of [[labels.at(-1), ownNamespace], labels.slice(-2)]) {
    if (!name || !namespace) continue;
    const service = await api.get(Services, name, { namespace, signal }).catch(ignoreNotFound);
    if (!service) continue;

    const { items: slices } = await api.list(EndpointSlices, {
      namespace,
      labelSelector: `${SERVICE_LABEL}=${name}`,
      signal,
    });
    const backends = pods.filter((pod) => slices.some((slice) => hasEndpoint(slice, pod)));
    const number = Number(url.port) || (url.protocol === "https:" ? 443 : 80);
    const servicePort = service.spec?.ports?.find(({ port }) => port === number);
    if (!servicePort || service.spec?.clusterIP === "None") return { pods: backends };

    const target = slices
      .flatMap(({ ports }) => ports ?? [])
      .find((port) => (port.name ?? "") === (servicePort.name ?? ""));
    return { pods: backends, port: target?.port };
  }
  return { pods: [] };
}

const hasEndpoint = ({ endpoints }: EndpointSlice, { metadata, status }: Pod): boolean =>
  (endpoints ?? []).some(({ targetRef, addresses }) =>
    targetRef?.uid ? targetRef.uid === metadata.uid : addresses.includes(status?.podIP ?? ""),
  );
