import { createHash } from "node:crypto";
import {
  aggregatedDiscovery,
  type Definitions,
  encodeSwagger,
  isObject,
  legacyGroup,
  legacyGroupList,
  legacyResourceList,
  legacyVersions,
  OPENAPI_PROTOBUF,
  openApiV3,
  openApiV3Index,
} from "@flotilla/api";
import { getOrInsert, hasLength } from "@flotilla/base";
import { HealthMetrics, type ZPages } from "@flotilla/process";
import type { Registry } from "prom-client";
import type { Aggregator } from "../aggregation/aggregator.ts";
import {
  mergeAggregated,
  mergeGroup,
  mergeGroupList,
  mergeOpenApiIndex,
} from "../aggregation/merge.ts";
import type { Call } from "../request/call.ts";
import { methodNotAllowed, noSuchPath } from "../request/errors.ts";
import type { Reply } from "../request/reply.ts";
import { type HealthCheck, healthReply, runProbes } from "./health.ts";
import { buildSwagger, type SwaggerDeps } from "./swagger.ts";
import { versionDocument } from "./version.ts";

type Document = Extract<Reply, { type: "document" }>;

export interface DocumentSources {
  definitions: Definitions;
  metrics: Registry;
  checks: readonly HealthCheck[];
  zPages: ZPages;
  /** Address of this server as host:port, which the legacy document at /api contains. */
  serverAddress: string;
  /** Public keys and issuer, for service account issuer discovery. */
  issuer: { configuration: object; keys: object };
  aggregator: Pick<Aggregator, "revision" | "remotes" | "priorities" | "documents">;
}

const JSON_TYPE = "application/json";

/**
 * Serves non-resource paths: discovery, OpenAPI, health, version and metrics. Discovery and OpenAPI
 * documents are built lazily, and cached until a kind is added or removed.
 */
export class Documents {
  private readonly deps: SwaggerDeps;
  private readonly sources: DocumentSources;
  private cached = new Map<string, Promise<Document>>();
  private cachedRevision = "";
  private readonly health = new HealthMetrics();

  constructor(deps: SwaggerDeps, sources: DocumentSources) {
    this.deps = deps;
    this.sources = sources;
  }

  async serve(call: Call): Promise<Reply> {
    if (call.info.verb !== "get" && call.info.verb !== "head") throw methodNotAllowed();

    // Without the lookbehind, many slashes in the middle would take quadratic time.
    const path = call.info.path.replace(/(?<!\/)\/+$/, "") || "/";
    const { checks } = this.sources;
    if (/^\/(healthz|livez|readyz)(\/|$)/.test(path)) {
      await runProbes(path, checks, call.query);
      return healthReply(path, checks, call.query, this.health);
    }

    if (path === "/metrics") {
      const { metrics } = this.sources;
      // As in Go's handler, this parameter filters metrics by name.
      const names = call.query.getAll("name[]").filter((name) => metrics.getSingleMetric(name));
      const selected = await Promise.all(
        names.map((name) => metrics.getSingleMetricAsString(name)),
      );
      const body = call.query.has("name[]")
        ? `${selected.join("\n\n")}\n`
        : await metrics.metrics();
      return { type: "document", code: 200, contentType: metrics.contentType, body };
    }

    if (path === "/metrics/slis") {
      return {
        type: "document",
        code: 200,
        contentType: this.sources.metrics.contentType,
        body: await this.health.text(),
      };
    }

    const page = this.sources.zPages.page(path, call.accept, this.paths());
    if (page) {
      return {
        type: "document",
        code: page.code,
        contentType: page.type ?? "text/plain; charset=utf-8",
        body: page.body,
      };
    }

    return this.conditional(call, await this.cachedDocument(call, path));
  }

  private async cachedDocument(call: Call, path: string): Promise<Document> {
    const { definitions, aggregator } = this.sources;
    const revision = `${definitions.revision} ${aggregator.revision}`;
    if (this.cachedRevision !== revision) this.cached = new Map();
    this.cachedRevision = revision;
    const flavor =
      path === "/api" || path === "/apis"
        ? discoveryFlavor(call.accept)
        : path === "/openapi/v2" && /protobuf/.test(call.accept ?? "")
          ? "protobuf"
          : "";
    const key = `${path} ${flavor}`;
    // Concurrent requests share one build. Failures aren't kept, because clients choose the paths.
    const { cached } = this;
    return getOrInsert(cached, key, () =>
      this.buildWithEtag(path, flavor).catch((error) => {
        cached.delete(key);
        throw error;
      }),
    );
  }

  private async buildWithEtag(path: string, flavor: string): Promise<Document> {
    const built = await this.build(path, flavor);
    if (!built) throw noSuchPath();
    const etag = `"${createHash("sha256").update(built.body).digest("hex").toUpperCase()}"`;
    return { ...built, headers: { ...built.headers, ETag: etag } };
  }

  private conditional(call: Call, document: Document): Document {
    const { etag, hash } = { etag: call.ifNoneMatch, hash: call.query.get("hash") };
    if (etag && etag === document.headers?.["ETag"]) return { ...document, code: 304, body: "" };
    if (!hash) return document;
    const expires = new Date(call.nowMs + YEAR_MS).toUTCString();
    return {
      ...document,
      headers: { ...document.headers, "Cache-Control": "public, immutable", Expires: expires },
    };
  }

