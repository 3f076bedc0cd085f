import { BUILTIN_GATEWAY_CONTROLLER, type Condition, type Stored } from "@flotilla/api";
import type {
  AnyRoute,
  Gateway,
  GatewayListener,
  GrpcRoute,
  HttpRoute,
  ListenerStatus,
  ParentStatus,
  ReferenceGrant,
} from "@flotilla/api/gateway-api.ts";
import { GATEWAY_GROUP } from "@flotilla/api/gateway-api.ts";
import { isNonEmpty } from "@flotilla/base";
import { comparePrecedence } from "../precedence.ts";
import { HostTable } from "../routing/hosts.ts";
import type { Route } from "../routing/route.ts";
import { sortRoutes } from "../routing/routes.ts";
import type { Certificate, Entry, Listener } from "../routing/table.ts";
import { getCertificate, SourceError, type Sources } from "../sources.ts";
import { attach, routeKinds } from "./attach.ts";
import { isGranted, resolveBackend, type Unresolved } from "./references.ts";
import { compileRules } from "./rules.ts";

export interface GatewayInput {
  /** The Gateways whose class belongs to this controller. */
  gateways: readonly Stored<Gateway>[];
  httpRoutes: readonly HttpRoute[];
  grpcRoutes: readonly GrpcRoute[];
  grants: readonly ReferenceGrant[];
  sources: Sources;
  getLabels(namespace: string): Record<string, string>;
  /**
   * Maps a Gateway port to the proxy's container port. Undefined until the Gateway's Service
   * exists.
   */
  podPort(gateway: Gateway, port: number): number | undefined;
  checkCertificate(certificate: Certificate): void;
}

/** A condition without lastTransitionTime, which depends on the object's current status. */
export type DesiredCondition = Omit<Condition, "lastTransitionTime">;

export interface DesiredGatewayStatus {
  /** Set if the Gateway uses an unsupported feature. None of its listeners is served then. */
  rejected?: Unresolved;
  listeners: (Omit<ListenerStatus, "conditions"> & { conditions: DesiredCondition[] })[];
}

export type DesiredParentStatus = Omit<ParentStatus, "conditions"> & {
  conditions: DesiredCondition[];
};

export interface CompiledGateways {
  entries: Entry[];
  gateways: Map<Stored<Gateway>, DesiredGatewayStatus>;
  routes: Map<AnyRoute, { kind: RouteKind; parents: DesiredParentStatus[] }>;
}

export type RouteKind = "HTTPRoute" | "GRPCRoute";

const NOT_FOUND = { code: 404, body: "404 Not Found" };

const condition = (
  type: string,
  successReason: string,
  problem: Unresolved | undefined,
): DesiredCondition =>
  problem
    ? { type, status: "False", ...problem }
    : { type, status: "True", reason: successReason, message: "" };

/**
 * Compiles Gateways and their routes into routing table entries, and computes their status
 * conditions.
 */
export function compileGateways(input: GatewayInput): CompiledGateways {
  const states = new Map(
    input.gateways.map((gateway) => [
      gateway,
      gateway.spec.listeners.map((one) => validateListener(one, gateway, input)),
    ]),
  );
  const routes: CompiledGateways["routes"] = new Map();
  const all = [
    ...input.httpRoutes.map((route) => ({ route: route as AnyRoute, kind: "HTTPRoute" as const })),
    ...input.grpcRoutes.map((route) => ({ route: route as AnyRoute, kind: "GRPCRoute" as const })),
  ].sort((a, b) => comparePrecedence(a.route, b.route));
  for (const { route, kind } of all) {
    routes.set(route, { kind, parents: attachRoute(route, kind, states, input) });
  }

  const entries: Entry[] = [];
  const gateways = new Map<Stored<Gateway>, DesiredGatewayStatus>();
  for (const [gateway, listeners] of states) {
    const rejected = validateGateway(gateway);
    gateways.set(gateway, { rejected, listeners: listeners.map(listenerStatus) });
    if (rejected) continue;
    for (const port of new Set(listeners.filter(isValid).map(({ listener }) => listener.port))) {
      const podPort = input.podPort(gateway, port);
      if (podPort !== undefined) {
        entries.push(
          compileEntry(
            podPort,
            port,
            listeners.filter((state) => isValid(state) && state.listener.port === port),
          ),
        );
      }
    }
  }
  return { entries, gateways, routes };
}

