import type { KubeObject, ResourceType, Stored } from "@flotilla/api";

/**
 * The interface through which every component talks to the API server, over gRPC or REST (upstream:
 * client-go's dynamic client).
 *
 * A call that the server rejects throws an ApiError, whose `reason` is named below. Every call can
 * also fail with Unauthorized, Forbidden, TooManyRequests, Timeout, ServiceUnavailable or
 * InternalError. After a timeout or a broken connection, a write may or may not have been applied.
 *
 * Results have the type `Stored<T>`. The exception to its guarantees are resources that are
 * computed for each request, such as reviews and metrics: their metadata has no uid and no
 * resourceVersion.
 */
export interface ApiClient {
  /** See `ClientConfig`. Informers, leader election and heartbeats take their timing from it. */
  readonly followsClientGo?: boolean | undefined;
  readonly isClusterStarting?: boolean | undefined;
  /**
   * Reads one object.
   * @throws ApiError NotFound
   */
  get<T>(type: ResourceType<T>, name: string, options?: GetOptions): Promise<Stored<T>>;
  /**
   * Reads the objects that match the selectors. With `limit` it reads one page, and the result's
   * `continue` leads to the next.
   * @throws ApiError BadRequest for an invalid selector; Expired if the `continue` token is too old
   */
  list<T>(type: ResourceType<T>, options?: ListOptions): Promise<ObjectList<T>>;
  /**
   * Yields the events after `resourceVersion`. The iteration ends when the server closes the watch;
   * the caller then watches again from the last version seen.
   * @throws ApiError Expired if the server no longer has that version, so that the caller must list
   *   again
   */
  watch<T>(type: ResourceType<T>, options?: WatchOptions): AsyncIterable<WatchEvent<T>>;
  /**
   * Creates an object and returns it with its defaults and the changes made by admission.
   * @throws ApiError AlreadyExists; Invalid, with a cause for each field; NotFound if the namespace
   *   doesn't exist
   */
  create<T>(type: ResourceType<T>, object: NoInfer<T>, options?: WriteOptions): Promise<Stored<T>>;
  /**
   * Replaces the whole object, except for a status that has its own subresource.
   * @throws ApiError Conflict if metadata.resourceVersion is set and the object has changed since;
   *   NotFound; Invalid
   */
  update<T>(type: ResourceType<T>, object: NoInfer<T>, options?: WriteOptions): Promise<Stored<T>>;
  /**
   * Replaces the status. Changes to the spec are ignored.
   * @throws ApiError Conflict if metadata.resourceVersion is set and the object has changed since;
   *   NotFound; Invalid
   */
  updateStatus<T>(
    type: ResourceType<T>,
    object: NoInfer<T>,
    options?: WriteOptions,
  ): Promise<Stored<T>>;
  /**
   * Changes part of an object. A patch of type "apply" (server-side apply) needs a `fieldManager`
   * and creates a missing object.
   * @throws ApiError NotFound; Invalid; BadRequest for a malformed patch; Conflict if the patch
   *   names an old resourceVersion, or if an apply without `force` changes another manager's fields
   */
  patch<T>(
    type: ResourceType<T>,
    name: string,
    patch: Patch,
    options?: PatchOptions,
  ): Promise<Stored<T>>;
  /**
   * Sends a POST to a subresource, such as pods/binding, pods/eviction or serviceaccounts/token.
   * @throws ApiError NotFound; Conflict if the pod is already bound; TooManyRequests if a
   *   PodDisruptionBudget forbids the eviction
   */
  createSubresource<R = KubeObject>(
    type: ResourceType<unknown>,
    name: string,
    subresource: string,
    body: unknown,
    options?: WriteOptions,
  ): Promise<R>;
  /**
   * Requests the deletion of an object. An object with finalizers or a grace period still exists
   * when the call returns.
   * @throws ApiError NotFound; Conflict if a precondition fails
   */
  delete(type: ResourceType<unknown>, name: string, options?: DeleteOptions): Promise<void>;
  /**
   * Requests the deletion of all objects that match the selectors. This isn't atomic.
   * @throws ApiError BadRequest for an invalid selector; MethodNotAllowed if the resource doesn't
   *   support it
   */
  deleteCollection(
    type: ResourceType<unknown>,
    options?: DeleteOptions & ListOptions,
  ): Promise<void>;
  /** Closes the client's connections. */
  close(): void;
}

export interface GetOptions {
  namespace?: string;
  /** The subresource "scale" returns an autoscaling/v1 Scale for every resource. */
  subresource?: string;
  /** "0" lets the server respond from its watch cache. */
  resourceVersion?: string;
  signal?: AbortSignal;
}

export interface ListOptions {
  /** If absent, objects of all namespaces are listed. */
  namespace?: string;
  labelSelector?: string;
  fieldSelector?: string;
  /** "0" lets the server respond from its watch cache. */
  resourceVersion?: string;
  limit?: number;
  continue?: string;
  signal?: AbortSignal;
}

export interface WatchOptions {
  namespace?: string;
  labelSelector?: string;
  fieldSelector?: string;
  resourceVersion?: string;
  allowBookmarks?: boolean;
  timeoutSeconds?: number;
  signal?: AbortSignal;
}

export interface WriteOptions {
  /** Defaults to the object's own metadata.namespace. */
  namespace?: string;
  subresource?: string;
  fieldManager?: string;
  signal?: AbortSignal;
}

export interface PatchOptions extends WriteOptions {
  force?: boolean;
}

export type Patch =
  | { type: "merge"; body: unknown }
  | { type: "strategic"; body: unknown }
  | { type: "json"; body: unknown[] }
  | { type: "apply"; body: unknown };

export interface DeleteOptions {
  namespace?: string;
  gracePeriodSeconds?: number;
  propagationPolicy?: "Foreground" | "Background" | "Orphan";
  preconditions?: { uid?: string; resourceVersion?: string };
  signal?: AbortSignal;
}

export interface ObjectList<T> {
  resourceVersion: string;
  continue?: string;
  items: Stored<T>[];
}

export type WatchEvent<T> =
  | { type: "ADDED" | "MODIFIED" | "DELETED"; object: Stored<T> }
  | { type: "BOOKMARK"; resourceVersion: string };
