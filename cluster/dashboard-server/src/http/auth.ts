import { createHmac, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";

/** Allowed Host headers. Other names are rejected to prevent DNS rebinding. */
const HOSTS = new Set(["127.0.0.1", "localhost"]);
const COOKIE = "flotilla";
const MAX_TICKETS = 10;
const HINT = "print the dashboard's link with: flotilla open --print\n";

export interface Rejection {
  code: 401 | 403;
  message: string;
}

/**
 * Authenticates dashboard requests. The dashboard grants a shell on this host, so it requires the
 * link with the token. The cookie and the secret path are derived from the token.
 * docs/design/chaos-and-dashboard.md explains why there is a secret path.
 */
export class Authenticator {
  /** The secret path prefix of all routes, such as "/x8Jk…/". */
  readonly path: string;
  private readonly token: string;
  private readonly session: string;
  /** Single-use tokens. */
  private tickets: string[] = [];
  private readonly external: URL | undefined;

  /** @param externalOrigin the origin behind a proxy, such as "https://cluster.example.com" */
  constructor(token: string, externalOrigin?: string) {
    const derive = (what: string) => createHmac("sha256", token).update(what).digest("base64url");
    this.token = token;
    this.external = externalOrigin === undefined ? undefined : new URL(externalOrigin);
    this.path = `/${derive("path").slice(0, 22)}/`;
    this.session = derive("cookie");
  }

  /** Registers a single-use token. */
  addTicket(ticket: string): void {
    this.tickets = [...this.tickets.slice(1 - MAX_TICKETS), ticket];
  }

  /** Returns the response headers that log a browser in, if the request has a valid token. */
  login(request: IncomingMessage): Record<string, string> | undefined {
    const { path, query } = splitTarget(request);
    const presented = query.get("token") ?? "";
    const ticket = this.tickets.find((each) => constantTimeEqual(presented, each));
    if (path !== "/" || !(ticket || constantTimeEqual(presented, this.token))) return undefined;
    this.tickets = this.tickets.filter((each) => each !== ticket);
    return {
      location: this.path,
      // If the link was on another site, browsers wouldn't send the SameSite cookie after an HTTP
      // redirect.
      refresh: `0; url=${this.path}`,
      "set-cookie": `${COOKIE}=${this.session}; Path=${this.path}; HttpOnly; SameSite=Strict`,
    };
  }

  /** Returns why a request is rejected, or undefined if it is allowed. */
  checkRequest(request: IncomingMessage): Rejection | undefined {
    const crossSite = this.checkOrigin(request);
    if (crossSite) return crossSite;
    const presented =
      new RegExp(`(?:^|; )${COOKIE}=([^;]*)`).exec(request.headers.cookie ?? "")?.[1] ?? "";
    const isInside = request.url?.startsWith(this.path) ?? false;
    return isInside && constantTimeEqual(presented, this.session)
      ? undefined
      : { code: 401, message: `You need the link with the token: ${HINT}` };
  }

  /** Rejects cross-site requests and unknown Host headers. */
  checkOrigin({ headers, method }: IncomingMessage): Rejection | undefined {
    const host = headers.host ?? "";
    const isExternal = host === this.external?.host;
    if (!isExternal && !HOSTS.has(host.replace(/:\d+$/, ""))) {
      const names = ["127.0.0.1", "localhost", ...(this.external ? [this.external.host] : [])].join(
        ", ",
      );
      return { code: 403, message: `The dashboard is only served at these hostnames: ${names}\n` };
    }
    const isRead = (method === "GET" || method === "HEAD") && headers.upgrade === undefined;
    // A proxy that terminates TLS forwards requests over plain HTTP.
    const expectedOrigin = isExternal ? this.external.origin : `http://${host}`;
    if (headers.origin === undefined ? isRead : headers.origin === expectedOrigin) return undefined;
    return { code: 403, message: "Cross-origin requests are not allowed\n" };
  }
}

/** Splits a request target into path and query. Unlike URL, it never throws on untrusted input. */
export function splitTarget({ url = "/" }: IncomingMessage): {
  path: string;
  query: URLSearchParams;
} {
  const mark = url.indexOf("?");
  return mark < 0
    ? { path: url, query: new URLSearchParams() }
    : { path: url.slice(0, mark), query: new URLSearchParams(url.slice(mark)) };
}

/** Compares in constant time. */
function constantTimeEqual(a: string, b: string): boolean {
  const hash = (text: string) => createHmac("sha256", "compare").update(text).digest();
  return timingSafeEqual(hash(a), hash(b));
}
