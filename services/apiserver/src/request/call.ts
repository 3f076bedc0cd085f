import type { Delivery } from "./delivery.ts";
import type { RequestInfo } from "./request-info.ts";

/** The user who sends a request (UserInfo of authentication.k8s.io). */
export interface User {
  name: string;
  uid?: string;
  groups: readonly string[];
  extra?: Readonly<Record<string, readonly string[]>>;
}

export interface ClientCertificate {
  commonName: string;
  organizations: readonly string[];
  uid?: string;
  /** SHA-256 of the certificate, as hexadecimal digits. */
  fingerprint: string;
  /**
   * When it expires, in milliseconds since the epoch. The certificates of simulated connections
   * don't.
   */
  notAfterMs?: number;
}

/** The credentials that a request contains. Authentication decides whether they are valid. */
export interface Credentials {
  /** A client certificate that the TLS layer has verified against --client-ca-file. */
  certificate?: ClientCertificate;
  bearerToken?: string;
  /**
   * Set if the request came through a front proxy. It contains the name
   * in the proxy's certificate, and the user whose request it forwards.
   */
  frontProxy?: { commonName: string; notAfterMs?: number | undefined; user: User };
  /** Whether the client sent a certificate that no trusted CA has signed. */
  badCertificate?: boolean;
  impersonate?: { user: string; uid?: string; groups: string[]; extra: Record<string, string[]> };
}

/** The keys of the audit annotations with the patches of webhooks begin with this. */
export const PATCH_ANNOTATION = "patch.webhook.admission.k8s.io/";

/** What the handlers of a request report to its metrics. */
export interface RequestStats {
  /**
   * The time spent in admission webhooks and in the queues of API Priority and Fairness, which the
   * latency SLI excludes.
   */
  waitedMs: number;
  /** Whether the server has rejected the request to protect itself from overload. */
  isThrottled: boolean;
}

/** A request, whether it came over HTTP or gRPC. */
export interface Call {
  readonly info: RequestInfo;
  readonly query: URLSearchParams;
  readonly credentials: Credentials;
  readonly contentType: string | undefined;
  readonly accept: string | undefined;
  readonly ifNoneMatch: string | undefined;
  readonly nowMs: number;
  readonly userAgent: string;
  /** The header of W3C Trace Context, if the client has sent one. */
  readonly traceparent?: string | undefined;
  /**
   * Reads the whole body.
   * @throws ApiError RequestEntityTooLarge
   */
  body(): Promise<Uint8Array>;
  /** Aborts if the client disconnects or the request times out. */
  readonly signal: AbortSignal;
  /** Undefined if the response takes no time to send. */
  readonly delivery?: Delivery | undefined;
  /**
   * Notifies the listener that the caller is not anonymous, so that its connection counts as
   * authenticated.
   */
  onAuthenticated?(): void;
  /** The authenticated user, or the impersonated one. */
  user: User;
  /** The verb that allowed the impersonation, if it allows only a restricted one. */
  impersonationConstraint?: string | undefined;
  /** Messages for Warning headers. */
  readonly warnings: string[];
  /** Headers that are added to the response. */
  readonly responseHeaders: Record<string, string>;
  /** The request's ID, which is sent in the Audit-Id header and written into audit events. */
  readonly auditId: string;
  /** Annotations for the request's audit events, such as the reason why it was allowed. */
  readonly annotations: Record<string, string>;
  /** Path and query exactly as the client sent them. */
  readonly uri: string;
  readonly sourceIps: readonly string[];
  /** The request's statistics. Undefined for requests that are not measured. */
  readonly stats?: RequestStats;
}
