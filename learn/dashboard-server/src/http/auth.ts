import { createHmac, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";

/** Names under which the page may be asked for. A page on another name, whose DNS server says 127.0.0.1, gets nothing. */
const HOSTS = new Set(["127.0.0.1", "localhost"]);
const COOKIE = "flotilla";
const TICKETS_MAX = 10;
const HINT = "print the link that opens this page with: flotilla open --print\n";

export interface Refusal {
  code: 401 | 403;
  message: string;
}

/**
 * Decides who may use the page. Whoever may use it has a shell on this host, so only the link with the token opens it. The cookie
 * and the secret path are derived from the token. docs/design/chaos-and-dashboard.md explains why there is a secret path.
 */
export class Access {
  /** The path below which everything is, such as "/x8Jk…/". */
  readonly path: string;
  private readonly token: string;
  private readonly session: string;
  /** Tokens that work only once. */
  private tickets: string[] = [];
  private readonly outer: URL | undefined;

  /** @param outerOrigin where browsers find the page through a proxy, such as "https://cluster.example.com" */
  constructor(token: string, outerOrigin?: string) {
    const derive = (what: string) => createHmac("sha256", token).update(what).digest("base64url");
    this.token = token;
    this.outer = outerOrigin === undefined ? undefined : new URL(outerOrigin);
    this.path = `/${derive("path").slice(0, 22)}/`;
    this.session = derive("cookie");
  }

  /** Lets this token in once. */
  admitOnce(ticket: string): void {
    this.tickets = [...this.tickets.slice(1 - TICKETS_MAX), ticket];
  }

  /** Returns the headers that let a browser in, if this is the request of the link with the token. */
  enter(request: IncomingMessage): Record<string, string> | undefined {
    const { path, query } = splitTarget(request);
    const given = query.get("token") ?? "";
    const ticket = this.tickets.find((one) => isSame(given, one));
    if (path !== "/" || !(ticket || isSame(given, this.token))) return undefined;
    this.tickets = this.tickets.filter((one) => one !== ticket);
    return {
      location: this.path,
      // If the link was on another web site, browsers wouldn't send the new cookie after an ordinary redirect.
      refresh: `0; url=${this.path}`,
      "set-cookie": `${COOKIE}=${this.session}; Path=${this.path}; HttpOnly; SameSite=Strict`,
    };
  }

  /** Returns why a request gets nothing, or undefined if it may go on. */
  refusal(request: IncomingMessage): Refusal | undefined {
    const foreign = this.foreign(request);
    if (foreign) return foreign;
    const given = new RegExp(`(?:^|; )${COOKIE}=([^;]*)`).exec(request.headers.cookie ?? "")?.[1] ?? "";
    const isInside = request.url?.startsWith(this.path) ?? false;
    return isInside && isSame(given, this.session) ? undefined : { code: 401, message: `You need the link with the token: ${HINT}` };
  }

  /** Refuses what other web sites ask for in the name of the user. */
  foreign({ headers, method }: IncomingMessage): Refusal | undefined {
    const host = headers.host ?? "";
    const isOuter = host === this.outer?.host;
    if (!isOuter && !HOSTS.has(host.replace(/:\d+$/, ""))) {
      const names = ["127.0.0.1", "localhost", ...(this.outer ? [this.outer.host] : [])].join(", ");
      return { code: 403, message: `This page only answers at these names: ${names}\n` };
    }
    const isRead = (method === "GET" || method === "HEAD") && headers.upgrade === undefined;
    // A proxy that ends TLS passes requests on by plain HTTP.
    const own = isOuter ? this.outer.origin : `http://${host}`;
    if (headers.origin === undefined ? isRead : headers.origin === own) return undefined;
    return { code: 403, message: "Other web sites may not use this page\n" };
  }
}

/** Splits the address that a request asks for. Unlike URL, it never throws, whatever a stranger sends. */
export function splitTarget({ url = "/" }: IncomingMessage): { path: string; query: URLSearchParams } {
  const mark = url.indexOf("?");
  return mark < 0 ? { path: url, query: new URLSearchParams() } : { path: url.slice(0, mark), query: new URLSearchParams(url.slice(mark)) };
}

/** Compares in a time that doesn't tell how much of the text is right. */
function isSame(a: string, b: string): boolean {
  const hash = (text: string) => createHmac("sha256", "compare").update(text).digest();
  return timingSafeEqual(hash(a), hash(b));
}
