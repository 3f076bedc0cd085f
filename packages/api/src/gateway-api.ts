// The kinds of the Gateway API, with the fields that Flotilla reads or writes. They are custom
// resources, so these types only hold for objects that the API server has validated.
import type { Condition } from "./meta/conditions.ts";
import { resourceType } from "./resource-type.ts";
import type { KubeObject, Namespaced } from "./types.ts";

export const GATEWAY_GROUP = "gateway.networking.k8s.io";

export interface GatewayClass extends KubeObject {
  spec: { controllerName: string; parametersRef?: object };
  status?: { conditions?: Condition[] };
}
export const GatewayClasses = resourceType<GatewayClass>(
  GATEWAY_GROUP,
  "v1",
  "gatewayclasses",
  "GatewayClass",
  { namespaced: false },
);

export interface LabelSelectorLike {
  matchLabels?: Record<string, string>;
  matchExpressions?: { key: string; operator: string; values?: string[] }[];
}

export interface GatewayListener {
  name: string;
  hostname?: string;
  port: number;
  protocol: string;
  tls?: { mode?: string; certificateRefs?: Reference[]; options?: Record<string, string> };
  allowedRoutes?: {
    namespaces?: { from?: string; selector?: LabelSelectorLike };
    kinds?: { group?: string; kind: string }[];
  };
}

export interface ListenerStatus {
  name: string;
  attachedRoutes: number;
  supportedKinds: { group: string; kind: string }[];
  conditions: Condition[];
}

export interface Gateway extends Namespaced<KubeObject> {
  spec: {
    gatewayClassName: string;
    listeners: GatewayListener[];
    addresses?: { type?: string; value?: string }[];
    tls?: { frontend?: object; backend?: object };
    infrastructure?: {
      labels?: Record<string, string>;
      annotations?: Record<string, string>;
      parametersRef?: object;
    };
  };
  status?: {
    addresses?: { type: string; value: string }[];
    conditions?: Condition[];
    listeners?: ListenerStatus[];
  };
}
export const Gateways = resourceType<Gateway>(GATEWAY_GROUP, "v1", "gateways", "Gateway");

/** An object reference. The namespace defaults to the namespace of the referring object. */
export interface Reference {
  group?: string;
  kind?: string;
  name: string;
  namespace?: string;
  port?: number;
}

export interface ParentReference extends Reference {
  sectionName?: string;
}

export interface HeaderFilter {
  set?: { name: string; value: string }[];
  add?: { name: string; value: string }[];
  remove?: string[];
}

interface PathModifier {
  type: "ReplaceFullPath" | "ReplacePrefixMatch";
  replaceFullPath?: string;
  replacePrefixMatch?: string;
}

export interface Filter {
  type: string;
  requestHeaderModifier?: HeaderFilter;
  responseHeaderModifier?: HeaderFilter;
  requestMirror?: {
    backendRef: Reference;
    percent?: number;
    fraction?: { numerator: number; denominator?: number };
  };
  requestRedirect?: {
    scheme?: "http" | "https";
    hostname?: string;
    path?: PathModifier;
    port?: number;
    statusCode?: number;
  };
  urlRewrite?: { hostname?: string; path?: PathModifier };
  cors?: {
    allowOrigins?: string[];
    allowMethods?: string[];
    allowHeaders?: string[];
    exposeHeaders?: string[];
    allowCredentials?: boolean;
    maxAge?: number;
  };
}

export interface ValueCondition {
  type?: string;
  name: string;
  value: string;
}

export interface HttpMatch {
  path?: { type?: string; value?: string };
  headers?: ValueCondition[];
  queryParams?: ValueCondition[];
  method?: string;
}

export interface GrpcMatch {
  method?: { type?: string; service?: string; method?: string };
  headers?: ValueCondition[];
}

export interface RouteRule<M> {
  name?: string;
  matches?: M[];
  filters?: Filter[];
  backendRefs?: (Reference & { weight?: number; filters?: Filter[] })[];
  timeouts?: { request?: string; backendRequest?: string };
}

export interface ParentStatus {
  parentRef: ParentReference;
  controllerName: string;
  conditions: Condition[];
}

interface RouteObject<M> extends Namespaced<KubeObject> {
  spec: { parentRefs?: ParentReference[]; hostnames?: string[]; rules?: RouteRule<M>[] };
  status?: { parents: ParentStatus[] };
}
export type HttpRoute = RouteObject<HttpMatch>;
export type GrpcRoute = RouteObject<GrpcMatch>;
export type AnyRoute = HttpRoute | GrpcRoute;

export const HttpRoutes = resourceType<HttpRoute>(GATEWAY_GROUP, "v1", "httproutes", "HTTPRoute");
export const GrpcRoutes = resourceType<GrpcRoute>(GATEWAY_GROUP, "v1", "grpcroutes", "GRPCRoute");

export interface ReferenceGrant extends Namespaced<KubeObject> {
  spec: {
    from: { group: string; kind: string; namespace: string }[];
    to: { group: string; kind: string; name?: string }[];
  };
}
export const ReferenceGrants = resourceType<ReferenceGrant>(
  GATEWAY_GROUP,
  "v1beta1",
  "referencegrants",
  "ReferenceGrant",
);
