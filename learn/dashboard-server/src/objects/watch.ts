import type { KubeObject } from "@flotilla/api";
import { objectKey, type ReflectorDeps, splitKey } from "@flotilla/client";
import { reflect } from "@flotilla/client/reflector.ts";
import type { ObjectView } from "./view.ts";

/**
 * Keeps a view in sync with a reflector. It stores only the objects' keys and versions. Objects from the first list count as preexisting.
 */
export class ViewWatch {
  private readonly view: ObjectView;
  private readonly recordObject: (key: string, object: unknown) => void;
  /** Each object's UID, resourceVersion and recording key. */
  private readonly known = new Map<string, { uid: string; version: string; recorded: string | undefined }>();
  private isFirst = true;

  constructor(view: ObjectView, recordObject: (key: string, object: unknown) => void) {
    this.view = view;
    this.recordObject = recordObject;
  }

  /** Lists and watches until the signal aborts. Call it again to reconnect. */
  open(deps: ReflectorDeps, signal: AbortSignal): void {
    const { clock } = deps;
    const sink = {
      replace: (items: KubeObject[]) => {
        const removed = new Set(this.known.keys());
        for (const item of items) {
          removed.delete(objectKey(item.metadata));
          this.set(item, clock.now());
        }
        for (const key of removed) this.delete(key, clock.now());
        this.isFirst = false;
      },
      apply: (type: string, object: KubeObject) => {
        if (type === "DELETED") this.delete(objectKey(object.metadata), clock.now());
        else this.set(object, clock.now());
      },
    };
    void reflect(deps, this.view.type, {}, sink, signal);
  }

  private set(object: KubeObject, at: number): void {
    const { uid = "", resourceVersion: version = "" } = object.metadata;
    const key = objectKey(object.metadata);
    const before = this.known.get(key);
    if (before?.uid === uid && before.version === version) return;
    if (before && before.uid !== uid) this.delete(key, at);
    const recorded = this.view.keyOf?.(object);
    this.known.set(key, { uid, version, recorded });
    this.view.set(object, at, this.isFirst);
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
