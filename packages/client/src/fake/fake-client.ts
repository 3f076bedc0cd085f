import {
  apiError,
  beforeDelete,
  bindingProblem,
  boundPod,
  getApiVersion,
  type KubeObject,
  type Pod,
  type ResourceDefinition,
  type ResourceType,
  type Stored,
  type WriteContext,
} from "@flotilla/api";
import { type Clock, type Random, randomName, seededRandom, uuid } from "@flotilla/base";
import type {
  ApiClient,
  DeleteOptions,
  GetOptions,
  ListOptions,
  ObjectList,
  Patch,
  PatchOptions,
  WatchEvent,
  WatchOptions,
  WriteOptions,
} from "../client.ts";
import { objectKey } from "../indexer.ts";
import { Calls, type FakeAction, type Reactor } from "./calls.ts";
import { Collection } from "./collection.ts";
import { getDefinition } from "./definitions.ts";
import { createMatcher, hasFilter, inNamespace } from "./selection.ts";
import {
  applyCreate,
  applySeed,
  applyUpdate,
  decodeReceived,
  patchObject,
  type Written,
} from "./writes.ts";

/**
 * An in-memory API server for tests that implements ApiClient.
 *
 *   const api = new FakeApiClient(clock);
 *   api.seed(Pods, { metadata: { name: "a", namespace: "default" }, … }); // as if created
 *   api.get/list/watch/create/update/patch/…                              // ApiClient, with conflicts, selectors, watches
 *   api.all(Pods)                                                         // the stored objects (copies)
 *   api.writes("pods")                                                    // all calls except reads
 *   api.react("create", "pods", () => { throw apiError("Forbidden", "quota") });
 *   api.disconnectWatches(); api.compact();                               // watches end; old versions are Expired
 *
 * Objects get their defaults, are checked and change as on the real server, because both use the
 * definitions of @flotilla/api. There is no admission, no garbage collection and no network. Field
 * managers are only recorded by server-side apply. As on the real server, requests for a namespaced
 * object must name its namespace.
 */
export class FakeApiClient implements ApiClient {
  private readonly calls = new Calls();
  private readonly clock: Clock;
  private readonly random: Random;
  private readonly collections = new Map<string, Collection>();
  private version = 1;

  constructor(clock: Clock, random: Random = seededRandom(1)) {
    this.clock = clock;
    this.random = random;
  }

  /** Stores objects including their status, as if they had always existed. */
  seed<T>(type: ResourceType<T>, ...objects: T[]): Stored<T>[] {
    return objects.map((object) => {
      const def = getDefinition(type);
      const copy = decodeReceived(def, object);
      if (type.namespaced && !copy.metadata.namespace) {
        throw new Error(`${type.kind} ${copy.metadata.name} needs a namespace`);
      }
      const stored = applySeed(def, copy, this.context(copy.metadata.namespace));
      return structuredClone(this.add(type, stored)) as Stored<T>;
    });
  }

  get actions(): FakeAction[] {
    return this.calls.actions;
  }

  /**
   * Adds a reactor. `verb` and `resource` may be "*". The newest reactor is called first.
   * @returns a function that removes it
   */
  react(verb: FakeAction["verb"] | "*", resource: string, fn: Reactor): () => void {
    return this.calls.react(verb, resource, fn);
  }

  all<T>(type: ResourceType<T>, namespace?: string): Stored<T>[] {
    const objects = this.collection(type).all();
    return objects
      .filter((o) => namespace === undefined || o.metadata.namespace === namespace)
      .map((o) => structuredClone(o) as Stored<T>);
  }

  writes(resource?: string): FakeAction[] {
    return this.actions.filter(
      (a) =>
        !["get", "list", "watch"].includes(a.verb) &&
        (resource === undefined || a.resource === resource),
    );
  }

  disconnectWatches(): void {
    for (const { hub } of this.collections.values()) hub.disconnect();
  }

  /**
   * Withholds further events of one kind from its watches, so that caches go stale.
   * @returns a function that delivers them
   */
  holdEvents<T>(type: ResourceType<T>): () => void {
    return this.collection(type).hub.hold();
  }

  compact(): void {
    for (const { hub } of this.collections.values()) hub.compact(this.version);
  }

  async get<T>(type: ResourceType<T>, name: string, options: GetOptions = {}): Promise<Stored<T>> {
    const { namespace, subresource } = options;
    const { response } = this.calls.record({
      verb: "get",
      resource: type.resource,
      subresource,
      namespace,
      name,
    });
    const stored = response ?? this.mustFind(type, name, namespace);
    return structuredClone(
      (subresource === "scale" && !response
        ? getScaleView(type).get(stored as KubeObject)
        : stored) as Stored<T>,
    );
  }

  async list<T>(type: ResourceType<T>, options: ListOptions = {}): Promise<ObjectList<T>> {
    this.calls.record({ verb: "list", resource: type.resource, namespace: options.namespace });
    return {
      resourceVersion: String(this.version),
      items: this.select(type, options) as Stored<T>[],
    };
  }

