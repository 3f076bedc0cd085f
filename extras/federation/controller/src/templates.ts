import { getApiVersion, type KubeObject, type ResourceType } from "@flotilla/api";
import { type Informer, type InformerFactory, objectKey, splitKey } from "@flotilla/client";
import type { ResourceBinding } from "@flotilla/federation-api";
import type { Kinds } from "./members/kinds.ts";

type Ref = { apiVersion?: string; kind?: string };

const SEPARATOR = " ";

/**
 * Returns a key for an object that is unique across all kinds, such as "apps/v1 Deployment
 * default/web".
 */
export const templateKey = (
  { apiVersion, kind }: Ref,
  meta: { name?: string; namespace?: string },
): string => [apiVersion, kind, objectKey(meta)].join(SEPARATOR);

/**
 * Caches the resource templates that policies select. They can be of any kind, so informers are
 * started on demand.
 */
export class Templates {
  private readonly kinds: Kinds;
  private readonly informers: InformerFactory;
  private readonly watched = new Map<string, Informer<KubeObject>>();
  private readonly listeners: ((key: string) => void)[] = [];

  constructor(kinds: Kinds, informers: InformerFactory) {
    this.kinds = kinds;
    this.informers = informers;
  }

  /** Calls the listener with the key of each object that is added, updated or deleted. */
  onChange(listener: (key: string) => void): void {
    this.listeners.push(listener);
  }

  /**
   * Resolves once the informer for this kind has synced, or to undefined if the kind isn't served.
   */
  async watch(ref: Ref): Promise<Informer<KubeObject> | undefined> {
    const type = await this.kinds.find(ref);
    if (!type) return undefined;
    const name = formatTypeName(type);
    let informer = this.watched.get(name);
    if (!informer) {
      informer = this.informers.informer(type);
      this.watched.set(name, informer);
      const onEvent = ({ metadata }: KubeObject) => {
        for (const listener of this.listeners) {
          listener(templateKey({ apiVersion: getApiVersion(type), kind: type.kind }, metadata));
        }
      };
      informer.subscribe({ add: onEvent, update: onEvent, delete: onEvent });
    }
    await informer.synced();
    return informer;
  }

  /** Returns an object, or undefined if it doesn't exist. Its kind and version are always set. */
  async find(
    ref: Ref,
    meta: { name: string; namespace?: string },
  ): Promise<KubeObject | undefined> {
    const informer = await this.watch(ref);
    const found = informer?.lister.get(meta.name, meta.namespace);
    return found && { ...found, apiVersion: ref.apiVersion, kind: ref.kind };
  }

  /**
   * Returns the object that a binding refers to. A binding can only refer to objects in its own
   * namespace, regardless of its author.
   */
  async findByBinding({
    metadata,
    spec: { resource },
  }: ResourceBinding): Promise<KubeObject | undefined> {
    const object = await this.find(resource, resource);
    return object?.metadata.namespace === metadata.namespace ? object : undefined;
  }

  findType(ref: Ref): Promise<ResourceType<KubeObject> | undefined> {
    return this.kinds.find(ref);
  }

  findByKey(key: string): Promise<KubeObject | undefined> {
    const { ref, meta } = parseKey(key);
    return this.find(ref, meta);
  }

  keys(): string[] {
    return [...this.watched.values()].flatMap(({ type, lister }) =>
      lister
        .list()
        .map(({ metadata }) =>
          templateKey({ apiVersion: getApiVersion(type), kind: type.kind }, metadata),
        ),
    );
  }
}

export function parseKey(key: string): {
  ref: Required<Ref>;
  meta: { name: string; namespace?: string };
} {
  const [apiVersion = "", kind = "", object = ""] = key.split(SEPARATOR);
  return { ref: { apiVersion, kind }, meta: splitKey(object) };
}

const formatTypeName = (type: ResourceType<KubeObject>): string =>
  `${getApiVersion(type)} ${type.kind}`;
