import type { KubeObject, ResourceType } from "@flotilla/api";
import { callRest, type RestCall, type RestPorts } from "@flotilla/client/rest/call.ts";
import { discoverKinds, type ServedKind } from "@flotilla/client/rest/discovery.ts";
import type { HttpPort } from "@flotilla/client/rest/http-port.ts";
import { query, resourcePath } from "@flotilla/client/rest/paths.ts";

/** Requests that this client makes are shown on the time axis, unlike those of flotillad itself. */
const CLIENT = "live-page";

/** The API server over REST, with the rights of the cluster's administrator. All methods throw ApiError. */
export interface ApiServer {
  kinds(): Promise<ServedKind[]>;
  get<R = KubeObject>(type: ResourceType<unknown>, at: Place, options?: Options): Promise<R>;
  /** Replaces an object, if it still has the resourceVersion that the new one names. */
  replace(type: ResourceType<unknown>, object: KubeObject): Promise<KubeObject>;
  /** Does what `kubectl apply --server-side` does. An object without a name is created, with a name of its generateName. */
  apply(type: ResourceType<unknown>, object: KubeObject): Promise<KubeObject>;
}
interface Place {
  namespace?: string;
  name?: string;
}
interface Options {
  accept?: string;
  limit?: number;
  /** "0" takes any version. The API server then answers from its cache, even if the store has no leader. */
  resourceVersion?: "0";
}

/** @param token the administrator's, if their connection has no certificate */
export function apiServerOver(http: HttpPort, token?: string): ApiServer {
  const ports: RestPorts = { http, userAgent: CLIENT, tokens: { current: () => token, refused() {} } };
  const call = <R>(request: RestCall) => callRest<R>(ports, request);
  // The same names as kubectl's, so that somebody may go on with kubectl without conflicts.
  const strict = (fieldManager: string) => query({ fieldManager, fieldValidation: "Strict" });
  return {
    kinds: () => discoverKinds(ports),
    get: (type, { namespace, name }, { accept, ...options } = {}) =>
      call({ method: "GET", path: resourcePath(type, namespace, name) + query(options), ...(accept ? { accept } : {}) }),
    replace: (type, object) => {
      const path = resourcePath(type, object.metadata.namespace, object.metadata.name);
      return call({ method: "PUT", path: path + strict("kubectl-edit"), body: object });
    },
    apply: (type, object) => {
      const { namespace, name } = object.metadata;
      const path = resourcePath(type, namespace, name);
      if (!name) return call({ method: "POST", path: path + strict("kubectl-create"), body: object });
      return call({ method: "PATCH", path: path + strict("kubectl"), body: object, contentType: "application/apply-patch+yaml" });
    },
  };
}
