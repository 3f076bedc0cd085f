import { createHash, timingSafeEqual } from "node:crypto";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { deleteOldest } from "@flotilla/base";
import type { Dial } from "./dial.ts";
import type { Credentials } from "./docker-config.ts";
import { ImageError } from "./errors.ts";
import type { InMemoryImage } from "./in-memory-image.ts";
import { getMediaType } from "./manifest.ts";
import type { PullConfig } from "./pull.ts";
import { fullName, type ImageReference } from "./reference.ts";
import { dockerCredentials, getEndpoints, readRegistries } from "./registries.ts";
import { Repository } from "./registry.ts";

export interface MirrorOptions {
  dial: Dial;
  /**
   * What clients must send in MIRROR_TOKEN_HEADER. The mirror pulls with its owner's credentials,
   * and from its owner's network.
   */
  token: string;
  config: Pick<PullConfig, "registriesFile" | "dockerConfigFile">;
  /**
   * Images that exist in no registry, by their registry and repository, such as
   * "flotilla.dev/pause". They have every tag.
   */
  builtin: ReadonlyMap<string, InMemoryImage>;
}

/**
 * Authorization can't carry the token, because it has the client's credentials for the upstream
 * registry.
 */
export const MIRROR_TOKEN_HEADER = "flotilla-mirror-token";

/**
 * The cache size for repositories and manifests. containerd requests each manifest two or three
 * times.
 */
const MAX_CACHE_SIZE = 100;

/**
 * Creates a pull-through registry mirror. A container runtime whose network can't reach registries
 * can use it, and gets the same mirrors, certificates, proxies and credentials as `pullImage`. It
 * serves the pull subset of the OCI distribution specification. The `ns` parameter names the
 * upstream registry, as in containerd.
 */
export function serveMirror(options: MirrorOptions): Server {
  const repositories = new Map<string, Repository>();
  const manifests = new Map<string, string>();

  /**
   * Tries the registry's mirrors and then the registry itself. Later requests start with the
   * endpoint that succeeded. If that fails, all are retried, since it may be down or its
   * credentials may have expired.
   */
  async function withRepository<T>(
    reference: ImageReference,
    clientCredentials: Credentials | undefined,
    use: (repository: Repository) => Promise<T>,
  ): Promise<T> {
    // With other settings, another mirror may come first.
    const registries = readRegistries(options.config.registriesFile);

    const key = `${reference.registry}/${reference.repository} ${JSON.stringify([clientCredentials, registries])}`;
    const known = repositories.get(key);
    if (known) {
      try {
        return await use(known);
      } catch {
        repositories.delete(key); // all endpoints are tried again below, which reports their errors
      }
    }

    const credentials =
      clientCredentials ??
      (await dockerCredentials(options.config.dockerConfigFile, fullName(reference)));
    const endpoints = getEndpoints(reference.registry, registries, credentials);

    let failure: unknown;
    for (const endpoint of endpoints) {
      const repository = new Repository(options.dial, endpoint, reference);
      try {
        const result = await use(repository);
        cache(repositories, key, repository);
        return result;
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }

  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (!hasToken(request, options.token)) {
      return void response.writeHead(403, "the mirror's token is missing or wrong").end();
    }

    const url = new URL(request.url ?? "/", "http://mirror");
    const [, repository = "", kind, name = ""] =
      /^\/v2\/(.+)\/(manifests|blobs)\/([^/]+)$/.exec(url.pathname) ?? [];
    if (!kind) return void response.writeHead(url.pathname === "/v2/" ? 200 : 404).end();
    const reference: ImageReference = {
      registry: url.searchParams.get("ns") ?? "docker.io",
      repository,
    };
    const clientCredentials = basicCredentials(request.headers.authorization);
    const builtin = options.builtin.get(`${reference.registry}/${repository}`);
    if (builtin) {
      const digest = name.startsWith("sha256:") ? name : builtin.digest;
      const blob = builtin.blobs.get(digest);
      if (!blob) throw new ImageError("not-found", "not found");
      return send(request, response, blob.mediaType, digest, blob.bytes);
    }
    if (kind === "manifests") {
      const text =
        manifests.get(name) ??
        (await withRepository(reference, clientCredentials, (from) => from.manifest(name))).text;
      const digest = `sha256:${createHash("sha256").update(text).digest("hex")}`;
      cache(manifests, digest, text);
      return send(request, response, getMediaType(text), digest, Buffer.from(text));
    }
    const offset = Number(/^bytes=(\d+)-/.exec(request.headers.range ?? "")?.[1] ?? 0);
    const reply = await withRepository(reference, clientCredentials, (from) =>
      from.blob(name, offset),
    );
    const headers = ["content-length", "content-range", "content-type"]
      .filter((key) => reply.headers[key] !== undefined)
      .map((key) => [key, reply.headers[key]] as const);
    response.writeHead(reply.status, Object.fromEntries(headers));
    response.on("close", () => reply.body.destroy());
    reply.body.on("error", () => response.destroy());
    if (request.method === "HEAD") {
      response.end();
    } else {
      reply.body.pipe(response);
    }
  }

  return createServer((request, response) => {
    serve(request, response).catch((error: Error) => {
      if (response.headersSent) return response.destroy();
      const [status, headers] = toHttpStatus(error, request.headers.authorization !== undefined);
      // containerd reports the status line to the user, but not the body.
      response.writeHead(status, error.message.replace(/[^\x20-\x7e]/g, " "), headers).end();
    });
  });
}

function hasToken({ headers }: IncomingMessage, token: string): boolean {
  const presented = headers[MIRROR_TOKEN_HEADER];
  const hash = (text: string) => createHash("sha256").update(text).digest();
  return typeof presented === "string" && timingSafeEqual(hash(presented), hash(token));
}

function send(
  request: IncomingMessage,
  response: ServerResponse,
  mediaType: string,
  digest: string,
  bytes: Buffer,
): void {
  response.writeHead(200, {
    "content-type": mediaType,
    "content-length": bytes.length,
    "docker-content-digest": digest,
  });
  response.end(request.method === "HEAD" ? undefined : bytes);
}

/**
 * Challenges for credentials only if the upstream registry denies access without them, because most
 * images need none.
 */
function toHttpStatus(error: Error, withCredentials: boolean): [number, Record<string, string>] {
  const kind = error instanceof ImageError ? error.kind : "unavailable";
  if (kind === "not-found") return [404, {}];
  if (kind === "denied") {
    return withCredentials ? [403, {}] : [401, { "www-authenticate": 'Basic realm="registry"' }];
  }
  return [502, {}];
}

function basicCredentials(header = ""): Credentials | undefined {
  const encoded = /^Basic (.+)$/i.exec(header)?.[1];
  if (!encoded) return undefined;
  const [username = "", ...password] = Buffer.from(encoded, "base64").toString("utf8").split(":");
  return { username, password: password.join(":"), identityToken: "", registryToken: "" };
}

/** Adds an entry, and removes the oldest one if there are too many. */
function cache<T>(map: Map<string, T>, key: string, value: T): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > MAX_CACHE_SIZE) deleteOldest(map);
}
