import type { KubeObject, ResourceType, Stored } from "@flotilla/api";
import { beforeFirst, type Clock } from "@flotilla/base";
import type { ApiClient, DeleteOptions, ListOptions, WriteOptions } from "../client.ts";
import { addTypeMeta, deleteBody, PATCH_CONTENT_TYPES, withTypeMeta } from "../codec.ts";
import type { TokenSource } from "../credentials.ts";
import type { ClientConfig, ReadFile } from "../kubeconfig.ts";
import type { ClientMetrics } from "../metrics.ts";
import { callRest, restDeps } from "./call.ts";
import type { HttpTransport } from "./http-transport.ts";
import { query, resourcePath } from "./paths.ts";
import { restWatch } from "./watch.ts";

interface WireList<T> {
  metadata?: { resourceVersion?: string; continue?: string };
  items?: Stored<T>[] | null;
}

/**
 * Creates an ApiClient that uses the Kubernetes REST API, for third-party API servers and those
 * behind a load balancer.
 */
export function createRestClient(
  deps: {
    clock: Clock;
    readFile: ReadFile;
    http: HttpTransport;
    tokens?: TokenSource;
    clientMetrics?: ClientMetrics;
  },
  config: ClientConfig,
): ApiClient {
  const rest = restDeps(deps, config);
  const manager = beforeFirst(rest.userAgent, "/");

  const write = <T>(
    method: "POST" | "PUT",
    type: ResourceType<T>,
    object: T,
    options: WriteOptions = {},
  ) => {
    const meta = (object as KubeObject).metadata;
    const name = method === "POST" ? undefined : meta.name;
    const path = resourcePath(
      type,
      options.namespace ?? meta?.namespace,
      name,
      options.subresource,
    );
    const parameters = query({ fieldManager: options.fieldManager ?? manager });
    return callRest<Stored<T>>(rest, {
      method,
      path: path + parameters,
      body: withTypeMeta(type, object),
      signal: options.signal,
    });
  };

  return {
    get: (type, name, options = {}) => {
      const path =
        resourcePath(type, options.namespace, name, options.subresource) +
        query({ resourceVersion: options.resourceVersion });
      return callRest(rest, { method: "GET", path, signal: options.signal });
    },
    list: async <T>(type: ResourceType<T>, options: ListOptions = {}) => {
      const parameters = {
        ...selection(options),
        limit: options.limit,
        continue: options.continue,
      };
      const path = resourcePath(type, options.namespace) + query(parameters);
      const list = await callRest<WireList<T>>(rest, {
        method: "GET",
        path,
        signal: options.signal,
      });
      return {
        resourceVersion: list.metadata?.resourceVersion ?? "",
        ...(list.metadata?.continue ? { continue: list.metadata.continue } : {}),
        items: (list.items ?? []).map((item) => addTypeMeta(type, item)),
      };
    },
    watch: (type, options = {}) => {
      const more = {
        watch: true,
        allowWatchBookmarks: options.allowBookmarks,
        timeoutSeconds: options.timeoutSeconds,
      };
      return restWatch(
        rest,
        resourcePath(type, options.namespace) + query({ ...selection(options), ...more }),
        options.signal,
      );
    },
    create: (type, object, options) => write("POST", type, object, options),
    update: (type, object, options) => write("PUT", type, object, options),
    updateStatus: (type, object, options) =>
      write("PUT", type, object, { ...options, subresource: "status" }),
    patch: (type, name, patch, options = {}) =>
      callRest(rest, {
        method: "PATCH",
        path:
          resourcePath(type, options.namespace, name, options.subresource) +
          query({ fieldManager: options.fieldManager ?? manager, force: options.force }),
        body: patch.body,
        contentType: PATCH_CONTENT_TYPES[patch.type],
        signal: options.signal,
      }),
    createSubresource: (type, name, subresource, body, options = {}) => {
      const path = resourcePath(type, options.namespace, name, subresource);
      return callRest(rest, {
        method: "POST",
        path: path + query({ fieldManager: manager }),
        body,
        signal: options.signal,
      });
    },
    delete: async (type, name, options = {}) => {
      const path = resourcePath(type, options.namespace, name);
      await callRest(rest, {
        method: "DELETE",
        path,
        body: deleteBody(options),
        signal: options.signal,
      });
    },
    deleteCollection: async (type, options: DeleteOptions & ListOptions = {}) => {
      const path = resourcePath(type, options.namespace) + query(selection(options));
      await callRest(rest, {
        method: "DELETE",
        path,
        body: deleteBody(options),
        signal: options.signal,
      });
    },
    close: () => deps.http.close(),
  };
}

function selection(
  options: Pick<ListOptions, "labelSelector" | "fieldSelector" | "resourceVersion">,
) {
  return {
    labelSelector: options.labelSelector,
    fieldSelector: options.fieldSelector,
    resourceVersion: options.resourceVersion,
  };
}
