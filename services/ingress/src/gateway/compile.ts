import { BUILTIN_GATEWAY_CONTROLLER, type Condition, type Stored } from "@flotilla/api";
import { isNonEmpty } from "@flotilla/base";
import { HostTable } from "../routing/hosts.ts";
import type { Route } from "../routing/route.ts";
import { sortRoutes } from "../routing/routes.ts";
import type { Certificate, Entry, Listener } from "../routing/table.ts";
import { certificateOf, type Sources } from "../sources.ts";
import { attach, routeKinds } from "./attach.ts";
import { isGranted, resolveBackend, type Unresolved } from "./references.ts";
import { compileRules } from "./rules.ts";
import type { AnyRoute, Gateway, GatewayListener, GrpcRoute, HttpRoute, ListenerStatus, ParentStatus, ReferenceGrant } from "./types.ts";
import { GROUP } from "./types.ts";

export interface GatewayInput {
  /** Only those whose class is ours. */
  gateways: readonly Stored<Gateway>[];
  httpRoutes: readonly HttpRoute[];
  grpcRoutes: readonly GrpcRoute[];
  grants: readonly ReferenceGrant[];
  sources: Sources;
  labelsOf(namespace: string): Record<string, string>;
  /** The port at which the proxy listens for a port of a Gateway. Undefined until its service exists. */
  podPort(gateway: Gateway, port: number): number | undefined;
  checkCertificate(certificate: Certificate): void;
}

/** Conditions without the time of their last change, which depends on the object's present status. */
export type Verdict = Omit<Condition, "lastTransitionTime">;

export interface GatewayVerdict {
  /** Set if the Gateway asks for something that can't be had. Nothing of it is served then. */
  refused?: Unresolved;
  listeners: (Omit<ListenerStatus, "conditions"> & { conditions: Verdict[] })[];
}

export type ParentVerdict = Omit<ParentStatus, "conditions"> & { conditions: Verdict[] };

export interface CompiledGateways {
  entries: Entry[];
  gateways: Map<Stored<Gateway>, GatewayVerdict>;
  routes: Map<AnyRoute, { kind: RouteKind; parents: ParentVerdict[] }>;
}

export type RouteKind = "HTTPRoute" | "GRPCRoute";

const NOT_FOUND = { code: 404, body: "404 Not Found" };

const verdict = (type: string, good: string, problem: Unresolved | undefined): Verdict =>
  problem ? { type, status: "False", ...problem } : { type, status: "True", reason: good, message: "" };

/** Turns Gateways and their routes into ports of the proxy, and decides what their statuses say. */
export function compileGateways(input: GatewayInput): CompiledGateways {
  const states = new Map(input.gateways.map((gateway) => [gateway, gateway.spec.listeners.map((one) => judge(one, gateway, input))]));
  const routes: CompiledGateways["routes"] = new Map();
  const age = ({ metadata }: AnyRoute) => `${metadata.creationTimestamp ?? ""} ${metadata.namespace}/${metadata.name}`;
  const all = [
    ...input.httpRoutes.map((route) => ({ route: route as AnyRoute, kind: "HTTPRoute" as const })),
    ...input.grpcRoutes.map((route) => ({ route: route as AnyRoute, kind: "GRPCRoute" as const })),
  ].sort((a, b) => (age(a.route) < age(b.route) ? -1 : 1));
  for (const { route, kind } of all) routes.set(route, { kind, parents: attachRoute(route, kind, states, input) });

  const entries: Entry[] = [];
  const gateways = new Map<Stored<Gateway>, GatewayVerdict>();
  for (const [gateway, listeners] of states) {
    const refused = refusalOf(gateway);
    gateways.set(gateway, { refused, listeners: listeners.map(listenerVerdict) });
    if (refused) continue;
    for (const port of new Set(listeners.filter(isValid).map(({ listener }) => listener.port))) {
      const podPort = input.podPort(gateway, port);
      if (podPort !== undefined)
        entries.push(
          entryOf(
            podPort,
            port,
            listeners.filter((state) => isValid(state) && state.listener.port === port),
          ),
        );
    }
  }
  return { entries, gateways, routes };
}

/** Fields that we don't support must not be ignored: a Gateway that checks client certificates would let everybody in. */
function refusalOf({ spec: { addresses, infrastructure, tls, listeners } }: Gateway): Unresolved | undefined {
  if (infrastructure?.parametersRef) return { reason: "InvalidParameters", message: "infrastructure.parametersRef is not supported" };
  if (addresses?.some(({ value }) => value)) return { reason: "UnsupportedAddress", message: "the address can't be chosen" };
  const field = tls?.frontend ? "tls.frontend" : tls?.backend ? "tls.backend" : undefined;
  if (field) return { reason: "Invalid", message: `${field} is not supported` };
  const optional = listeners.find((listener) => Object.keys(listener.tls?.options ?? {}).length > 0);
  return optional && { reason: "Invalid", message: `listener "${optional.name}": tls.options are not supported` };
}

/** What is known about a listener. */
interface State {
  listener: GatewayListener;
  certificates: Certificate[];
  refused?: Unresolved;
  conflict?: Unresolved;
  unresolved?: Unresolved;
  /** Routes by host, in the order of their age. */
  routes: Map<string, Route[]>;
  attached: Set<AnyRoute>;
}

const isValid = ({ refused, conflict, listener, certificates }: State): boolean =>
  !refused && !conflict && (listener.protocol !== "HTTPS" || certificates.length > 0);

