// Finds out from the manifests where users' requests enter an application. Pure.
import type { Ingress, KubeObject, Service } from "@flotilla/api";
import type { Gateway, HttpRoute } from "@flotilla/api/gateway-api.ts";
import { guessProtocol } from "@flotilla/chaos-experiment";
import type { RequestConfig } from "../input/config.ts";
import {
  findBackends,
  listContainers,
  listRules,
  type Request,
  type Workload,
} from "../model/application.ts";

const GRPC_HEALTH_CHECK = "/grpc.health.v1.Health/Check";
const HEALTH_PATH = /^\/(.*\/)?(health|ready|readiness|live|liveness|ping|status)z?(\/|\?|$)/;

/** Returns whether no user calls a Service or a port, judging by its name. */
export const isForMonitoring = (name = ""): boolean =>
  /(^|-)(metrics?|prometheus|monitoring|healthz?|stats|debug|pprof|jmx|exporter)(-|$)/.test(name);

/** Requests that all reach the same Service. The first one that works is used. */
export type EntryPoint = Request[];

export interface EntryPoints {
  found: EntryPoint[];
  /** Whether there is a route or a port for plain HTTP. Otherwise `found` has HTTPS and gRPC. */
  hasHttp: boolean;
  /** Whether nothing exposes the application, so that these are all of its HTTP Services. */
  areInternal: boolean;
  /** The Ingresses and HTTPRoutes that no request can use. */
  unused: KubeObject[];
}

const filterByKind = <T extends KubeObject>(objects: readonly KubeObject[], kind: string) =>
  objects.filter((object) => object.kind === kind) as T[];

/** Returns the part of a pattern such as "/api(/|$)(.*)" that is a path. */
const toPath = (pattern = "/"): string => /^\/([-\w.~][-\w.~/]*)?/.exec(pattern)?.[0] ?? "/";

function listIngressRequests(objects: readonly KubeObject[], services: readonly Service[]) {
  const ingresses = filterByKind<Ingress>(objects, "Ingress");
  const secured: (string | undefined)[] = ingresses
    .flatMap(({ spec }) => spec?.tls ?? [])
    .flatMap(({ hosts = [] }) => hosts);

  return ingresses.flatMap(({ metadata, spec }) => {
    const { namespace = "" } = metadata;
    return listRules(spec).flatMap(({ host, http }) =>
      (http?.paths ?? [])
        .map(({ path, backend }): Request | undefined => {
          const { name = "", port: ref } = backend.service ?? {};
          const { ports } = findService(services, namespace, name)?.spec ?? {};
          const port = ref?.number ?? ports?.find((each) => each.name === ref?.name)?.port;
          if (!port) return undefined;
          const route = {
            kind: "Ingress",
            host,
            ...(secured.includes(host) && { isTls: true }),
          } as const;
          return { route, backend: { namespace, name, port }, path: toPath(path) };
        })
        .filter((request) => request !== undefined),
    );
  });
}

function listGatewayRequests(objects: readonly KubeObject[]): Request[] {
  return filterByKind<HttpRoute>(objects, "HTTPRoute").flatMap(({ metadata, spec }) => {
    const own = metadata.namespace ?? "";
    const { name, namespace = own } = spec?.parentRefs?.[0] ?? { name: "" };
    const parent = filterByKind<Gateway>(objects, "Gateway").find(
      ({ metadata }) => metadata.name === name && metadata.namespace === namespace,
    );
    const listener = parent?.spec?.listeners?.find(({ protocol }) => protocol === "HTTP");
    if (!listener || parent?.spec?.gatewayClassName !== "flotilla") return [];

    const host = spec?.hostnames?.[0] ?? listener.hostname;
    const route = {
      kind: "Gateway",
      host,
      gateway: { namespace, name, port: listener.port },
    } as const;
    const requests: Request[] = [];
    for (const { matches, backendRefs: [ref] = [] } of spec?.rules ?? []) {
      if (!ref?.port) continue;
      const backend = { namespace: ref.namespace ?? own, name: ref.name, port: ref.port };
      requests.push({ route, backend, path: toPath(matches?.[0]?.path?.value) });
    }
    return requests;
  });
}

const findService = (services: readonly Service[], namespace: string, name: string) =>
  services.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);

/** Returns the workloads' Services, with the namespaces of the manifests. */
const listServices = (workloads: readonly Workload[]): Service[] => [
  ...new Map(
    workloads.flatMap(({ namespace, services }) =>
      services.map((service): [string, Service] => [
        `${namespace}/${service.metadata.name}`,
        { ...service, metadata: { name: service.metadata.name, namespace } },
      ]),
    ),
  ).values(),
];

/**
 * Returns a request for "/", unless the Service has no cluster IP or no such port.
 * @param wanted the number of the port, or its protocol
 */
export function requestService(
  { metadata, spec }: Service,
  wanted: number | "http" | "https" | "grpc" = "http",
): Request | undefined {
  const { namespace = "", name = "" } = metadata;
  const found = spec?.ports?.find((each) =>
    typeof wanted === "number"
      ? each.port === wanted
      : guessProtocol(each) === wanted && !isForMonitoring(each.name),
  );
  if (!found || spec?.clusterIP === "None") return undefined;
  const route = {
    kind: "Service",
    ...(guessProtocol(found) === "https" && { isTls: true }),
  } as const;
  return { route, backend: { namespace, name, port: found.port }, path: "/" };
}

/** Returns requests for the Services of an application that has no plain HTTP. */
function listOtherProtocols(services: readonly Service[]): EntryPoint[] {
  const healthCheck = { path: GRPC_HEALTH_CHECK, grpc: { message: "" }, shallow: "a health check" };
  const requests = services.map((service) => {
    const grpc = requestService(service, "grpc");
    return grpc ? { ...grpc, ...healthCheck } : requestService(service, "https");
  });
  return requests.filter((request) => request !== undefined).map((request) => [request]);
}