/**
 * Returns why a Gateway is rejected, if it is. Unsupported fields must not be ignored: a Gateway
 * that requires client certificates would admit everyone.
 */
function validateGateway({
  spec: { addresses, infrastructure, tls, listeners },
}: Gateway): Unresolved | undefined {
  if (infrastructure?.parametersRef) {
    return {
      reason: "InvalidParameters",
      message: "infrastructure.parametersRef is not supported",
    };
  }
  if (addresses?.some(({ value }) => value)) {
    return { reason: "UnsupportedAddress", message: "the address can't be chosen" };
  }
  const field = tls?.frontend ? "tls.frontend" : tls?.backend ? "tls.backend" : undefined;
  if (field) return { reason: "Invalid", message: `${field} is not supported` };
  const optional = listeners.find(
    (listener) => Object.keys(listener.tls?.options ?? {}).length > 0,
  );
  return (
    optional && {
      reason: "Invalid",
      message: `listener "${optional.name}": tls.options are not supported`,
    }
  );
}

/** The validation result and the attached routes of a listener. */
interface ListenerState {
  listener: GatewayListener;
  certificates: Certificate[];
  rejected?: Unresolved;
  conflict?: Unresolved;
  unresolved?: Unresolved;
  /** Routes by host, oldest first. */
  routes: Map<string, Route[]>;
  attached: Set<AnyRoute>;
}

const isValid = ({ rejected, conflict, listener, certificates }: ListenerState): boolean =>
  !rejected && !conflict && (listener.protocol !== "HTTPS" || certificates.length > 0);

function validateListener(
  listener: GatewayListener,
  gateway: Stored<Gateway>,
  input: GatewayInput,
): ListenerState {
  const state: ListenerState = {
    listener,
    certificates: [],
    routes: new Map(),
    attached: new Set(),
  };

  const { protocol, port, tls, hostname } = listener;
  if (protocol !== "HTTP" && protocol !== "HTTPS") {
    state.rejected = {
      reason: "UnsupportedProtocol",
      message: `the protocol ${protocol} is not supported`,
    };
  }

  const others = gateway.spec.listeners
    .slice(0, gateway.spec.listeners.indexOf(listener))
    .filter((other) => other.port === port);
  if (others.some((other) => other.protocol !== protocol)) {
    state.conflict = {
      reason: "ProtocolConflict",
      message: `another listener uses port ${port} with another protocol`,
    };
  } else if (others.some((other) => other.hostname === hostname)) {
    state.conflict = {
      reason: "HostnameConflict",
      message: `another listener uses port ${port} with the same hostname`,
    };
  }

  if (routeKinds(listener).hasOthers) {
    state.unresolved = {
      reason: "InvalidRouteKinds",
      message: "only HTTPRoute and GRPCRoute are supported",
    };
  }

  if (protocol !== "HTTPS") return state;
  if (tls?.mode === "Passthrough") {
    state.rejected = { reason: "UnsupportedValue", message: "TLS can't be passed through" };
  }

  for (const {
    group = "",
    kind = "Secret",
    name,
    namespace = gateway.metadata.namespace,
  } of tls?.certificateRefs ?? []) {
    const from = { kind: "Gateway", namespace: gateway.metadata.namespace };
    const key = `${namespace}/${name}`;
    const setUnresolved = (reason: string, message: string) => {
      state.unresolved = { reason, message };
    };
    if (group !== "" || kind !== "Secret") {
      setUnresolved("InvalidCertificateRef", `certificates of the kind ${kind} are not supported`);
    } else if (!isGranted(input.grants, from, { kind, name, namespace })) {
      setUnresolved(
        "RefNotPermitted",
        `no ReferenceGrant in namespace "${namespace}" allows the use of secret "${name}"`,
      );
    } else {
      const secret = input.sources.secret(key);
      try {
        state.certificates.push(getCertificate(secret, input.checkCertificate));
      } catch (error) {
        if (!(error instanceof SourceError)) throw error;
        setUnresolved("InvalidCertificateRef", `secret "${key}": ${error.message}`);
      }
    }
  }

  if (state.certificates.length === 0) {
    state.unresolved ??= { reason: "InvalidCertificateRef", message: "there is no certificate" };
  }
  return state;
}