  async *watch<T>(
    type: ResourceType<T>,
    options: WatchOptions = {},
  ): AsyncGenerator<WatchEvent<T>> {
    this.calls.record({ verb: "watch", resource: type.resource, namespace: options.namespace });

    const fresh = !options.resourceVersion || options.resourceVersion === "0";
    const from = fresh ? this.version : Number(options.resourceVersion);
    // Keys of the objects that this watch has reported. If one stops matching the filter, the watch
    // reports it as DELETED.
    const shown = new Set(this.select(type, options).map((o) => objectKey(o.metadata)));
    const matches = createMatcher(type, options);

    const events = this.collection(type).hub.watch(from, options.signal);
    if (fresh) {
      for (const object of this.select(type, options)) {
        yield { type: "ADDED", object: object as Stored<T> };
      }
    }

    for await (const event of events) {
      if (event.type === "BOOKMARK") continue;
      const key = objectKey(event.object.metadata);
      const known = shown.has(key) || !hasFilter(options);
      if (event.type !== "DELETED" && matches(event.object)) {
        const type = event.type === "MODIFIED" && !known ? "ADDED" : event.type;
        shown.add(key);
        yield { type, object: event.object };
      } else if (inNamespace(event.object, options) && known) {
        shown.delete(key);
        yield { type: "DELETED", object: event.object };
      }
    }
  }

  async create<T>(
    type: ResourceType<T>,
    object: T,
    options: WriteOptions = {},
  ): Promise<Stored<T>> {
    const def = getDefinition(type);
    const copy = decodeReceived(def, object);
    if (type.namespaced) copy.metadata.namespace = options.namespace ?? copy.metadata.namespace;
    if (type.namespaced && !copy.metadata.namespace) {
      throw apiError(
        "MethodNotAllowed",
        "the server does not allow this method on the requested resource",
      );
    }
    const { namespace, name } = copy.metadata;
    const { response } = this.calls.record({
      verb: "create",
      resource: type.resource,
      namespace,
      name,
      body: structuredClone(copy),
    });
    return structuredClone(
      (response ?? this.add(type, applyCreate(def, copy, this.context(namespace)))) as Stored<T>,
    );
  }

  update<T>(type: ResourceType<T>, object: T, options: WriteOptions = {}): Promise<Stored<T>> {
    return this.replace(
      type,
      object as KubeObject,
      options.subresource,
      options.namespace,
    ) as Promise<Stored<T>>;
  }

  updateStatus<T>(
    type: ResourceType<T>,
    object: T,
    options: WriteOptions = {},
  ): Promise<Stored<T>> {
    return this.replace(type, object as KubeObject, "status", options.namespace) as Promise<
      Stored<T>
    >;
  }

  async patch<T>(
    type: ResourceType<T>,
    name: string,
    patch: Patch,
    options: PatchOptions = {},
  ): Promise<Stored<T>> {
    const { namespace, subresource } = options;
    const { response } = this.calls.record({
      verb: "patch",
      resource: type.resource,
      subresource,
      namespace,
      name,
      body: patch.body,
    });
    if (response) return structuredClone(response as Stored<T>);
    const def = getDefinition(type);
    const old =
      patch.type === "apply"
        ? this.find(type, name, namespace)
        : this.mustFind(type, name, namespace);
    const context = this.context(namespace);
    const next = patchObject(def, old, patch, options, context.nowMs);
    if (!old) return structuredClone(this.add(type, applyCreate(def, next, context)) as Stored<T>);
    return structuredClone(
      this.write(type, applyUpdate(def, next, old, context, subresource)) as Stored<T>,
    );
  }

  async createSubresource<R = KubeObject>(
    type: ResourceType<unknown>,
    name: string,
    subresource: string,
    body: unknown,
    options: WriteOptions = {},
  ): Promise<R> {
    const { namespace } = options;

    const { response } = this.calls.record({
      verb: "create",
      resource: type.resource,
      subresource,
      namespace,
      name,
      body,
    });
    if (response) return response as R;

    const old = this.mustFind(type, name, namespace);
    if (subresource === "binding") {
      const pod = old as Pod;
      const binding = body as KubeObject & { target: { name: string } };
      const problem = bindingProblem(pod);
      if (problem) throw apiError("Conflict", problem);
      this.collection(type).put(boundPod(pod, binding, binding.target.name, this.clock.now()));
    } else if (subresource === "eviction") {
      this.remove(
        type,
        old,
        (body as { deleteOptions?: DeleteOptions } | undefined)?.deleteOptions ?? {},
      );
    } else if (subresource === "token") {
      return { status: { token: `token-of-${namespace}-${name}` } } as R;
    } else {
      throw apiError("NotFound", `${type.resource}/${subresource} not found`);
    }

    return body as R;
  }

