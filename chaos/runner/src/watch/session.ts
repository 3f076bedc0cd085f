// Keeps a client logged in, as a browser or a mobile application does.
import { isObject } from "@flotilla/api";
import type { HttpTarget } from "@flotilla/chaos-experiment";
import { parseCookie } from "undici";
import type { HttpCall, HttpResult, Send } from "./http.ts";
import { CheckError, LOGGED_OUT } from "./output.ts";

/** Browsers keep about this many cookies for one host. */
const MAX_COOKIES = 50;
/** The headers of a request that its login needs too, to reach the same application. */
const ROUTING_HEADERS = ["host", "x-forwarded-proto"];

type Login = NonNullable<HttpTarget["login"]>;

/** Returns whether a status code is one with which servers turn away anonymous clients. */
const asksForLogin = (status: number): boolean => [301, 302, 303, 307, 401, 403].includes(status);

function readToken(text: string, field: string): string | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  for (const key of field.split(".")) value = isObject(value) ? value[key] : undefined;
  return typeof value === "string" ? value : undefined;
}

/** What one login has yielded. All requests go to one host, so cookies only have a name and a value. */
class Credentials {
  token: string | undefined;
  private readonly cookies = new Map<string, string>();

  get isEmpty(): boolean {
    return this.cookies.size === 0 && !this.token;
  }

  keepCookies({ cookies }: HttpResult): void {
    for (const cookie of cookies.map(parseCookie).filter((each) => each !== null)) {
      const { name, value, maxAge = 1 } = cookie;
      this.cookies.delete(name);
      if (value && maxAge > 0 && this.cookies.size < MAX_COOKIES) this.cookies.set(name, value);
    }
  }

  addTo(headers: Record<string, string>): Record<string, string> {
    const pairs = [...this.cookies].map((pair) => pair.join("="));
    const cookie = [headers["cookie"], ...pairs].filter(Boolean).join("; ");
    return {
      ...headers,
      ...(cookie && { cookie }),
      ...(this.token && { authorization: `Bearer ${this.token}` }),
    };
  }
}

/** One user's session, which concurrent requests share. */
export class Session {
  private readonly login: Login;
  private readonly call: HttpCall;
  private readonly sendLogin: Send;
  private current: Promise<Credentials> | undefined;

  /** @param call the request that needs the session */
  constructor(login: Login, call: HttpCall, send: Send) {
    this.login = login;
    this.call = call;
    this.sendLogin = send;
  }

  /**
   * Makes a request with the session's headers. If the server turns it away, it logs in again for
   * the next ones.
   * @param expected the status code of a success, which may be a redirect
   * @throws CheckError if the login fails, or the session was lost
   */
  async send(
    request: (headers: Record<string, string>) => Promise<HttpResult>,
    expected: number | undefined,
    signal: AbortSignal,
  ): Promise<HttpResult> {
    const used = this.logIn(signal);
    const credentials = await used;
    const result = await request(credentials.addTo(this.call.headers));
    if (result.status === expected || !asksForLogin(result.status)) {
      credentials.keepCookies(result);
      return result;
    }

    if (this.current === used) this.current = undefined;
    await this.logIn(signal);
    throw new CheckError(`${LOGGED_OUT} with HTTP ${result.status}`, result.text);
  }

  private logIn(signal: AbortSignal): Promise<Credentials> {
    this.current ??= this.requestCredentials(signal).catch((error) => {
      this.current = undefined;
      throw error;
    });
    return this.current;
  }

  private async requestCredentials(signal: AbortSignal): Promise<Credentials> {
    const { method, path, headers, body, token } = this.login;
    const { destination } = this.call;
    const routing = Object.entries(this.call.headers).filter(([name]) =>
      ROUTING_HEADERS.includes(name.toLowerCase()),
    );
    const call = {
      ...this.call,
      destination: { ...destination, url: new URL(path, destination.url) },
      method,
      headers: { ...Object.fromEntries(routing), ...headers },
      body,
    };
    const result = await this.sendLogin(call, signal);
    if (result.status >= 400) {
      throw new CheckError(`HTTP ${result.status} in the login`, result.text);
    }

    const credentials = new Credentials();
    credentials.keepCookies(result);
    credentials.token = token && readToken(result.text, token);
    if (token ? credentials.token : !credentials.isEmpty) return credentials;
    const missing = token ? `the field ${token}` : "a cookie";
    throw new Error(`HTTP ${result.status} in the login, without ${missing}`);
  }
}
