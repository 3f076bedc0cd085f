import type { KubeObject } from "@flotilla/api";
import { objectKey, type ReflectorPorts, splitKey } from "@flotilla/client";
import { reflect } from "@flotilla/client/reflector.ts";
import type { ObjectView } from "./view.ts";

/**
 * Keeps a view up to date. It remembers only the names of the objects, not the objects.
 * The first objects are old ones, unless the cluster was just being made.
 */
export class ViewWatch {
  private readonly view: ObjectView;
  private readonly keep: (key: string, object: unknown) => void;
  /** The UID of each object, and the key under which the recording keeps it. */
  private readonly known = new Map<string, { uid: string; version: string; recorded: string | undefined }>();
  private isFirst = true;

  constructor(view: ObjectView, keep: (key: string, object: unknown) => void) {
    this.view = view;
    this.keep = keep;
  }

  /** Lists and watches until the signal aborts. Call it again to use other connections. */
  open(ports: ReflectorPorts, signal: AbortSignal): void {
    const { clock } = ports;
    const sink = {
      replace: (items: KubeObject[]) => {
        const gone = new Set(this.known.keys());
        for (const item of items) {
          gone.delete(objectKey(item.metadata));
          this.set(item, clock.now());
        }
        for (const key of gone) this.delete(key, clock.now());
        this.isFirst = false;
      },
      apply: (type: string, object: KubeObject) => {
        if (type === "DELETED") this.delete(objectKey(object.metadata), clock.now());
        else this.set(object, clock.now());
      },
    };
    void reflect(ports, this.view.type, {}, sink, signal);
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
    if (recorded) this.keep(recorded, object);
  }

  private delete(key: string, at: number): void {
    const before = this.known.get(key);
    if (!before) return;
    this.known.delete(key);
    const { namespace = "", name } = splitKey(key);
    this.view.delete(namespace, name, at);
    if (before.recorded) this.keep(before.recorded, undefined);
  }
}
