import type { IncomingMessage } from "node:http";
import type { TLSSocket } from "node:tls";
import { type Clock, type ConnectionLimiter, type Random, uuid } from "@flotilla/base";
import type { Call, Credentials, User } from "../request/call.ts";
import { Delivery } from "../request/delivery.ts";
import { parseRequestInfo, type RequestInfo } from "../request/request-info.ts";
import { readBody } from "./body.ts";
import { getCertificateCredentials, readCredentials } from "./credentials.ts";

/**
 * The reason for abort(). Without one, abort() would create an exception for every finished
 * request.
 */
const DISCONNECTED = "client disconnected";
const MAX_AUDIT_ID_LENGTH = 64;

interface CallDeps {
  clock: Clock;
  random: Random;
  connections?: Pick<ConnectionLimiter, "markAuthenticated">;
}

/** Converts an HTTP request to a Call. Returns undefined if the request target isn't a path. */
export function createHttpCall(
  request: IncomingMessage,
  disconnection: Disconnection,
  deps: CallDeps,
): Call | undefined {
  const target = request.url ?? "/";
  return target.startsWith("/") ? new HttpCall(request, target, disconnection, deps) : undefined;
}

/**
 * A call that arrived over HTTP. This is a class because V8 keeps an object literal with getters as
 * a hash table, and every step of a request reads its call.
 */
class HttpCall implements Call {
  readonly info: RequestInfo;
  readonly query: URLSearchParams;
  readonly credentials: Credentials;
  readonly contentType: string | undefined;
  readonly accept: string | undefined;
  readonly ifNoneMatch: string | undefined;
  readonly nowMs: number;
  readonly userAgent: string;
  readonly body: () => Promise<Uint8Array>;
  user: User = { name: "", groups: [] };
  readonly warnings: string[] = [];
  readonly responseHeaders: Record<string, string> = {};
  readonly auditId: string;
  readonly annotations: Record<string, string> = {};
  readonly uri: string;
  readonly stats = { waitedMs: 0, isThrottled: false };
  private readonly request: IncomingMessage;
  private readonly disconnection: Disconnection;
  private readonly connections: CallDeps["connections"];

  constructor(
    request: IncomingMessage,
    target: string,
    disconnection: Disconnection,
    { clock, random, connections }: CallDeps,
  ) {
    const { headers } = request;

    // The path isn't normalized: if ".." were resolved here, authorization would see another path
    // than the one requested.
    const queryAt = target.indexOf("?");
    this.query =
      queryAt < 0 ? new URLSearchParams() : new URLSearchParams(target.slice(queryAt + 1));
    this.info = parseRequestInfo(
      request.method ?? "GET",
      queryAt < 0 ? target : target.slice(0, queryAt),
      this.query,
    );

    this.credentials = readCredentials(
      getCertificateCredentials(request.socket as TLSSocket),
      request,
    );
    this.contentType = headers["content-type"];
    this.accept = headers.accept;
    this.ifNoneMatch = headers["if-none-match"];
    this.nowMs = clock.now();
    this.userAgent = String(headers["user-agent"] ?? "");

    let body: Promise<Uint8Array> | undefined;
    this.body = () => (body ??= readBody(request));

    this.auditId = resolveAuditId(headers["audit-id"], random);
    this.uri = target;
    this.request = request;
    this.disconnection = disconnection;
    this.connections = connections;
  }

  onAuthenticated(): void {
    // A connection with a client certificate was marked after its handshake.
    if (!this.credentials.certificate) this.connections?.markAuthenticated(this.request.socket);
  }

  get traceparent(): string | undefined {
    return this.request.headers["traceparent"]?.toString();
  }

  get signal(): AbortSignal {
    return this.disconnection.signal;
  }

  get delivery(): Delivery {
    return this.disconnection.delivery;
  }

  get sourceIps(): string[] {
    const forwarded = String(this.request.headers["x-forwarded-for"] ?? "");
    const hops = forwarded.split(",").map((hop) => hop.trim());
    return [...hops, this.request.socket.remoteAddress ?? ""].filter((address) => address !== "");
  }
}

/**
 * Signals that the client has disconnected. The AbortSignal is created lazily, since most requests
 * don't need it.
 */
export class Disconnection {
  readonly delivery = new Delivery();
  private disconnected = false;
  private controller: AbortController | undefined;

  signalDisconnect(): void {
    this.disconnected = true;
    this.controller?.abort(DISCONNECTED);
    this.delivery.finish();
  }

  get signal(): AbortSignal {
    this.controller ??= new AbortController();
    if (this.disconnected) this.controller.abort(DISCONNECTED);
    return this.controller.signal;
  }
}

/** Returns the request's audit ID. A proxy in front of this server may have set one already. */
function resolveAuditId(header: string | string[] | undefined, random: Random): string {
  return typeof header === "string" && header !== "" && header.length <= MAX_AUDIT_ID_LENGTH
    ? header
    : uuid(random);
}