function listProbePaths(workloads: readonly Workload[], { backend }: Request): string[] {
  const probes = findBackends(workloads, backend)
    .flatMap(listContainers)
    .flatMap(({ readinessProbe, livenessProbe }) => [readinessProbe, livenessProbe]);
  return probes
    .map((probe) => probe?.httpGet)
    .filter((httpGet) => httpGet !== undefined)
    .map(({ path }) => toPath(path));
}

/** Returns whether a request may only run a health check instead of the application's real work. */
export const isHealthCheck = (workloads: readonly Workload[], request: Request): boolean =>
  HEALTH_PATH.test(request.path) ||
  (request.path !== "/" && listProbePaths(workloads, request).includes(request.path));

const listRouted = (objects: readonly KubeObject[], workloads: readonly Workload[]): Request[] =>
  [
    ...listIngressRequests(objects, listServices(workloads)),
    ...listGatewayRequests(objects),
  ].filter(({ backend }) => findBackends(workloads, backend).length > 0);

/** Prefers Ingresses, Gateways and the Services that are reachable from outside. */
export function findEntryPoints(
  objects: readonly KubeObject[],
  workloads: readonly Workload[],
): EntryPoints {
  const services = listServices(workloads);
  const routed = listRouted(objects, workloads);
  const getService = ({ backend }: Request) => `${backend.namespace}/${backend.name}`;
  const external = services
    .filter(({ spec }) => (spec?.type ?? "ClusterIP") !== "ClusterIP")
    .map((service) => requestService(service))
    .filter((request) => request !== undefined)
    .filter((request) => !routed.some((other) => getService(other) === getService(request)));

  const exposed = [...routed, ...external];
  const areInternal = exposed.length === 0;
  const requests = areInternal
    ? services
        .filter(({ metadata }) => !isForMonitoring(metadata.name))
        .map((each) => requestService(each))
        .filter((request) => request !== undefined)
    : exposed;

  const groups = Map.groupBy(requests, (request) => `${getService(request)}${request.path}`);
  const firsts = [...groups.values()].map(([first]) => first).filter((each) => each !== undefined);
  const found = firsts.map((first): EntryPoint => {
    const paths = new Set([first.path, "/", ...listProbePaths(workloads, first)]);
    // An application may insist on its hostname, and redirect what hasn't come through HTTPS.
    const host = "host" in first.route && first.route.host?.replace(/^\*/, "check");
    const headers = host ? { headers: { host, "x-forwarded-proto": "https" } } : {};
    const direct = [...paths].map(
      (path): Request => ({ ...first, ...headers, route: { kind: "Service" }, path }),
    );
    return first.route.kind === "Service" ? direct : [first, ...direct];
  });

  const gateways = filterByKind(objects, "Gateway");
  const unused = [
    ...filterByKind(objects, "Ingress"),
    ...filterByKind(objects, "HTTPRoute"),
  ].filter((route) => listRouted([route, ...gateways], workloads).length === 0);
  const hasHttp = found.length > 0;
  return { found: hasHttp ? found : listOtherProtocols(services), hasHttp, areInternal, unused };
}

/**
 * Finds the destination of a request that the user has given.
 * @param entryPoints those that are used if it names no host
 * @throws Error if there is none, or several
 */
export function resolveRequest(
  { host, port, grpc, ...given }: RequestConfig,
  entryPoints: readonly Request[],
  objects: readonly KubeObject[],
  workloads: readonly Workload[],
): Request {
  // The message of a gRPC request is serialized later, because that may need the server.
  const fields = grpc
    ? { ...given, path: grpc.method.replace(/^\/?/, "/"), grpc: { message: "" } }
    : given;
  const services = listServices(workloads);
  const routed = listRouted(objects, workloads);
  const hosts = [
    ...services.map(({ metadata }) => metadata.name),
    ...routed.map(({ route }) => ("host" in route ? route.host : undefined)).filter(Boolean),
  ];
  const choices = `use one of ${[...new Set(hosts)].join(", ")}`;

  const byPrefix = (candidates: readonly Request[]) =>
    candidates
      .filter(({ path }) => fields.path.startsWith(path))
      .sort((a, b) => b.path.length - a.path.length)[0];
  if (host === undefined) {
    const origins = entryPoints.map(({ route, backend }) =>
      route.kind === "Service" ? backend.name : route.host,
    );
    const only = new Set(origins).size === 1 && (byPrefix(entryPoints) ?? entryPoints[0]);
    if (!only) throw new Error(`the request for ${fields.path} needs a host; ${choices}`);
    return {
      route: only.route,
      headers: only.headers,
      ...fields,
      backend: { ...only.backend, port: port ?? only.backend.port },
    };
  }

  const service = services.find(({ metadata: { name, namespace } }) =>
    [name, `${name}.${namespace}`].includes(host),
  );
  if (service) {
    const protocols = grpc ? (["grpc", "http"] as const) : (["http", "https"] as const);
    const [request] = (port ? [port] : protocols)
      .map((wanted) => requestService(service, wanted))
      .filter((each) => each !== undefined);
    if (request) return { ...request, ...fields };
    throw new Error(
      `the Service ${host} is headless, or has no ${port ? `port ${port}` : `${grpc ? "gRPC" : "HTTP"} port`}`,
    );
  }

  const match = byPrefix(routed.filter(({ route }) => "host" in route && route.host === host));
  if (match) return { ...match, ...fields };
  throw new Error(`no Service, Ingress or HTTPRoute serves ${host}${fields.path}; ${choices}`);
}
