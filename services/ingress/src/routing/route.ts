import type { Pattern } from "./pattern.ts";

/**
 * How a request's path is matched. A prefix matches whole elements: "/foo" matches "/foo/bar" but
 * not "/foobar".
 */
export type PathMatch =
  | { kind: "exact"; value: string }
  | { kind: "prefix"; value: string }
  /**
   * `value` is the text as the user wrote it. Its length decides which of several patterns is tried
   * first.
   */
  | { kind: "regex"; value: string; pattern: Pattern };

/** A header or query parameter that the request must have. Names of headers are in lower case. */
export interface ValueMatch {
  name: string;
  value: string | Pattern;
}

export interface Match {
  path: PathMatch;
  method?: string;
  headers?: readonly ValueMatch[];
  query?: readonly ValueMatch[];
}

/** Changes to headers: `set` replaces, `add` appends, `remove` deletes. */
export interface HeaderChange {
  set?: readonly (readonly [name: string, value: string])[];
  add?: readonly (readonly [name: string, value: string])[];
  remove?: readonly string[];
}

/**
 * A change to a request's path. The kind "prefix" replaces the matched part of the path with
 * `value`, and "full" replaces the whole path.
 */
export type PathChange = { kind: "full"; value: string } | { kind: "prefix"; value: string };

export interface Redirect {
  code: number;
  scheme?: "http" | "https";
  host?: string;
  /**
   * The port to redirect to. It defaults to the port of a changed scheme, or else the port at which
   * the request came in.
   */
  port?: number;
  path?: PathChange;
  /**
   * The complete URL to redirect to. If it is set, `scheme`, `host`, `port` and `path` are ignored.
   */
  location?: string;
}

export interface Rewrite {
  host?: string;
  /**
   * How the path is rewritten. A template can use the groups that the route's regular expression
   * has captured: "/$2".
   */
  path?: PathChange | { kind: "template"; value: string };
}

/** The protocol towards the pods: HTTP/1.1 or HTTP/2, each of them with or without TLS. */
export type Protocol = "http" | "https" | "h2c" | "h2";

/** A Service port, whose ready endpoints receive the requests. */
export interface Target {
  /** The Service, as "namespace/name". */
  service: string;
  /** The port's name in EndpointSlices. It is empty if the port has no name. */
  portName: string;
  port: number;
  protocol: Protocol;
}

export interface Backend {
  weight: number;
  /**
   * The Service port that receives the requests. Undefined if the route refers to something that
   * doesn't exist or must not be used. The backend's share of the requests then fails.
   */
  target: Target | undefined;
  requestHeaders?: HeaderChange;
  responseHeaders?: HeaderChange;
}

export interface Cors {
  /** The allowed origins: "*", or origins such as "https://*.example.com:8443". */
  origins: readonly string[];
  methods: string;
  headers: string;
  expose?: string;
  credentials: boolean;
  maxAgeSeconds: number;
}

/** Cookie-based session affinity. */
export interface Affinity {
  cookie: string;
  /** What follows the cookie's value, such as "; Path=/; HttpOnly". */
  attributes: string;
  /** When the cookie gets the Secure attribute: always, or only if the request used TLS. */
  secure: "always" | "with-tls";
}

/** Sends some requests to an alternative backend, for testing a new version. */
export interface Canary {
  header?: { name: string; value?: string; pattern?: Pattern };
  cookie?: string;
  /** Share of the remaining requests, from 0 to 1. */
  probability: number;
  backend: Backend;
}

export interface Mirror {
  target: Target;
  /** Share of requests that are copied, from 0 to 1. */
  probability: number;
}

/** User names and their password hashes, as in an htpasswd file. */
export interface BasicAuth {
  realm: string;
  users: ReadonlyMap<string, string>;
}

/**
 * An external server that authorizes each request. Only a 2xx response lets the request through.
 */
export interface ExternalAuth {
  url: string;
  method?: string;
  signIn?: string;
  responseHeaders: readonly string[];
}

export interface Limits {
  /** The maximum size of a request body. 0 means no limit. */
  bodyBytes: number;
  connectMs: number;
  /** Read timeout between two chunks of a response. 0 means no limit. */
  readMs: number;
  /** Timeouts for the entire request and for each attempt. Undefined means no limit. */
  requestMs?: number;
  attemptMs?: number;
}

/** How many requests each client may send. A burst may go beyond that for a moment. */
export interface RateLimit {
  perSecond: number;
  burst: number;
  /** The CIDRs of the clients that are exempt from the limit. */
  exempt?: readonly string[] | undefined;
}

/** How many requests each client may have open at the same time. */
export interface ConnectionLimit {
  max: number;
  /** The CIDRs of the clients that are exempt from the limit. */
  exempt?: readonly string[] | undefined;
}

/** The bandwidth limit of a response. */
export interface BandwidthLimit {
  perSecondBytes: number;
  /** Number of initial bytes that aren't throttled. */
  afterBytes: number;
}

/** Handles requests if no pod is ready, or if the response has one of the `codes`. */
export interface DefaultBackend {
  /**
   * The Service port that receives the requests. If it is undefined, the proxy responds as for an
   * unknown host.
   */
  target: Target | undefined;
  codes: readonly number[];
  /** Headers that identify the request's original backend. */
  headers: readonly (readonly [name: string, value: string])[];
}

/**
 * What happens to the requests of a route. The fields are in the order in which they take effect.
 */
export interface Rule {
  /** The object that the rule comes from, for the access log: "Ingress default/web". */
  owner: string;
  logged: boolean;
  /**
   * If this is set, every request is rejected with this status code. The rule fails closed when the
   * object needs a feature without which its backends would be exposed.
   */
  denyAll?: { code: number; reason: string };
  httpsOnly?: boolean;
  allow?: readonly string[];
  deny?: readonly string[];
  cors?: Cors;
  connections?: ConnectionLimit;
  rates?: readonly RateLimit[];
  basicAuth?: BasicAuth;
  externalAuth?: ExternalAuth;
  redirect?: Redirect;
  requestHeaders?: HeaderChange;
  responseHeaders?: HeaderChange;
  rewrite?: Rewrite;
  mirrors?: readonly Mirror[];
  affinity?: Affinity;
  canaries?: readonly Canary[];
  backends: readonly Backend[];
  defaultBackend?: DefaultBackend;
  bandwidth?: BandwidthLimit;
  /**
   * The status code if the chosen backend has no target: ingress-nginx sends 503, and the Gateway
   * API requires 500.
   */
  noTargetCode: 500 | 503;
  limits: Limits;
}

export interface Route {
  match: Match;
  rule: Rule;
}
