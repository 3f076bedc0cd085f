import type { KubeObject, ResourceType, Stored } from "@flotilla/api";
import { Backoff, beforeFirst, type Clock, type Logger, type Random } from "@flotilla/base";
import type { Dial } from "@flotilla/rpc";
import { ApiService, type ObjectReply, type ResourceRef, WatchRequest } from "@flotilla/rpc/api";
import type { ApiClient, DeleteOptions, GetOptions, ListOptions, WriteOptions } from "../client.ts";
import { createRetrier } from "../client-go.ts";
import {
  addTypeMeta,
  decode,
  deleteBody,
  encode,
  PATCH_CONTENT_TYPES,
  withTypeMeta,
} from "../codec.ts";
import { bearerToken, impersonationHeaders, type TokenSource } from "../credentials.ts";
import type { ClientConfig, ReadFile } from "../kubeconfig.ts";
import type { ClientMetrics } from "../metrics.ts";
import { type CallDeps, callUnary } from "./call.ts";
import { ServerPool } from "./servers.ts";
import { grpcWatch } from "./watch.ts";

export interface GrpcDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  readFile: ReadFile;
  dial?: Dial;
  servers?: ServerPool | undefined;
  tokens?: TokenSource;
  clientMetrics?: ClientMetrics;
}

/**
 * Creates an ApiClient that uses gRPC (flotilla.api.v1) and switches between `config.grpcServers`
 * if one fails.
 */
export function createGrpcClient(deps: GrpcDeps, config: ClientConfig): ApiClient {
  const userAgent = config.userAgent ?? "flotilla";
  const manager = beforeFirst(userAgent, "/");
  const servers = deps.servers ?? new ServerPool(deps, config);
  const call: CallDeps = {
    clock: deps.clock,
    servers,
    retrier: config.followsClientGo
      ? createRetrier(deps.clock, config.isClusterStarting)
      : undefined,
    backoff: () => new Backoff({ initialMs: 100, maxMs: 1_000, jitter: 0.5 }, deps.random),
    userAgent,
    impersonation: impersonationHeaders(config),
    metrics: deps.clientMetrics,
    tokens: deps.tokens ?? { current: bearerToken(config.credentials, deps), invalidate() {} },
  };
  const one = async <T>(reply: Promise<ObjectReply>) => decode<T>((await reply).object);

  return {
    get: <T>(type: ResourceType<T>, name: string, options: GetOptions = {}) => {
      const request = {
        ref: ref(type, options.namespace, name, options.subresource),
        resourceVersion: options.resourceVersion ?? "",
      };
      return one<Stored<T>>(
        callUnary(call, { idempotent: true }, ApiService.get, request, options.signal),
      );
    },
    list: async <T>(type: ResourceType<T>, options: ListOptions = {}) => {
      const request = {
        ...selection(type, options),
        resourceVersionMatch: "",
        limit: options.limit ?? 0,
        continue: options.continue ?? "",
      };
      const reply = await callUnary(
        call,
        { idempotent: true },
        ApiService.list,
        request,
        options.signal,
      );
      const items = reply.items.map((bytes) => addTypeMeta(type, decode<Stored<T>>(bytes)));
      return {
        resourceVersion: reply.resourceVersion,
        ...(reply.continue ? { continue: reply.continue } : {}),
        items,
      };
    },
    watch: (type, options = {}) => {
      const bookmarks = {
        allowBookmarks: options.allowBookmarks ?? false,
        timeoutSeconds: options.timeoutSeconds ?? 0,
      };
      const request = WatchRequest.create({ ...selection(type, options), ...bookmarks });
      return grpcWatch(call, request, options.signal);
    },
    create: (type, object, options = {}) =>
      one(write(call, "create", type, object, manager, options)),
    update: (type, object, options = {}) =>
      one(write(call, "update", type, object, manager, options)),
    updateStatus: (type, object, options = {}) =>
      one(write(call, "update", type, object, manager, { ...options, subresource: "status" })),
    patch: (type, name, patch, options = {}) => {
      const request = {
        ref: ref(type, options.namespace, name, options.subresource),
        patch: encode(patch.body),
        contentType: PATCH_CONTENT_TYPES[patch.type],
        fieldManager: options.fieldManager ?? manager,
        force: options.force ?? false,
        dryRun: [],
      };
      return one(
        callUnary(
          call,
          { idempotent: patch.type !== "json" },
          ApiService.patch,
          request,
          options.signal,
        ),
      );
    },
    createSubresource: <R>(
      type: ResourceType<unknown>,
      name: string,
      subresource: string,
      body: unknown,
      options: WriteOptions = {},
    ) => {
      const request = {
        ref: ref(type, options.namespace, name, subresource),
        object: encode(body),
        fieldManager: options.fieldManager ?? manager,
        dryRun: [],
        fieldValidation: "",
      };
      return one<R>(
        callUnary(call, { idempotent: false }, ApiService.create, request, options.signal),
      );
    },
    delete: async (type, name, options = {}) => {
      const request = {
        ref: ref(type, options.namespace, name),
        options: encode(deleteBody(options)),
      };
      await callUnary(call, { idempotent: true }, ApiService.delete, request, options.signal);
    },
    deleteCollection: async (type, options: DeleteOptions & ListOptions = {}) => {
      const request = { ...selection(type, options), options: encode(deleteBody(options)) };
      await callUnary(
        call,
        { idempotent: true },
        ApiService.deleteCollection,
        request,
        options.signal,
      );
    },
    close: () => servers.close(),
  };
}

/**
 * Sends a create or update. Updates are safe to retry: with a resourceVersion the server detects
 * the duplicate, and without one it writes the same object again.
 */
function write<T>(
  call: CallDeps,
  verb: "create" | "update",
  type: ResourceType<T>,
  object: T,
  manager: string,
  options: WriteOptions,
) {
  const meta = (object as KubeObject).metadata;
  const request = {
    ref: ref(
      type,
      options.namespace ?? meta?.namespace,
      verb === "create" ? "" : meta.name,
      options.subresource,
    ),
    object: encode(withTypeMeta(type, object)),
    fieldManager: options.fieldManager ?? manager,
    dryRun: [],
    fieldValidation: "",
  };
  return callUnary(
    call,
    { idempotent: verb === "update" },
    ApiService[verb],
    request,
    options.signal,
  );
}

function ref(
  type: ResourceType<unknown>,
  namespace?: string,
  name?: string,
  subresource?: string,
): ResourceRef {
  return {
    group: type.group,
    version: type.version,
    resource: type.resource,
    namespace: type.namespaced ? (namespace ?? "") : "",
    name: name ?? "",
    subresource: subresource ?? "",
  };
}

function selection(
  type: ResourceType<unknown>,
  options: Pick<ListOptions, "namespace" | "labelSelector" | "fieldSelector" | "resourceVersion">,
) {
  return {
    ref: ref(type, options.namespace),
    labelSelector: options.labelSelector ?? "",
    fieldSelector: options.fieldSelector ?? "",
    resourceVersion: options.resourceVersion ?? "",
  };
}
