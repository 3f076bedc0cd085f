import { createHash } from "node:crypto";
import { parseChallenges } from "./challenge.ts";
import type { Dial } from "./dial.ts";
import { ImageError, TransientError } from "./errors.ts";
import { type HttpResponse, readText, send } from "./http.ts";
import { guardLocalAddresses, isLocal } from "./local-addresses.ts";
import { ACCEPTED } from "./manifest.ts";
import { fullName, type ImageReference } from "./reference.ts";
import { type Endpoint, repositoryAt } from "./registries.ts";

const MAX_REDIRECTS = 10;

/**
 * A repository of a registry (OCI distribution specification). It keeps the token that the registry
 * has issued.
 */
export class Repository {
  private readonly dial: Dial;
  private readonly endpoint: Endpoint;
  private readonly reference: ImageReference;
  /** The repository's name at this endpoint. */
  private readonly name: string;
  private authorization: string | undefined;

  constructor(dial: Dial, endpoint: Endpoint, reference: ImageReference) {
    this.dial = guardLocalAddresses(dial, new URL(endpoint.url));
    this.endpoint = endpoint;
    this.reference = reference;
    this.name = repositoryAt(endpoint, reference.repository);
  }

  /**
   * Fetches a manifest or an index by its tag or digest.
   * @throws ImageError
   */
  async manifest(tagOrDigest: string): Promise<{ text: string; digest: string }> {
    const reply = await this.request(`manifests/${tagOrDigest}`, { accept: ACCEPTED });
    if (reply.status !== 200) throw await this.errorFor(reply);
    const text = await readText(reply);
    const digest = `sha256:${createHash("sha256").update(text).digest("hex")}`;
    if (tagOrDigest.startsWith("sha256:") && digest !== tagOrDigest) {
      throw new ImageError("invalid", `the registry sent ${digest} instead of ${tagOrDigest}`);
    }
    return { text, digest };
  }

  /**
   * Returns the digest of a manifest or an index, or undefined if the registry doesn't tell it. It
   * uses a HEAD request, which Docker Hub doesn't count as a pull.
   * @throws ImageError if the registry is unreachable
   */
  async findDigest(tagOrDigest: string): Promise<string | undefined> {
    const reply = await this.request(`manifests/${tagOrDigest}`, { accept: ACCEPTED }, "HEAD");
    reply.body.destroy();
    const digest = reply.headers["docker-content-digest"];
    return reply.status === 200 && typeof digest === "string" ? digest : undefined;
  }

  /**
   * Fetches a blob starting at `offset`. A registry without range support responds with 200 and the
   * whole blob.
   * @throws ImageError
   */
  async blob(digest: string, offset: number): Promise<HttpResponse> {
    const reply = await this.request(
      `blobs/${digest}`,
      offset > 0 ? { range: `bytes=${offset}-` } : {},
    );
    if (reply.status !== 200 && reply.status !== 206 && reply.status !== 416) {
      throw await this.errorFor(reply);
    }
    return reply;
  }

  private async request(
    path: string,
    headers: Record<string, string>,
    method: "GET" | "HEAD" = "GET",
  ): Promise<HttpResponse> {
    const base = this.endpoint.url;
    // The address of a mirror may contain the API's own path already:
    // https://mirror.example/v2/docker-hub
    const api = /\/v2(\/|$)/.test(base) ? base : `${base}/v2`;
    const url = new URL(`${api}/${this.name}/${path}`);
    if (this.endpoint.mirror) url.searchParams.set("ns", this.reference.registry);
    const reply = await this.follow(url, headers, method);
    // Another host to which the registry has redirected us doesn't get the credentials
    // (CVE-2020-15157).
    if (reply.status !== 401 || reply.url.origin !== url.origin) return reply;
    const challenge = String(reply.headers["www-authenticate"] ?? "");
    const authorization = await this.authorize(challenge);
    if (!authorization || authorization === this.authorization) return reply;
    reply.body.destroy();
    this.authorization = authorization;
    return this.follow(url, headers, method);
  }

  /**
   * Sends a request and follows redirects, which are common for blobs. Another host doesn't get the
   * credentials.
   */
  private async follow(
    first: URL,
    headers: Record<string, string>,
    method: "GET" | "HEAD",
  ): Promise<HttpResponse> {
    let url = first;
    for (let hops = 0; hops <= MAX_REDIRECTS; hops++) {
      const authHeader: Record<string, string> =
        url.origin === first.origin && this.authorization
          ? { authorization: this.authorization }
          : {};
      const reply = await send(this.dial, url, {
        method,
        headers: { ...headers, ...authHeader },
        tls: this.endpoint.tls,
      });
      if (![301, 302, 303, 307, 308].includes(reply.status) || !reply.headers.location) {
        return reply;
      }
      reply.body.destroy();
      url = new URL(reply.headers.location, url);
      if (url.protocol !== "https:" && url.protocol !== "http:") {
        throw new ImageError("invalid", `the registry redirects to ${url.protocol}`);
      }
      this.rejectLocal(url);
    }
    throw new ImageError(
      "unavailable",
      `${first.origin}${first.pathname}: stopped after ${MAX_REDIRECTS} redirects`,
    );
  }