function judge(listener: GatewayListener, gateway: Stored<Gateway>, input: GatewayInput): State {
  const state: State = { listener, certificates: [], routes: new Map(), attached: new Set() };
  const { protocol, port, tls, hostname } = listener;
  if (protocol !== "HTTP" && protocol !== "HTTPS") {
    state.refused = { reason: "UnsupportedProtocol", message: `the protocol ${protocol} is not supported` };
  }
  const others = gateway.spec.listeners.slice(0, gateway.spec.listeners.indexOf(listener)).filter((other) => other.port === port);
  if (others.some((other) => other.protocol !== protocol)) {
    state.conflict = { reason: "ProtocolConflict", message: `another listener uses port ${port} with another protocol` };
  } else if (others.some((other) => other.hostname === hostname)) {
    state.conflict = { reason: "HostnameConflict", message: `another listener uses port ${port} with the same hostname` };
  }
  if (routeKinds(listener).hasOthers) {
    state.unresolved = { reason: "InvalidRouteKinds", message: "only HTTPRoute and GRPCRoute are supported" };
  }
  if (protocol !== "HTTPS") return state;
  if (tls?.mode === "Passthrough") state.refused = { reason: "UnsupportedValue", message: "TLS can't be passed through" };
  for (const { group = "", kind = "Secret", name, namespace = gateway.metadata.namespace } of tls?.certificateRefs ?? []) {
    const from = { kind: "Gateway", namespace: gateway.metadata.namespace };
    const key = `${namespace}/${name}`;
    const wrong = (reason: string, message: string) => {
      state.unresolved = { reason, message };
    };
    if (group !== "" || kind !== "Secret") wrong("InvalidCertificateRef", `certificates of the kind ${kind} are not supported`);
    else if (!isGranted(input.grants, from, { kind, name, namespace })) {
      wrong("RefNotPermitted", `no ReferenceGrant in namespace "${namespace}" allows the use of secret "${name}"`);
    } else {
      const secret = input.sources.secret(key);
      const found = secret ? certificateOf(secret, input.checkCertificate) : "it does not exist";
      if (typeof found === "string") wrong("InvalidCertificateRef", `secret "${key}": ${found}`);
      else state.certificates.push(found);
    }
  }
  if (state.certificates.length === 0) state.unresolved ??= { reason: "InvalidCertificateRef", message: "there is no certificate" };
  return state;
}

/** Adds a route to the listeners that take it. Returns its status for each parent that is ours. */
function attachRoute(route: AnyRoute, kind: string, states: ReadonlyMap<Gateway, State[]>, input: GatewayInput): ParentVerdict[] {
  const namespace = route.metadata.namespace!;
  let problem: Unresolved | undefined;
  const complain = (found: Unresolved) => {
    problem ??= found;
  };
  const resolve = (reference: Parameters<typeof resolveBackend>[0]) => {
    const found = resolveBackend(reference, { kind, namespace }, input.grants, input.sources);
    if (!("reason" in found)) return found;
    complain(found);
    return undefined;
  };
  const rules = compileRules(route, kind, resolve, complain);
  return (route.spec.parentRefs ?? []).flatMap((parent) => {
    if ((parent.kind ?? "Gateway") !== "Gateway" || (parent.group ?? GROUP) !== GROUP) return [];
    const isParent = ({ metadata }: Gateway) => metadata.name === parent.name && metadata.namespace === (parent.namespace ?? namespace);
    const gateway = [...states.keys()].find(isParent);
    if (!gateway) return [];
    const listeners = states.get(gateway)!;
    const found = attach({ gateway, listeners: listeners.map(({ listener }) => listener), route, kind, parent, labelsOf: input.labelsOf });
    if (Array.isArray(found)) {
      for (const { listener, hosts } of found) {
        const state = listeners.find((one) => one.listener === listener)!;
        if (state.attached.has(route)) continue; // two parentRefs lead to the same listener
        state.attached.add(route);
        for (const host of hosts) state.routes.set(host, [...(state.routes.get(host) ?? []), ...rules]);
      }
    }
    const conditions = [
      verdict("Accepted", "Accepted", Array.isArray(found) ? undefined : found),
      verdict("ResolvedRefs", "ResolvedRefs", problem),
    ];
    return [{ parentRef: parent, controllerName: BUILTIN_GATEWAY_CONTROLLER, conditions }];
  });
}

function entryOf(podPort: number, publicPort: number, states: readonly State[]): Entry {
  const listeners = new HostTable<Listener>("many");
  const certificates = new HostTable<Certificate>("many");
  for (const { listener, certificates: own, routes } of states) {
    const host = listener.hostname ?? "";
    const table = new HostTable<readonly Route[]>("many");
    for (const [name, all] of routes) table.at(name, () => sortRoutes(all));
    listeners.at(host, () => ({ routes: table }));
    if (isNonEmpty(own)) certificates.at(host, () => own[0]);
  }
  const secure = states[0]?.listener.protocol === "HTTPS";
  return { port: podPort, publicPort, listeners, certificates: secure ? certificates : undefined, missing: NOT_FOUND };
}

function listenerVerdict(state: State): GatewayVerdict["listeners"][number] {
  const { listener, attached, refused, conflict, unresolved } = state;
  const isolated = verdict("Conflicted", "", undefined);
  return {
    name: listener.name,
    attachedRoutes: attached.size,
    supportedKinds: refused ? [] : routeKinds(listener).kinds.map((kind) => ({ group: GROUP, kind })),
    conditions: [
      verdict("Accepted", "Accepted", refused ?? conflict),
      conflict ? { ...isolated, ...conflict } : { ...isolated, status: "False", reason: "NoConflicts" },
      verdict("ResolvedRefs", "ResolvedRefs", unresolved),
      verdict(
        "Programmed",
        "Programmed",
        isValid(state) && !unresolved ? undefined : { reason: "Invalid", message: "see the other conditions" },
      ),
    ],
  };
}
