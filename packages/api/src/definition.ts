/**
 * Each kind is defined once. REST, gRPC, discovery, OpenAPI, Tables, defaulting, validation,
 * patches, protobuf and server-side apply are all derived from its definition. To add a kind, write
 * its file (or directory) kinds/<group>/<kind>, add a type and a handle to the group's types.ts,
 * and register it in kinds/index.ts.
 *
 * For each request the API server calls these functions in this order. Storage, admission and
 * transport belong to the API server:
 *
 *   create   decodeBody → applyDefaults → [mutating admission] → beforeCreate → [validating admission] → store
 *   update   decodeBody → applyDefaults → [mutating admission] → beforeUpdate(old) → … → store if changed
 *   patch    applyPatch(live) or applyServerSide(live) → then as update, or as create if there is no object yet
 *   delete   beforeDelete(live) → store or remove
 *   read     parseLabelSelector, parseFieldSelector → the objects as they are, or toTable
 *
 * All of these functions work on plain JSON objects. Those named before* mutate their argument.
 * They throw ApiError (status.ts).
 */

import type { FieldErrors } from "./field-error.ts";
import type { ConformResult } from "./schema/conform.ts";
import type { Shape } from "./schema/shape.ts";
import type { Cell, Column, RowCondition } from "./table-types.ts";
import type { Int64, KubeObject } from "./types.ts";

export type Verb =
  "create" | "delete" | "deletecollection" | "get" | "list" | "patch" | "update" | "watch";

/** The request context passed to strategies. Times are in milliseconds since the epoch. */
export interface WriteContext {
  readonly nowMs: number;
  /** Returns a new UUID for metadata.uid. */
  newUid(): string;
  /**
   * Returns `length` random characters of the generateName alphabet (bcdfghjklmnpqrstvwxz2456789).
   */
  randomSuffix(length: number): string;
  /** The namespace in the request's path, or "" for cluster-scoped kinds. */
  readonly namespace: string;
  readonly user?: {
    username: string;
    uid?: string;
    groups?: string[];
    extra?: Record<string, string[]>;
  };
  /** Adds a Warning header, which the client receives even if the object is rejected. */
  warn?(text: string): void;
  /** The verb for which the request was authorized, such as "update" or "patch". */
  readonly verb?: string;
}

export type ValidationContext = Omit<WriteContext, "newUid" | "randomSuffix">;

/**
 * What a kind does to objects before they are stored (upstream: rest.RESTCreateStrategy and similar
 * interfaces). The functions prepare* change `obj`, and the functions validate* only add to
 * `errors`. The library takes care of the metadata.
 */
// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export interface UpdateStrategy<T = any> {
  /**
   * Runs last, on create too. Removes fields that upstream validates and counts as changes, but
   * doesn't persist.
   * @param old undefined for a new object
   */
  finish?(obj: T, old: T | undefined): void;
  prepareForUpdate?(obj: T, old: T, ctx: WriteContext): void;
  validateUpdate?(obj: T, old: T, errors: FieldErrors, ctx: ValidationContext): void;
  /** Returns messages for Warning headers. */
  warnings?(obj: T, old?: T): string[];
}

// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export interface Strategy<T = any> extends UpdateStrategy<T> {
  /**
   * Adjusts a new object in place, before it is validated.
   * @param warn adds a Warning header about the submitted object
   */
  prepareForCreate?(obj: T, ctx: WriteContext, warn: (text: string) => void): void;
  /** Runs on create, and on update before validateUpdate. */
  validate?(obj: T, errors: FieldErrors): void;
  /**
   * The point at which a new object's metadata is validated: first (the default), after `validate`,
   * or last. "last" means only if there are no other errors, and less strictly.
   */
  readonly checksMetadata?: "first" | "second" | "last";
  /** On update, errors about immutable fields come first, then errors about the new value. */
  readonly checksUpdateFirst?: boolean;
  /** Runs on create only. */
  validateCreate?(obj: T, errors: FieldErrors): void;
  /**
   * Whether objects have a metadata.generation, which is incremented whenever `specChanged` returns
   * true. It starts at 1, or with "changes" at 0, which is omitted.
   */
  readonly tracksGeneration?: boolean | "changes";
  /**
   * Whether a new object keeps the status that the client sent. Nodes register themselves with
   * their status.
   */
  readonly keepsStatusOnCreate?: boolean;
  /**
   * Returns whether upstream stores this new object without some defaults. Reads show them
   * immediately, but the first update persists them even if it is otherwise a no-op, which causes a
   * watch event.
   */
  hasUnpersistedDefaults?(obj: T): boolean;
  /**
   * Returns whether upstream persists this update even if nothing visible to clients changes, which
   * causes a watch event.
   */
  isAlwaysWritten?(obj: T): boolean;
  /** Whether the fields of the spec have no field managers, since no update can change them. */
  readonly specHasNoManagers?: boolean;
  /**
   * Returns whether an update increments metadata.generation. By default, any change outside
   * metadata and status does.
   */
  specChanged?(obj: T, old: T): boolean;
  /**
   * Whether lists with resourceVersion=0 are paginated too, because upstream doesn't serve them
   * from the watch cache.
   */
  readonly isUncached?: boolean;
  /** Whether a PUT without metadata.resourceVersion is allowed (default true). */
  readonly allowUnconditionalUpdate?: boolean;
  /** Whether a PUT creates an object that doesn't exist (default false). */
  readonly allowCreateOnUpdate?: boolean;
  /** Validates metadata.name. By default, it must be a DNS-1123 subdomain. */
  readonly nameErrors?: (name: string, options: { isPrefix: boolean }) => string[];
  /**
   * Returns the grace period of an object in seconds, or 0 to remove it at once. Only pods have
   * graceful deletion.
   */
  gracePeriodSeconds?(obj: T, requested: Int64 | undefined): Int64;
  /**
   * Whether a DELETE without propagation policy keeps the dependents, as in kinds older than
   * garbage collection.
   */
  readonly orphansByDefault?: boolean;
  /** Whether the propagation policy of a DELETE is ignored. */
  readonly ignoresPropagation?: boolean;
  /** A warning for clients that delete without a propagation policy. */
  readonly deletionWarning?: string;
  /**
   * Returns whether anything besides metadata.finalizers keeps a deleted object stored (a
   * namespace's spec.finalizers).
   */
  holdsDeletion?(obj: T): boolean;
  /** Changes an object that is being marked as deleted. A namespace gets the phase Terminating. */
  markDeleted?(obj: T): void;
}

export const WRITABLE_METADATA = [
  "labels",
  "annotations",
  "finalizers",
  "ownerReferences",
] as const;
export type WritableMetadata = (typeof WRITABLE_METADATA)[number];

// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export interface SubresourceDefinition<T = any> {
  /** "status", "scale", "log", "token", … */
  readonly name: string;
  /** The kind of the bodies. Discovery shows it as well. */
  readonly kind: string;
  /** Group and version of that kind. By default, they are the parent's. */
  readonly group?: string;
  readonly version?: string;
  readonly verbs: readonly Verb[];
  /**
   * How requests for the subresource work:
   * - status, object: get, update and patch the parent. The subresource's own strategy decides
   *   which changes are kept.
   * - scale: show the parent as an autoscaling/v1 Scale by means of `definition.scale`.
   * - create: POST an object of another kind (binding, eviction, token).
   * - connect: log, exec, attach, portforward, proxy.
   */
  readonly style: "status" | "object" | "scale" | "create" | "connect";
  /**
   * Status fields that this subresource can't own, because only other subresources may change them.
   */
  readonly unowned?: readonly string[];
  /**
   * Metadata fields that a status update can't change. By default, it can change all
   * client-writable ones.
   */
  readonly fixedMetadata?: readonly WritableMetadata[];
  readonly strategy?: UpdateStrategy<T>;
}

