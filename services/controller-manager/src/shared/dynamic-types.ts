import { getApiVersion, isOfType, type KubeObject, type ResourceType } from "@flotilla/api";

export interface TypeHandler {
  added(type: ResourceType<KubeObject>): void;
  removed(type: ResourceType<KubeObject>): void;
}

/**
 * Tracks kinds that are added and removed at runtime. Each kind is represented by one served
 * version.
 */
export abstract class DynamicTypes {
  /** The resource types by resource and group, such as "widgets.example.com". */
  private readonly types = new Map<string, ResourceType<KubeObject>>();
  private readonly handlers: TypeHandler[] = [];

  all(): ResourceType<KubeObject>[] {
    return [...this.types.values()];
  }

  /** Finds a kind regardless of the version, since all versions show the same objects. */
  find(apiVersion: string, kind: string): ResourceType<KubeObject> | undefined {
    return this.all().find((type) => isOfType({ apiVersion, kind }, type));
  }

  /** Calls the handler's `added` for each kind already known, then notifies it of changes. */
  subscribe(handler: TypeHandler): void {
    this.handlers.push(handler);
    for (const type of this.all()) handler.added(type);
  }

  /** Adds or replaces a kind, or removes it if `next` is undefined. */
  protected set(key: string, next: ResourceType<KubeObject> | undefined): void {
    const before = this.types.get(key);
    if (before && next && getApiVersion(before) === getApiVersion(next)) return;
    if (before) {
      this.types.delete(key);
      for (const handler of this.handlers) handler.removed(before);
    }
    if (next) {
      this.types.set(key, next);
      for (const handler of this.handlers) handler.added(next);
    }
  }
}
