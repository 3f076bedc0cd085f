import {
  type Condition,
  type EndpointSlice,
  type KubeObject,
  replaceCondition,
  type Service,
} from "@flotilla/api";
import type { ServiceExport, ServiceImport } from "@flotilla/federation-api";

/** Label on the objects of an imported Service: the Service's name (KEP-1645). */
export const IMPORTED_NAME = "multicluster.kubernetes.io/service-name";
const SOURCE_CLUSTER = "multicluster.kubernetes.io/source-cluster";
const SLICE_OF = "kubernetes.io/service-name";
const SLICE_MANAGER = "endpointslice.kubernetes.io/managed-by";
const MANAGER = "federation.flotilla.dev";
const MANAGED_BY = "app.kubernetes.io/managed-by";

/**
 * Returns whether the federation has written an object for an import. Other implementations of
 * KEP-1645 use the same names and labels.
 */
export const isImported = ({ metadata }: KubeObject): boolean =>
  metadata.labels?.[MANAGED_BY] === MANAGER;

/** One cluster's export of a Service. */
export interface ServiceSource {
  cluster: string;
  /** Whether its endpoints can be reached. */
  isReady: boolean;
  export: ServiceExport;
  service: Service | undefined;
  slices: readonly EndpointSlice[];
}

type Port = ServiceImport["spec"]["ports"][number];

/** Returns why a Service can't be exported, or undefined. */
function invalid(service: Service | undefined): { reason: string; message: string } | undefined {
  if (!service) return { reason: "NoService", message: "there is no Service of this name" };
  if (service.spec?.type === "ExternalName") {
    return {
      reason: "InvalidServiceType",
      message: "a Service of type ExternalName can't be exported",
    };
  }
  if (service.spec?.clusterIP === "None") {
    return { reason: "InvalidServiceType", message: "headless Services can't be exported here" };
  }
  return undefined;
}

const listPorts = ({ spec }: Service): Port[] =>
  (spec?.ports ?? []).map(({ name, protocol = "TCP", appProtocol, port }) => ({
    ...(name ? { name } : {}),
    protocol,
    ...(appProtocol ? { appProtocol } : {}),
    port,
  }));

const samePort = (a: Port, b: Port): boolean =>
  a.port === b.port && a.protocol === b.protocol && a.appProtocol === b.appProtocol;

export interface ServicePlan {
  /** The conditions of the export in each cluster. */
  conditions: Map<string, Condition[]>;
  /** The Service to import, or undefined if no cluster exports it. */
  imported?: { ports: Port[]; clusters: string[]; slices: EndpointSlice[] };
}

/**
 * Merges the same-named Services of all exporting clusters. The ports are the union; if two with
 * the same name conflict, the older export wins. Pure.
 */
export function planService(
  name: string,
  namespace: string,
  sources: readonly ServiceSource[],
  nowMs: number,
): ServicePlan {
  const age = ({ metadata }: ServiceExport) => metadata.creationTimestamp ?? "";
  const ordered = [...sources].sort((a, b) =>
    age(a.export) + a.cluster < age(b.export) + b.cluster ? -1 : 1,
  );

  const ports: Port[] = [];
  const conditions = new Map<string, Condition[]>();
  const valid: ServiceSource[] = [];
  for (const source of ordered) {
    const problem = invalid(source.service);
    const conflicts: string[] = [];
    if (!problem && source.service) {
      valid.push(source);
      for (const port of listPorts(source.service)) {
        const known = ports.find((other) => (other.name ?? "") === (port.name ?? ""));
        if (!known) {
          ports.push(port);
        } else if (!samePort(known, port)) {
          conflicts.push(
            `port "${port.name ?? ""}" is ${known.port}/${known.protocol} in an older export`,
          );
        }
      }
    }

    const set = (type: string, isTrue: boolean, reason: string, message = "") => ({
      type,
      status: isTrue ? "True" : "False",
      reason,
      message,
    });
    const next = [
      set("Valid", !problem, problem?.reason ?? "Valid", problem?.message),
      set("Ready", !problem, problem ? "Failed" : "Exported", problem?.message),
      set(
        "Conflict",
        conflicts.length > 0,
        conflicts.length > 0 ? "PortConflict" : "NoConflicts",
        conflicts.join("; "),
      ),
    ];
    const before = source.export.status?.conditions;
    conditions.set(
      source.cluster,
      next.reduce<Condition[]>(
        (list, condition) => replaceCondition(list, condition, nowMs),
        before ?? [],
      ),
    );
  }

  if (valid.length === 0) return { conditions };
  const slices = valid
    .filter(({ isReady }) => isReady)
    .flatMap((source) =>
      source.slices.map((slice) => importedSlice(slice, source.cluster, name, namespace)),
    );
  return {
    conditions,
    imported: { ports, clusters: valid.map(({ cluster }) => cluster).sort(), slices },
  };
}

export const derivedName = (name: string): string => `derived-${name}`;

const labelsFor = (name: string) => ({ [IMPORTED_NAME]: name, [MANAGED_BY]: MANAGER });

/**
 * Copies an EndpointSlice from another cluster. Node and pod references are dropped, since they
 * could match local objects.
 */
const importedSlice = (
  { metadata, addressType, endpoints, ports }: EndpointSlice,
  cluster: string,
  name: string,
  namespace: string,
): EndpointSlice => ({
  metadata: {
    name: `imported-${cluster}-${metadata.name}`,
    namespace,
    labels: {
      ...labelsFor(name),
      [SOURCE_CLUSTER]: cluster,
      [SLICE_OF]: derivedName(name),
      [SLICE_MANAGER]: MANAGER,
    },
  },
  addressType,
  endpoints: (endpoints ?? []).map(({ addresses, conditions }) => ({
    addresses,
    ...(conditions ? { conditions } : {}),
  })),
  ports: ports ?? [],
});

/** Returns the local Service that backs an import and provides its cluster IP. */
export const derivedService = (
  name: string,
  namespace: string,
  ports: readonly Port[],
): Service => ({
  metadata: { name: derivedName(name), namespace, labels: labelsFor(name) },
  spec: { type: "ClusterIP", ports: ports.map((port) => ({ ...port })) },
});

export const serviceImport = (
  name: string,
  namespace: string,
  ports: readonly Port[],
  { spec }: Service,
): ServiceImport => ({
  metadata: { name, namespace, labels: labelsFor(name) },
  spec: {
    type: "ClusterSetIP",
    ips: spec?.clusterIPs ?? [],
    ports: ports.map((port) => ({ ...port })),
  },
});

/**
 * Returns whether an object has all these fields with these values. It may have more, which its API
 * server has set.
 */
export function covers(live: unknown, desired: unknown): boolean {
  if (typeof desired !== "object" || desired === null) return live === desired;
  if (typeof live !== "object" || live === null) return Object.keys(desired).length === 0;
  if (Array.isArray(desired)) {
    return (
      Array.isArray(live) &&
      live.length === desired.length &&
      desired.every((each, i) => covers(live[i], each))
    );
  }
  return Object.entries(desired).every(
    ([key, value]) => value === undefined || covers((live as KubeObject)[key], value),
  );
}