/** Turns an object of a kind into an autoscaling/v1 Scale and back. */
// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export interface ScaleView<T = any> {
  /** The path that maps to the Scale's spec.replicas, such as ["spec", "replicas"]. */
  readonly path: readonly string[];
  get(obj: T): KubeObject;
  /**
   * Returns why the object's Scale can't be read (it can still be written), or undefined if it can.
   */
  whyUnreadable?(obj: T): string | undefined;
  /** Writes spec.replicas of `scale` into `obj`. */
  set(obj: T, scale: KubeObject): void;
}

/**
 * Describes how a resource is stored. Several definitions can be views of the same stored objects:
 * events.k8s.io/v1 is a view of core/v1 events, and autoscaling/v1 of autoscaling/v2.
 */
export interface StorageView {
  /** Group and plural name of the definition that owns the storage. */
  readonly group: string;
  readonly resource: string;
  /** The version in which objects are stored. */
  readonly version: string;
  /**
   * Converts to the stored form, as fromStored converts back. Both leave their argument unchanged.
   * They are absent if this definition is the stored form itself.
   */
  toStored?(obj: KubeObject): KubeObject;
  fromStored?(obj: KubeObject): KubeObject;
  /**
   * Converts the objects to a version, preserving order. Set if a conversion webhook is configured;
   * the API server then calls it instead of toStored and fromStored for objects of other versions.
   */
  convert?(objects: readonly KubeObject[], version: string): Promise<readonly KubeObject[]>;
  /**
   * Returns a copy of a stored object, pruned and defaulted by the current schema of its own
   * version. `convert` receives this copy.
   */
  refresh?(obj: KubeObject): KubeObject;
}

/** One version of a kind, as its field managers see it. */
export interface KindVersion {
  readonly shape: Shape;
  /** Where this version has the number of replicas, if it has the subresource "scale". */
  readonly scalePath?: readonly string[] | undefined;
}

/**
 * All versions of a kind, also those that aren't served. A manager's fields have the names of the
 * version in which it wrote them.
 */
export interface KindVersions {
  /** Whether the schemas may have changed since managers recorded their fields. */
  readonly mayHaveChanged?: boolean;
  /** Returns undefined if the kind doesn't have this version, or no longer does. */
  find(apiVersion: string): KindVersion | undefined;
  /**
   * Converts an object into another of these versions, and leaves the argument unchanged. The
   * object may be incomplete or invalid, and it gets no defaults.
   * @throws ApiError if the object can't be converted
   */
  convert(obj: KubeObject, apiVersion: string): KubeObject | Promise<KubeObject>;
}

/** A CustomResourceDefinition's schema, prepared for the parts of this library that need it. */
export interface CustomSchema {
  /** The CustomResourceDefinition of this kind. */
  readonly crd: KubeObject;
  /**
   * Turns a parsed tree into an object of this kind in place. It removes unknown fields and returns
   * their names.
   * @param applied whether the tree is the result of an apply, in which nulls stay
   * @throws DecodeError
   */
  conform(tree: Record<string, unknown>, applied?: boolean): ConformResult;
  /** The fields as server-side apply sees them. */
  readonly shape: Shape;
  /** The schema that OpenAPI v3 publishes. OpenAPI v2 leaves out what it cannot express. */
  readonly openApi: Record<string, unknown>;
  /**
   * Calls `listener` when this definition is removed or replaced, so that its watches can be
   * closed. Returns an unsubscribe function.
   */
  onRetired?(listener: () => void): () => void;
}

// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export interface ResourceDefinition<T extends KubeObject = any> {
  readonly group: string; // "" is the core group
  readonly version: string;
  readonly resource: string; // plural
  readonly singular: string;
  readonly kind: string;
  readonly listKind: string;
  readonly namespaced: boolean;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly verbs: readonly Verb[];
  /** The verbs that discovery advertises, if only a subset. */
  readonly advertisedVerbs?: readonly Verb[];
  /** Name of the schema, such as "core/v1.Pod". */
  readonly schema: string;
  /**
   * Set for custom resources, whose schema comes from their CRD instead of the `schema` directory.
   */
  readonly custom?: CustomSchema;
  /** Undefined if nothing is stored, because objects can only be created (reviews, bindings). */
  readonly storage: StorageView | undefined;
  /** Set for custom resources, and for built-in kinds that are served in two versions. */
  readonly versions?: KindVersions;
  readonly subresources: readonly SubresourceDefinition<T>[];
  readonly scale?: ScaleView<T>;
  /**
   * An annotation that upstream computes for the whole object, so that tables and other views with
   * only metadata lack it.
   */
  readonly hiddenAnnotation?: string;
  /**
   * Returns the object without the fields that are stored, but that only its subresources show. If
   * it has none, this is the argument itself, which is never changed.
   */
  withoutHidden?(obj: T): T;
  /** The deprecation message, sent as a Warning header with every response. */
  readonly deprecation?: string;
  readonly columns: readonly Column[];
  /** Returns the cells in the order of `columns`. */
  row(obj: T, nowMs: number): Cell[];
  rowConditions?(obj: T): RowCondition[] | undefined;
  /** Sets defaults, like upstream's SetDefaults_X. Idempotent. */
  readonly defaults: (obj: T) => void;
  readonly strategy: Strategy<T>;
  /**
   * Functions that read the fields which a fieldSelector may name, besides metadata.name and
   * metadata.namespace.
   */
  readonly selectableFields: Readonly<Record<string, (obj: T) => string>>;
  /**
   * Returns the error message for an unsupported field in a fieldSelector, if the kind has a custom
   * one.
   */
  unsupportedFieldMessage?(label: string): string;
}

/** All kinds that a server serves. Custom resources can be added and removed while it runs. */
export interface Definitions {
  find(group: string, version: string, resource: string): ResourceDefinition | undefined;
  /**
   * Works like `find`, for a built-in resource that is always served.
   * @throws InvariantError if it isn't
   */
  get(group: string, version: string, resource: string): ResourceDefinition;
  findKind(group: string, version: string, kind: string): ResourceDefinition | undefined;
  /** Returns all definitions in the order of registration, which is also the order of discovery. */
  all(): readonly ResourceDefinition[];
  /**
   * Returns the groups, the core group "" first. The preferred version of each group comes first.
   */
  groups(): readonly { group: string; versions: readonly string[] }[];
  add(definition: ResourceDefinition): void;
  remove(group: string, version: string, resource: string): void;
  /**
   * Changes whenever a kind is added or removed. ETags and caches of derived documents depend on
   * it.
   */
  readonly revision: number;
}

export type FieldValidation = "Strict" | "Warn" | "Ignore";

export interface DecodeOptions {
  /**
   * The request's Content-Type. JSON (the default), application/yaml and
   * application/vnd.kubernetes.protobuf are supported.
   */
  contentType?: string;
  fieldValidation?: FieldValidation;
}

export interface Decoded<T extends KubeObject = KubeObject> {
  object: T;
  /** Messages for Warning headers (fieldValidation=Warn). */
  warnings: string[];
}

export type PatchType = "json" | "merge" | "strategic";

export interface PatchRequest {
  type: PatchType;
  body: Uint8Array;
  fieldValidation?: FieldValidation;
  /** Receives warnings that are sent to the client even if the patch is rejected. */
  warn?(problem: string): void;
}

export interface ApplyRequest {
  /** A configuration in JSON or YAML. */
  body: Uint8Array;
  manager: string;
  force: boolean;
  subresource?: string;
  nowMs: number;
  fieldValidation?: FieldValidation;
}

export interface ManagedWrite {
  manager: string;
  subresource?: string;
  nowMs: number;
}

export interface LabelMatcher {
  readonly empty: boolean;
  /**
   * A label that the selector requires to have exactly this value, if any. Lists can then use an
   * index.
   */
  readonly exact: { readonly label: string; readonly value: string } | undefined;
  matches(labels: Record<string, string> | undefined): boolean;
  toString(): string;
}

export interface FieldMatcher {
  readonly empty: boolean;
  matches(obj: KubeObject): boolean;
  /**
   * Returns the value that the selector requires with "=" for a field such as "metadata.name".
   * Lists can then use an index.
   */
  exact(label: string): string | undefined;
  toString(): string;
}
