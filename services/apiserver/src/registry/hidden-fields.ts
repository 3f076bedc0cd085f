/**
 * Removes fields that a kind stores but doesn't expose from replies. Patches and subresources
 * operate on the full object.
 */
import {
  finishesDeletion,
  jsonText,
  type KubeObject,
  type ResourceDefinition,
} from "@flotilla/api";
import type { Reply, StoredObject, WatchSink } from "../request/reply.ts";

type Redact = (object: KubeObject) => KubeObject;

/**
 * Removes hidden fields from the objects in a reply.
 * @param def a definition that has the function `withoutHidden`
 */
export function withoutHiddenFields(def: ResourceDefinition, verb: string, reply: Reply): Reply {
  const redact = def.withoutHidden;
  if (!redact) return reply;
  switch (reply.type) {
    case "object": {
      const { code, definition } = reply;
      const object = redact(reply.object as KubeObject);
      return object === reply.object || skipsRedaction(def, verb, object)
        ? reply
        : { type: "object", code, definition, object };
    }
    case "list":
      return { ...reply, entries: reply.entries.map((entry) => redactEntry(entry, redact)) };
    case "watch":
      return {
        ...reply,
        source: { start: (sink) => reply.source.start(redactingSink(sink, redact)) },
      };
    default:
      return reply;
  }
}

/**
 * Returns whether a response keeps its hidden fields. Upstream hides nothing if finalizers block a
 * DELETE, or if an update deletes the object by removing the last finalizer.
 */
function skipsRedaction(def: ResourceDefinition, verb: string, object: KubeObject): boolean {
  if (object.metadata.deletionTimestamp === undefined) return false;
  return finishesDeletion(def, object) ? verb === "update" || verb === "patch" : verb === "delete";
}

/**
 * Returns an entry without its hidden fields. Few objects have hidden fields, so their encodings
 * aren't shared between clients.
 */
function redactEntry(entry: StoredObject, redact: Redact): StoredObject {
  const object = redact(entry.object);
  return object === entry.object
    ? entry
    : { object, json: Buffer.from(jsonText(object)), variant: (_, make) => make() };
}

const redactingSink = (sink: WatchSink, redact: Redact): WatchSink => ({
  event: (type, entry) => sink.event(type, redactEntry(entry, redact)),
  bookmark: (revision, options) => sink.bookmark(revision, options),
  error: (status) => sink.error(status),
  flush: () => sink.flush(),
  end: () => sink.end(),
  get overflowing() {
    return sink.overflowing;
  },
});
