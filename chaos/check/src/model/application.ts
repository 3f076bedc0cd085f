// What a check knows about an application. Namespaces are named as in the application's manifests,
// not as in a copy.
import type {
  Container,
  Deployment,
  HorizontalPodAutoscaler,
  Ingress,
  Pod,
  PodDisruptionBudget,
  Service,
  Stored,
} from "@flotilla/api";
import {
  findWorkload,
  type HttpTarget,
  isWorkloadKind,
  type WorkloadRef,
} from "@flotilla/chaos-experiment";
import { formatCount, type Sample, WORKLOAD_LABEL } from "@flotilla/chaos-runner";
import type { DataStore } from "./data-store.ts";

export const HOSTNAME = "kubernetes.io/hostname";
export const ZONE = "topology.kubernetes.io/zone";

/** Marks the objects of a server that the check runs in place of a managed one. */
export const STAND_IN_LABEL = "flotilla.dev/stand-in";

/** Marks a workload that has lasting storage in production, but only an empty directory here. */
export const REPLACED_VOLUME_ANNOTATION = "flotilla.dev/replaced-volume";

/** What runs pods: a built-in controller's object, an operator's resource, or a pod on its own. */
export interface Owner {
  kind: string;
  namespace: string;
  name: string;
}

/** The pods of one owner. */
export interface Workload extends Owner {
  /** The workload's name, with its namespace and kind if another workload has the same name. */
  id: string;
  /** The number of the workload's pods. */
  replicas: number;
  /**
   * The workload's object, with the API's defaults. It may be of another kind with a `template`.
   * If the kind isn't built in, the template and the selector are derived from the pods.
   */
  object: Deployment;
  /** The Services that select the workload's pods. */
  services: Stored<Service>[];
  budget: Stored<PodDisruptionBudget> | undefined;
  autoscaler: Stored<HorizontalPodAutoscaler> | undefined;
}

export interface ServiceRef {
  namespace: string;
  name: string;
  port: number;
}

/** Where requests enter the cluster. */
export type Route =
  | { kind: "Service"; isTls?: boolean }
  | { kind: "Ingress"; host: string | undefined; isTls?: boolean }
  | { kind: "Gateway"; host: string | undefined; gateway: ServiceRef };

/** A request that the load repeats. */
export interface Request
  extends Pick<
    HttpTarget,
    "method" | "headers" | "body" | "contains" | "login" | "websocket" | "grpc"
  > {
  route: Route;
  /** The Service that responds. */
  backend: ServiceRef;
  path: string;
  /** The expected status code. Undefined until it has been observed, unless the user has set it. */
  status?: number | undefined;
  /** What the request gets instead of the application's real work, such as "a login page". */
  shallow?: string | undefined;
}

/** A connection from one workload to another, by their IDs. */
export interface Call {
  from: string;
  to: string;
  /** Whether the caller connects to the addresses of pods, as it does with a headless Service. */
  isDirect?: boolean;
}

/** The result of the control run, which has no fault. */
export interface Baseline {
  /** The rate of requests in the control run and in all scenarios. */
  perSecond: number;
  requests: number;
  failures: Sample[];
  medianMs: number;
}

/** What was learned from the first copy, and holds for all of them. */
export interface Behavior {
  requests: Request[];
  calls: Call[];
  /** The IDs of the workloads that the requests reach, directly or through calls. */
  reached: string[];
  /** How long the slowest pod took to become ready. */
  startupMs: number;
  baseline: Baseline;
  /** The IDs of the workloads that may process what the requests hand in, with `processed`. */
  consumers: string[];
  /** The databases and message brokers to which the check can write. */
  stores: DataStore[];
  /** The Services' ports that had no traffic although their workloads did, such as "9000 (grpc)". */
  idlePorts: { workload: string; port: string }[];
}

/** How one copy differs from the manifests. */
export interface Placement {
  /** Maps the manifests' namespaces to the copy's. Other namespaces stay as they are. */
  namespaces: ReadonlyMap<string, string>;
  /** The prefix for the hosts of the copy's Ingresses, which keeps them unique. */
  hostPrefix?: string;
}

export const AS_WRITTEN: Placement = { namespaces: new Map() };

export const placeNamespace = ({ namespaces }: Placement, namespace: string): string =>
  namespaces.get(namespace) ?? namespace;

/** Returns the host that an Ingress rule has in a copy. An undefined host matches all hosts. */
export function placeHost({ hostPrefix }: Placement, host: string | undefined): string | undefined {
  return hostPrefix ? `${hostPrefix}.${host?.replace(/^\*\./, "") ?? "localhost"}` : host;
}

/** Returns the rules of an Ingress. If it has none, its default backend is one for all requests. */
export function listRules({ rules = [], defaultBackend: backend }: Ingress["spec"] = {}) {
  if (rules.length > 0 || !backend) return rules;
  return [{ http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }] as typeof rules;
}