  private rejectLocal(url: URL): void {
    if (!isLocal(url) || isLocal(new URL(this.endpoint.url))) return;
    throw new ImageError(
      "invalid",
      `the registry ${this.endpoint.url} redirects to ${url.origin}, which is a local address`,
    );
  }

  /**
   * Returns the Authorization header for a challenge, or undefined if there are no credentials for
   * it.
   */
  private async authorize(header: string): Promise<string | undefined> {
    const { credentials } = this.endpoint;
    const challenges = parseChallenges(header);
    const bearer = challenges.find(({ scheme }) => scheme === "bearer");
    if (bearer) {
      if (credentials?.registryToken) return `Bearer ${credentials.registryToken}`;
      return `Bearer ${await this.token(bearer.parameters)}`;
    }
    if (!challenges.some(({ scheme }) => scheme === "basic") || !credentials?.username) {
      return undefined;
    }
    return basic(credentials.username, credentials.password);
  }

  /**
   * Gets a token from the registry's token server (token authentication of CNCF distribution, or
   * OAuth2 with an identity token).
   * @throws ImageError
   */
  private async token({
    realm = "",
    service = "",
    scope,
  }: Record<string, string>): Promise<string> {
    if (!URL.canParse(realm)) {
      throw new ImageError("denied", `failed to authorize: the registry names no token server`);
    }
    const url = new URL(realm);
    this.rejectLocal(url);

    const { credentials, tls } = this.endpoint;
    const requested = scope ?? `repository:${this.name}:pull`;

    // A password is only sent over HTTPS, unless the registry itself uses plain HTTP. Otherwise an
    // attacker who tampers with the challenge could steal it.
    const safe = url.protocol === "https:" || this.endpoint.url.startsWith("http:");
    if (credentials?.username && !safe) {
      throw new ImageError(
        "denied",
        `failed to authorize: ${url.origin} wants a password without encryption`,
      );
    }

    let reply: HttpResponse;
    if (credentials?.identityToken) {
      const form = {
        grant_type: "refresh_token",
        service,
        client_id: "flotilla",
        scope: requested,
        refresh_token: credentials.identityToken,
      };
      const headers = { "content-type": "application/x-www-form-urlencoded" };
      reply = await send(this.dial, url, {
        method: "POST",
        headers,
        body: new URLSearchParams(form).toString(),
        tls,
      });
    } else {
      if (service) url.searchParams.set("service", service);
      for (const one of requested.split(" ")) url.searchParams.append("scope", one);
      const headers: Record<string, string> = credentials?.username
        ? { authorization: basic(credentials.username, credentials.password) }
        : {};
      reply = await send(this.dial, url, { headers, tls });
    }

    const text = await readText(reply);
    if (reply.status !== 200) {
      const why = `failed to authorize: failed to fetch oauth token: unexpected status from ${url.origin}${url.pathname}: ${reply.status} ${reply.statusText}`;
      throw reply.status === 429 || reply.status >= 500
        ? new TransientError(why)
        : new ImageError("denied", why);
    }

    const { token, access_token } = parseJson(text) as { token?: string; access_token?: string };
    const granted = token || access_token;
    if (!granted) {
      throw new ImageError("denied", "failed to authorize: the token server sent no token");
    }
    return granted;
  }

  /** Converts an unexpected response to an error with containerd's message. */
  private async errorFor(reply: HttpResponse): Promise<Error> {
    // The status is reported even without a body.
    const text = await readText(reply).catch(() => "");
    const [first] =
      (parseJson(text) as { errors?: { code?: string; message?: string }[] }).errors ?? [];
    const serverMessage = first
      ? `${(first.code ?? "").toLowerCase()}: ${first.message ?? ""}`
      : "";

    if (reply.status === 404) {
      return new ImageError("not-found", `${fullName(this.reference)}: not found`);
    }
    if (reply.status === 401 || reply.status === 403) {
      const server = serverMessage ? `: server message: ${serverMessage}` : "";
      return new ImageError(
        "denied",
        `pull access denied, repository does not exist or may require authorization${server}`,
      );
    }

    const status = `unexpected status from GET request to ${reply.url.origin}${reply.url.pathname}: ${reply.status} ${reply.statusText}`;
    const message = serverMessage ? `${status} - Server message: ${serverMessage}` : status;
    if (reply.status !== 429 && reply.status < 500) return new ImageError("unavailable", message);

    const waitSeconds = Number(reply.headers["retry-after"]);
    return new TransientError(
      message,
      Number.isFinite(waitSeconds) ? waitSeconds * 1000 : undefined,
    );
  }
}

const basic = (user: string, password: string): string =>
  `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}`;

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {}; // proxies also respond with HTML or plain text
  }
}