  private async build(path: string, flavor: string): Promise<Document | undefined> {
    const { definitions, aggregator } = this.sources;
    const { remotes, priorities } = aggregator;
    const parts = path.split("/").slice(1);

    if ((path === "/api" || path === "/apis") && flavor === "aggregated") {
      const body = aggregatedDiscovery(definitions, parts[0] as "api" | "apis");
      const merged = path === "/api" ? body : mergeAggregated(body, remotes, priorities);
      return json(merged, `${JSON_TYPE};g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList`);
    }

    if (path === "/" || path === "/index.html") return indented({ paths: this.paths() });
    if (path === "/version") return indented(versionDocument());

    if (path === "/api") return json(legacyVersions(definitions, this.sources.serverAddress));
    if (path === "/apis") {
      return json(mergeGroupList(legacyGroupList(definitions), remotes, priorities));
    }
    if (parts[0] === "api" && hasLength(parts, 2)) {
      return json(legacyResourceList(definitions, "", parts[1], storageHash));
    }
    if (parts[0] === "apis" && hasLength(parts, 2)) {
      return json(mergeGroup(legacyGroup(definitions, parts[1]), parts[1], remotes, priorities));
    }
    if (parts[0] === "apis" && hasLength(parts, 3)) {
      return json(legacyResourceList(definitions, parts[1], parts[2], storageHash));
    }

    if (path === "/openapi/v3") {
      return json(mergeOpenApiIndex(openApiV3Index(definitions), await this.remoteIndex()));
    }
    if (path.startsWith("/openapi/v3/api/") && parts[3] !== undefined) {
      return json(await openApiV3(definitions, "", parts[3]));
    }
    if (path.startsWith("/openapi/v3/apis/") && hasLength(parts, 5)) {
      const remote = remotes.some(
        ({ group, version }) => group === parts[3] && version === parts[4],
      );
      return json(
        remote ? await this.remoteSchema(path) : await openApiV3(definitions, parts[3], parts[4]),
      );
    }
    if (path === "/openapi/v2") return this.swagger(flavor);

    if (path === "/.well-known/openid-configuration") {
      return cacheForAnHour(json(this.sources.issuer.configuration));
    }
    if (path === "/openid/v1/jwks") {
      return cacheForAnHour(json(this.sources.issuer.keys, "application/jwk-set+json"));
    }
    return undefined;
  }

  /** Returns the extension servers whose OpenAPI v3 index contains their own group and version. */
  private async remoteIndex(): Promise<{ group: string; version: string; hash: string }[]> {
    const responses = await this.sources.aggregator.documents("/openapi/v3");
    return responses.filter(
      ({ group, version, json: { paths } }) =>
        isObject(paths) && `apis/${group}/${version}` in paths,
    );
  }

  private async remoteSchema(path: string): Promise<object | undefined> {
    const responses = await this.sources.aggregator.documents(path);
    return responses.find(({ group, version }) => path.endsWith(`/${group}/${version}`))?.json;
  }

  private async swagger(flavor: string): Promise<Document | undefined> {
    const { definitions, aggregator } = this.sources;
    const document = await buildSwagger(
      definitions.all(),
      await aggregator.documents("/openapi/v2"),
      this.deps,
    );
    if (flavor !== "protobuf") return json(document);
    return {
      type: "document",
      code: 200,
      contentType: OPENAPI_PROTOBUF,
      body: Buffer.from(encodeSwagger(document)),
    };
  }

  private paths(): string[] {
    const groups = this.sources.definitions
      .groups()
      .flatMap(({ group, versions }) =>
        group === ""
          ? ["/api", "/api/v1", "/apis"]
          : [`/apis/${group}`, ...versions.map((v) => `/apis/${group}/${v}`)],
      );
    const checks = this.sources.checks.flatMap(({ name, on }) =>
      on.map((endpoint) => `/${endpoint}/${name}`),
    );
    const others = [
      "/.well-known/openid-configuration",
      "/apis/",
      "/openid/v1/jwks",
      "/openapi/v3/",
    ];
    return [...groups, ...checks, ...others, ...PAGES].sort();
  }
}

const PAGES = [
  "/flagz",
  "/healthz",
  "/index.html",
  "/livez",
  "/metrics",
  "/metrics/slis",
  "/openapi/v2",
  "/openapi/v3",
  "/readyz",
  "/statusz",
  "/version",
];
const YEAR_MS = 365 * 24 * 3_600_000;

/**
 * Serializes a body as a JSON document.
 * @param indent spaces for each level
 */
function json(body: object | undefined, contentType = JSON_TYPE, indent = 0): Document | undefined {
  return (
    body && {
      type: "document",
      code: 200,
      contentType,
      body: Buffer.from(JSON.stringify(body, null, indent)),
    }
  );
}

/** Serializes a body as indented JSON, for documents that are mostly read by people. */
const indented = (body: object): Document | undefined => json(body, JSON_TYPE, 2);

/** Returns the first eight bytes of the SHA-256 hash in base64, as upstream does. */
const storageHash = (storedAs: string): string =>
  createHash("sha256").update(storedAs).digest().subarray(0, 8).toString("base64");

/** Allows clients to cache the document for an hour, as upstream does. */
const cacheForAnHour = (document: Document | undefined): Document | undefined =>
  document && { ...document, headers: { "Cache-Control": "public, max-age=3600" } };

/**
 * Returns "aggregated" if the client prefers apidiscovery.k8s.io/v2 to plain JSON, and "" if it
 * gets the legacy documents.
 */
function discoveryFlavor(accept = ""): string {
  for (const entry of accept.split(",")) {
    if (!entry.includes("as=APIGroupDiscoveryList")) {
      if (entry.includes("application/json")) return "";
    } else if (/v=v2\b/.test(entry)) {
      return "aggregated";
    }
  }
  return "";
}
