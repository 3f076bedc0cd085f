import type { KubeObject, ResourceType } from "@flotilla/api";
import { callRest, type RestCall, type RestDeps } from "@flotilla/client/rest/call.ts";
import { discoverKinds, type ServedKind } from "@flotilla/client/rest/discovery.ts";
import type { HttpTransport } from "@flotilla/client/rest/http-transport.ts";
import { query, resourcePath } from "@flotilla/client/rest/paths.ts";

/**
 * The editor's User-Agent. Its requests appear on the timeline, unlike flotillad's own requests.
 */
const CLIENT = "dashboard";

/** A REST client with cluster admin permissions. All methods throw ApiError. */
export interface ApiServer {
  kinds(): Promise<ServedKind[]>;
  get<R = KubeObject>(type: ResourceType<unknown>, at: ObjectRef, options?: Options): Promise<R>;
  /** Updates an object, with its resourceVersion as the precondition. */
  replace(type: ResourceType<unknown>, object: KubeObject): Promise<KubeObject>;
  /**
   * Applies an object, as `kubectl apply --server-side` does. An object without a name is created
   * using its generateName.
   */
  apply(type: ResourceType<unknown>, object: KubeObject): Promise<KubeObject>;
}
interface ObjectRef {
  namespace?: string;
  name?: string;
}
interface Options {
  accept?: string;
  limit?: number;
  /**
   * "0" accepts any version. The API server then responds from its watch cache, even if etcd has no
   * leader.
   */
  resourceVersion?: "0";
}

/**
 * Creates the editor's client for the API server at the other end of a connection.
 * @param token the admin's bearer token, if the connection has no client certificate
 */
export function apiServerOver(http: HttpTransport, token?: string): ApiServer {
  const deps: RestDeps = {
    http,
    userAgent: CLIENT,
    tokens: { current: () => token, invalidate() {} },
  };
  const call = <R>(request: RestCall) => callRest<R>(deps, request);
  // Uses kubectl's field manager names, so that users can continue with kubectl without conflicts.
  const strict = (fieldManager: string) => query({ fieldManager, fieldValidation: "Strict" });

  return {
    kinds: () => discoverKinds(deps),
    get: (type, { namespace, name }, { accept, ...options } = {}) =>
      call({
        method: "GET",
        path: resourcePath(type, namespace, name) + query(options),
        ...(accept ? { accept } : {}),
      }),
    replace: (type, object) => {
      const path = resourcePath(type, object.metadata.namespace, object.metadata.name);
      return call({ method: "PUT", path: path + strict("kubectl-edit"), body: object });
    },
    apply: (type, object) => {
      const { namespace, name } = object.metadata;
      const path = resourcePath(type, namespace, name);
      if (!name) {
        return call({ method: "POST", path: path + strict("kubectl-create"), body: object });
      }
      return call({
        method: "PATCH",
        path: path + strict("kubectl"),
        body: object,
        contentType: "application/apply-patch+yaml",
      });
    },
  };
}
