import { createReadStream, statSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { computeDigest, type TestImage } from "./images.ts";

/** A registry for tests that uses plain HTTP. Its faults can be changed while it runs. */
export interface TestRegistry {
  /** "127.0.0.1:PORT" */
  host: string;
  push(name: string, image: TestImage): void;
  pushText(name: string, manifest: string): void;
  /**
   * Adds a blob that stays in its file, because images of a real size would need too much memory.
   */
  pushFile(digest: string, path: string): void;
  /** All requests as "GET /path", followed by the Authorization header if there was one. */
  requests: string[];
  /** The login that manifests and blobs need. `user` is "user:password". */
  login: { kind: "none" | "basic" | "token"; user: string };
  /** Called for each request. Returns true if it has sent the response itself. */
  misbehave: (request: IncomingMessage, response: ServerResponse) => boolean;
  close(): void;
}

const TOKEN = "the-token";

/** Returns the headers of a manifest response. Docker rejects a manifest without them. */
function manifestHeaders(manifest: string): Record<string, string> {
  const type =
    /"mediaType": ?"([^"]+)"/.exec(manifest)?.[1] ?? "application/vnd.oci.image.manifest.v1+json";
  return { "content-type": type, "docker-content-digest": computeDigest(manifest) };
}

/**
 * Starts an image registry for tests in this process.
 * @param port 0 means any free port
 */
export async function startRegistry(port = 0): Promise<TestRegistry> {
  const manifests = new Map<string, string>();
  const blobs = new Map<string, Buffer | { path: string }>();

  const server = createServer((request, response) => {
    const { authorization = "" } = request.headers;
    registry.requests.push(
      `${request.method} ${request.url}${authorization ? ` ${authorization}` : ""}`,
    );
    if (registry.misbehave(request, response)) return;

    const url = new URL(request.url!, `http://${registry.host}`);
    const basic = `Basic ${Buffer.from(registry.login.user).toString("base64")}`;
    if (url.pathname === "/token") {
      const known = authorization === basic;
      return void response.writeHead(known ? 200 : 401).end(JSON.stringify({ token: TOKEN }));
    }

    const requested = { none: "", basic, token: `Bearer ${TOKEN}` }[registry.login.kind];
    if (requested && authorization !== requested) {
      const challenge =
        registry.login.kind === "basic"
          ? 'Basic realm="x"'
          : `Bearer realm="http://${registry.host}/token",service="test"`;
      const body = { errors: [{ code: "UNAUTHORIZED", message: "authentication required" }] };
      return void response
        .writeHead(401, { "www-authenticate": challenge })
        .end(JSON.stringify(body));
    }

    // Docker probes this first
    if (url.pathname === "/v2/") return void response.writeHead(200).end("{}");
    const [, name, kind, reference] =
      /^\/v2\/(.+)\/(manifests|blobs)\/([^/]+)$/.exec(url.pathname) ?? [];
    const found =
      kind === "manifests" ? manifests.get(`${name}:${reference}`) : blobs.get(reference ?? "");
    if (found === undefined) return void response.writeHead(404).end("{}");

    const from = Number(/^bytes=(\d+)-$/.exec(request.headers.range ?? "")?.[1] ?? 0);
    const bytes =
      typeof found === "string"
        ? Buffer.byteLength(found)
        : "path" in found
          ? statSync(found.path).size
          : found.length;
    response.writeHead(from > 0 ? 206 : 200, {
      "content-length": bytes - from,
      ...(typeof found === "string" ? manifestHeaders(found) : {}),
    });

    if (request.method === "HEAD") return void response.end();
    if (typeof found === "string") return void response.end(found);
    if (Buffer.isBuffer(found)) return void response.end(found.subarray(from));
    createReadStream(found.path, { start: from })
      .on("error", () => response.destroy())
      .pipe(response);
  });

  await new Promise<void>((resolve, reject) =>
    server.once("error", reject).listen(port, "127.0.0.1", resolve),
  );
  const registry: TestRegistry = {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    push(name, image) {
      for (const [digest, data] of image.blobs) blobs.set(digest, data);
      registry.pushText(name, image.manifest);
    },
    pushText(name, manifest) {
      manifests.set(name, manifest);
      manifests.set(`${name.replace(/:[^:]*$/, "")}:${computeDigest(manifest)}`, manifest);
    },
    pushFile: (digest, path) => void blobs.set(digest, { path }),
    requests: [],
    login: { kind: "none", user: "" },
    misbehave: () => false,
    close: () => void server.close(),
  };
  return registry;
}