/**
 * Attaches a route to the listeners that accept it. Returns its status for each parent that this
 * controller manages.
 */
function attachRoute(
  route: AnyRoute,
  kind: string,
  states: ReadonlyMap<Gateway, ListenerState[]>,
  input: GatewayInput,
): DesiredParentStatus[] {
  const namespace = route.metadata.namespace!;
  let problem: Unresolved | undefined;
  const reportProblem = (found: Unresolved) => {
    problem ??= found;
  };

  const resolve = (reference: Parameters<typeof resolveBackend>[0]) => {
    const found = resolveBackend(reference, { kind, namespace }, input.grants, input.sources);
    if (!("reason" in found)) return found;
    reportProblem(found);
    return undefined;
  };

  const rules = compileRules(route, kind, resolve, reportProblem);
  const statuses: DesiredParentStatus[] = [];
  for (const parent of route.spec.parentRefs ?? []) {
    const { kind: parentKind = "Gateway", group = GATEWAY_GROUP } = parent;
    if (parentKind !== "Gateway" || group !== GATEWAY_GROUP) continue;

    const isParent = ({ metadata }: Gateway) =>
      metadata.name === parent.name && metadata.namespace === (parent.namespace ?? namespace);
    const entry = [...states].find(([gateway]) => isParent(gateway));
    if (!entry) continue;

    const [gateway, listeners] = entry;
    const found = attach({
      gateway,
      listeners: listeners.map(({ listener }) => listener),
      route,
      kind,
      parent,
      getLabels: input.getLabels,
    });

    if (Array.isArray(found)) {
      for (const { listener, hosts } of found) {
        const state = listeners.find((one) => one.listener === listener);
        // two parentRefs select the same listener
        if (!state || state.attached.has(route)) continue;
        state.attached.add(route);
        for (const host of hosts) {
          state.routes.set(host, [...(state.routes.get(host) ?? []), ...rules]);
        }
      }
    }

    const conditions = [
      condition("Accepted", "Accepted", Array.isArray(found) ? undefined : found),
      condition("ResolvedRefs", "ResolvedRefs", problem),
    ];
    statuses.push({ parentRef: parent, controllerName: BUILTIN_GATEWAY_CONTROLLER, conditions });
  }
  return statuses;
}

function compileEntry(
  podPort: number,
  publicPort: number,
  states: readonly ListenerState[],
): Entry {
  const listeners = new HostTable<Listener>("many");
  const certificates = new HostTable<Certificate>("many");
  for (const { listener, certificates: listenerCerts, routes } of states) {
    const host = listener.hostname ?? "";
    const table = new HostTable<readonly Route[]>("many");
    for (const [name, all] of routes) table.at(name, () => sortRoutes(all));
    listeners.at(host, () => ({ routes: table }));
    if (isNonEmpty(listenerCerts)) certificates.at(host, () => listenerCerts[0]);
  }
  const secure = states[0]?.listener.protocol === "HTTPS";
  return {
    port: podPort,
    publicPort,
    listeners,
    certificates: secure ? certificates : undefined,
    notFound: NOT_FOUND,
  };
}

function listenerStatus(state: ListenerState): DesiredGatewayStatus["listeners"][number] {
  const { listener, attached, rejected, conflict, unresolved } = state;
  const isolated = condition("Conflicted", "", undefined);
  return {
    name: listener.name,
    attachedRoutes: attached.size,
    supportedKinds: rejected
      ? []
      : routeKinds(listener).kinds.map((kind) => ({ group: GATEWAY_GROUP, kind })),
    conditions: [
      condition("Accepted", "Accepted", rejected ?? conflict),
      conflict
        ? { ...isolated, ...conflict }
        : { ...isolated, status: "False", reason: "NoConflicts" },
      condition("ResolvedRefs", "ResolvedRefs", unresolved),
      condition(
        "Programmed",
        "Programmed",
        isValid(state) && !unresolved
          ? undefined
          : { reason: "Invalid", message: "see the other conditions" },
      ),
    ],
  };
}