  async delete(
    type: ResourceType<unknown>,
    name: string,
    options: DeleteOptions = {},
  ): Promise<void> {
    const { namespace, signal: _, ...body } = options;
    const { response } = this.calls.record({
      verb: "delete",
      resource: type.resource,
      namespace,
      name,
      body,
    });
    if (response) return;
    const old = this.mustFind(type, name, namespace);
    const { uid, resourceVersion } = options.preconditions ?? {};
    if (
      (uid && uid !== old.metadata.uid) ||
      (resourceVersion && resourceVersion !== old.metadata.resourceVersion)
    ) {
      throw apiError("Conflict", `Precondition failed: ${type.resource} "${name}" has changed`);
    }
    this.remove(type, old, options);
  }

  async deleteCollection(
    type: ResourceType<unknown>,
    options: DeleteOptions & ListOptions = {},
  ): Promise<void> {
    const { response } = this.calls.record({
      verb: "deletecollection",
      resource: type.resource,
      namespace: options.namespace,
    });
    if (response) return;
    for (const object of this.select(type, options)) {
      const stored = this.find(type, object.metadata.name!, object.metadata.namespace);
      if (stored) this.remove(type, stored, options);
    }
  }

  close(): void {}

  private async replace(
    type: ResourceType<unknown>,
    object: KubeObject,
    subresource?: string,
    ns?: string,
  ): Promise<KubeObject> {
    const { name } = object.metadata;
    const namespace = ns ?? object.metadata.namespace;
    const body = structuredClone(object);
    const { response } = this.calls.record({
      verb: "update",
      resource: type.resource,
      subresource,
      namespace,
      name,
      body,
    });
    if (response) return response as KubeObject;
    const old = this.mustFind(type, name ?? "", namespace);
    const def = getDefinition(type);
    const context = this.context(namespace);
    if (subresource !== "scale") {
      return structuredClone(
        this.write(type, applyUpdate(def, decodeReceived(def, body), old, context, subresource)),
      );
    }
    const next = structuredClone(old);
    getScaleView(type).set(next, body);
    return getScaleView(type).get(
      this.write(type, applyUpdate(def, next, old, context, undefined)),
    );
  }

  private add(type: ResourceType<unknown>, object: KubeObject): KubeObject {
    const { namespace, name } = object.metadata;
    if (this.collection(type).get(namespace, name!)) {
      throw apiError("AlreadyExists", `${type.resource} "${name}" already exists`, {
        name,
        kind: type.resource,
      });
    }
    return this.collection(type).put({
      ...object,
      apiVersion: getApiVersion(type),
      kind: type.kind,
    });
  }

  private write(type: ResourceType<unknown>, { kind, object }: Written): KubeObject {
    if (kind === "stored") return this.collection(type).put(object);
    if (kind === "removed") this.collection(type).remove(object);
    return object;
  }

  private remove(type: ResourceType<unknown>, old: KubeObject, options: DeleteOptions): void {
    const { action, object } = beforeDelete(
      getDefinition(type),
      old,
      options,
      this.context(old.metadata.namespace),
    );
    if (action === "remove") {
      this.collection(type).remove(object);
    } else if (action === "mark") {
      this.collection(type).put(object);
    }
  }

  private select(type: ResourceType<unknown>, options: ListOptions): KubeObject[] {
    return this.collection(type)
      .all()
      .filter(createMatcher(type, options))
      .map((o) => structuredClone(o));
  }

  private find(
    type: ResourceType<unknown>,
    name: string,
    namespace?: string,
  ): KubeObject | undefined {
    if (type.namespaced && !namespace) {
      throw apiError("NotFound", "the server could not find the requested resource");
    }
    return this.collection(type).get(type.namespaced ? namespace : undefined, name);
  }

  private mustFind(type: ResourceType<unknown>, name: string, namespace?: string): KubeObject {
    const found = this.find(type, name, namespace);
    if (!found) {
      throw apiError("NotFound", `${type.resource} "${name}" not found`, {
        name,
        kind: type.resource,
        group: type.group,
      });
    }
    return found;
  }

  private collection(type: ResourceType<unknown>): Collection {
    const key = `${type.group}/${type.resource}`;
    let collection = this.collections.get(key);
    if (!collection) {
      collection = new Collection(() => ++this.version);
      this.collections.set(key, collection);
    }
    return collection;
  }

  private context(namespace = ""): WriteContext {
    const { clock, random } = this;
    return {
      nowMs: clock.now(),
      newUid: () => uuid(random),
      randomSuffix: (length) => randomName(random, length),
      namespace,
    };
  }
}

function getScaleView(type: ResourceType<unknown>): NonNullable<ResourceDefinition["scale"]> {
  const { scale } = getDefinition(type);
  if (!scale) throw apiError("NotFound", `${type.resource}/scale not found`);
  return scale;
}