/** Returns whether a pod generates the check's load, and so is no part of the application. */
export const isClientPod = ({ metadata }: Pod): boolean =>
  metadata.labels?.[WORKLOAD_LABEL] !== undefined;

/** Returns the owner of a pod, or undefined if the pod belongs to a Job. */
export function findOwner(pod: Pod): Owner | undefined {
  const { namespace = "", labels = {}, ownerReferences = [] } = pod.metadata;
  const { kind = "Pod", name = pod.metadata.name ?? "" } =
    ownerReferences.find(({ controller }) => controller) ?? {};
  if (kind === "Job") return undefined;

  // Argo Rollouts names its ReplicaSets as a Deployment does.
  const suffix = `-${labels["rollouts-pod-template-hash"]}`;
  if (kind === "ReplicaSet" && name.endsWith(suffix)) {
    return { kind: "Rollout", namespace, name: name.slice(0, -suffix.length) };
  }
  return findWorkload(pod) ?? { kind, namespace, name };
}

/** Returns whether an owner in a copy is this workload. */
export const isPlacedAs = (
  { kind, namespace, name }: Owner,
  placement: Placement,
  owner: Owner | undefined,
): boolean =>
  owner?.kind === kind &&
  owner.name === name &&
  owner.namespace === placeNamespace(placement, namespace);

/** Returns whether Kubernetes itself rolls out and scales a workload. */
export const isBuiltIn = (workload: Workload): workload is Workload & WorkloadRef =>
  isWorkloadKind(workload.kind);

export const isStandIn = ({ object }: Workload): boolean =>
  object.metadata.labels?.[STAND_IN_LABEL] !== undefined;

export const describeWorkloads = (workloads: readonly Workload[]): string =>
  workloads.map(({ id, replicas }) => `${id} (${formatCount(replicas, "pod")})`).join(", ");

/** Returns the kind of a request's error, without the addresses that differ between requests. */
export const classifyFailure = ({ error = "" }: Sample): string =>
  error.replace(/ \S*(\/|:\d+)\S*/g, "");

export const listContainers = ({ object }: Workload): Container[] =>
  object.spec.template.spec?.containers ?? [];

/** Returns the container that declares a port of this number or name, or else the first. */
export function findContainer(workload: Workload, port?: number | string): Container | undefined {
  const containers = listContainers(workload);
  const declares = ({ ports = [] }: Container) =>
    ports.some(({ containerPort, name }) => containerPort === port || (name && name === port));
  return containers.find(declares) ?? containers[0];
}

export const findServingContainer = (workload: Workload): Container | undefined =>
  findContainer(workload, workload.services[0]?.spec?.ports?.[0]?.targetPort);

export const findBackends = (workloads: readonly Workload[], backend: ServiceRef): Workload[] =>
  workloads.filter(
    ({ namespace, services }) =>
      namespace === backend.namespace &&
      services.some(({ metadata }) => metadata.name === backend.name),
  );

function describeAction({ method = "GET", grpc, websocket }: Request): string {
  if (grpc) return "gRPC";
  return websocket ? "WebSockets to" : method;
}

/** Describes a request, for example as "GET / on the Service web:80". */
export function describeRequest(request: Request): string {
  const { path, route, backend, login } = request;
  const service = `the Service ${backend.name}:${backend.port}`;
  const extras = [usesTls(route) && "TLS", login && "a login"].filter(Boolean).join(" and ");
  const way =
    route.kind === "Service"
      ? `${path} on ${service}`
      : `${route.host ?? ""}${path} through the ${route.kind} to ${service}`;
  return `${describeAction(request)} ${way}${extras && ` with ${extras}`}`;
}

const usesTls = (route: Route): boolean => route.kind !== "Gateway" && route.isTls === true;

/** Returns a request in the terms of an experiment file. */
export function toHttpTarget(request: Request, placement: Placement): HttpTarget {
  const { route, backend, path, shallow, headers: own, status = 200, ...fields } = request;
  const tls = usesTls(route);
  const send = (service: ServiceRef, host?: string): HttpTarget => {
    const headers = { ...(host && { host: host.replace(/^\*/, "check") }), ...own };
    const hasHeaders = Object.keys(headers).length > 0;
    return {
      service: { ...service, path },
      ...(tls && { tls }),
      ...fields,
      ...(hasHeaders && { headers }),
      status,
    };
  };

  switch (route.kind) {
    case "Service":
      return send({ ...backend, namespace: placeNamespace(placement, backend.namespace) });
    case "Ingress":
      return send(
        { namespace: "kube-system", name: "ingress", port: tls ? 443 : 80 },
        placeHost(placement, route.host),
      );
    case "Gateway": {
      const { namespace, name, port } = route.gateway;
      const service = `gateway-${placeNamespace(placement, namespace)}-${name}`;
      return send({ namespace: "kube-system", name: service, port }, route.host);
    }
  }
}
