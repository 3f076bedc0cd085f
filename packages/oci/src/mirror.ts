import { createHash } from "node:crypto";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { deleteOldest } from "@flotilla/base";
import type { Dial } from "./dial.ts";
import type { Credentials } from "./docker-config.ts";
import { ImageError } from "./errors.ts";
import type { MadeImage } from "./made-image.ts";
import { mediaTypeOf } from "./manifest.ts";
import type { PullConfig } from "./pull.ts";
import { fullName, type ImageReference } from "./reference.ts";
import { dockerCredentials, endpointsOf, readRegistries } from "./registries.ts";
import { Repository } from "./registry.ts";

export interface MirrorOptions {
  dial: Dial;
  config: Pick<PullConfig, "registriesFile" | "dockerConfigFile">;
  /** Images that exist in no registry, by their registry and repository, such as "flotilla.dev/pause". They have every tag. */
  made: ReadonlyMap<string, MadeImage>;
}

/** How many repositories and manifests are remembered. Containerd asks for each manifest two or three times. */
const REMEMBERED_MAX = 100;

/**
 * A registry that has every image of every other registry. A container runtime whose own network doesn't reach registries can use it
 * as its mirror, and then has the same mirrors, certificates, proxies and credentials as `pullImage`. It serves the part of the OCI
 * distribution specification that is needed to pull. The parameter `ns` names the registry that is meant, as in containerd.
 */
export function serveMirror(options: MirrorOptions): Server {
  const repositories = new Map<string, Repository>();
  const manifests = new Map<string, string>();

  /**
   * Asks the registry's mirrors and then the registry itself. Later requests begin with the one that has answered. If that fails, all are
   * asked again, since it may be down, or its credentials may have expired.
   */
  async function ask<T>(reference: ImageReference, own: Credentials | undefined, use: (repository: Repository) => Promise<T>): Promise<T> {
    // With other settings, another mirror may come first.
    const registries = readRegistries(options.config.registriesFile);
    const key = `${reference.registry}/${reference.repository} ${JSON.stringify([own, registries])}`;
    const known = repositories.get(key);
    if (known) {
      try {
        return await use(known);
      } catch {
        repositories.delete(key); // all endpoints are tried again below, which reports their errors
      }
    }
    const credentials = own ?? (await dockerCredentials(options.config.dockerConfigFile, fullName(reference)));
    const endpoints = endpointsOf(reference.registry, registries, credentials);
    let failure: unknown;
    for (const endpoint of endpoints) {
      const repository = new Repository(options.dial, endpoint, reference);
      try {
        const answer = await use(repository);
        remember(repositories, key, repository);
        return answer;
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }

  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(request.url ?? "/", "http://mirror");
    const [, repository = "", kind, name = ""] = /^\/v2\/(.+)\/(manifests|blobs)\/([^/]+)$/.exec(url.pathname) ?? [];
    if (!kind) return void response.writeHead(url.pathname === "/v2/" ? 200 : 404).end();
    const reference: ImageReference = { registry: url.searchParams.get("ns") ?? "docker.io", repository };
    const own = basicCredentials(request.headers.authorization);
    const made = options.made.get(`${reference.registry}/${repository}`);
    if (made) {
      const digest = name.startsWith("sha256:") ? name : made.digest;
      const blob = made.blobs.get(digest);
      if (!blob) throw new ImageError("not-found", "not found");
      return send(request, response, blob.mediaType, digest, blob.bytes);
    }
    if (kind === "manifests") {
      const text = manifests.get(name) ?? (await ask(reference, own, (from) => from.manifest(name))).text;
      const digest = `sha256:${createHash("sha256").update(text).digest("hex")}`;
      remember(manifests, digest, text);
      return send(request, response, mediaTypeOf(text), digest, Buffer.from(text));
    }
    const offset = Number(/^bytes=(\d+)-/.exec(request.headers.range ?? "")?.[1] ?? 0);
    const reply = await ask(reference, own, (from) => from.blob(name, offset));
    const headers = ["content-length", "content-range", "content-type"].flatMap((key) =>
      reply.headers[key] === undefined ? [] : [[key, reply.headers[key]] as const],
    );
    response.writeHead(reply.status, Object.fromEntries(headers));
    response.on("close", () => reply.body.destroy());
    reply.body.on("error", () => response.destroy());
    if (request.method === "HEAD") response.end();
    else reply.body.pipe(response);
  }

  return createServer((request, response) => {
    serve(request, response).catch((error: Error) => {
      if (response.headersSent) return response.destroy();
      const [status, headers] = statusOf(error, request.headers.authorization !== undefined);
      // Containerd shows its user the status line, but not the body.
      response.writeHead(status, error.message.replace(/[^\x20-\x7e]/g, " "), headers).end();
    });
  });
}

function send(request: IncomingMessage, response: ServerResponse, mediaType: string, digest: string, bytes: Buffer): void {
  response.writeHead(200, { "content-type": mediaType, "content-length": bytes.length, "docker-content-digest": digest });
  response.end(request.method === "HEAD" ? undefined : bytes);
}

/** Credentials are asked for only if a registry refuses to answer without them, because most images need none. */
function statusOf(error: Error, withCredentials: boolean): [number, Record<string, string>] {
  const kind = error instanceof ImageError ? error.kind : "unavailable";
  if (kind === "not-found") return [404, {}];
  if (kind === "denied") return withCredentials ? [403, {}] : [401, { "www-authenticate": 'Basic realm="registry"' }];
  return [502, {}];
}

function basicCredentials(header = ""): Credentials | undefined {
  const encoded = /^Basic (.+)$/i.exec(header)?.[1];
  if (!encoded) return undefined;
  const [username = "", ...password] = Buffer.from(encoded, "base64").toString("utf8").split(":");
  return { username, password: password.join(":"), identityToken: "", registryToken: "" };
}

/** Adds an entry, and removes the oldest one if there are too many. */
function remember<T>(map: Map<string, T>, key: string, value: T): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > REMEMBERED_MAX) deleteOldest(map);
}
