import type { KubeObject } from "@flotilla/api";
import { objectKey, type ReflectorDeps, splitKey } from "@flotilla/client";
import { reflect } from "@flotilla/client/reflector.ts";
import type { ObjectView } from "./view.ts";

/**
 * Keeps a view in sync with a reflector. It stores only the objects' keys and versions. Objects
 * from the first list count as preexisting.
 */
export class ViewWatch {
  private readonly view: ObjectView;
  private readonly recordObject: (key: string, object: unknown) => void;
  /** Each object's UID, resourceVersion and recording key. */
  private readonly known = new Map<
    string,
    { uid: string; version: string; recorded: string | undefined }
  >();
  private isFirst = true;

  constructor(view: ObjectView, recordObject: (key: string, object: unknown) => void) {
    this.view = view;
    this.recordObject = recordObject;
  }

  /**
   * Lists and watches until the signal aborts. Call it again to reconnect. Resolves once the
   * objects are listed.
   */
  open(deps: ReflectorDeps, signal: AbortSignal): Promise<void> {
    const { clock } = deps;
    const listed = Promise.withResolvers<void>();
    let removed = new Set<string>();
    const sink = {
      page: (items: KubeObject[], isFirst: boolean) => {
        if (isFirst) removed = new Set(this.known.keys());
        for (const item of items) {
          removed.delete(objectKey(item.metadata));
          this.set(item, clock.now());
        }
      },
      replace: () => {
        for (const key of removed) this.delete(key, clock.now());
        removed.clear();
        this.isFirst = false;
        listed.resolve();
      },
      apply: (type: string, object: KubeObject) => {
        if (type === "DELETED") {
          this.delete(objectKey(object.metadata), clock.now());
        } else {
          this.set(object, clock.now());
        }
      },
    };

    void reflect(deps, this.view.type, this.view.options ?? {}, sink, signal);
    return listed.promise;
  }

  private set(object: KubeObject, at: number): void {
    const { uid = "", resourceVersion: version = "" } = object.metadata;
    const key = objectKey(object.metadata);
    const before = this.known.get(key);
    if (before?.uid === uid && before.version === version) return;
    if (before && before.uid !== uid) this.delete(key, at);
    this.view.set(object, at, this.isFirst);
    const recorded = this.view.getKey?.(object);
    this.known.set(key, { uid, version, recorded });
    if (recorded) this.recordObject(recorded, object);
  }

  private delete(key: string, at: number): void {
    const before = this.known.get(key);
    if (!before) return;
    this.known.delete(key);
    const { namespace = "", name } = splitKey(key);
    this.view.delete(namespace, name, at);
    if (before.recorded) this.recordObject(before.recorded, undefined);
  }
}
