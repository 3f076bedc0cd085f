import type { ResourceDefinition, Status } from "@flotilla/api";
import type { ResponseStream } from "@flotilla/rpc";
import type { WatchEvent, WatchReply } from "@flotilla/rpc/api";
import { getApiVersion } from "../http/render.ts";
import type { WatchSink, WatchSource } from "../request/reply.ts";

/** If more bytes than this wait to be sent, the client is disconnected, as over REST. */
const MAX_UNSENT_BYTES = 16 * 1024 * 1024;
/**
 * Maximum number of events in one message. Sharing a message is efficient, but messages must not
 * become too large.
 */
const MAX_EVENTS = 500;

/**
 * Streams a watch until `signal` aborts, which means that the call has finished. Events from the
 * same change are sent in one message.
 */
export function writeWatch(
  replies: ResponseStream<WatchReply>,
  def: ResourceDefinition,
  source: WatchSource,
  signal: AbortSignal,
  done: () => void,
): void {
  let events: WatchEvent[] = [];
  let closed = false;

  const flush = () => {
    if (events.length === 0 || closed) return;
    const batch = events;
    events = [];
    replies.send({ events: batch });
  };

  const push = (type: string, object: Buffer) => {
    events.push({ type, object });
    if (events.length >= MAX_EVENTS) flush();
  };

  const sink: WatchSink = {
    event: (type, entry) => push(type, entry.json),
    bookmark(revision, { initial }) {
      const annotations = initial ? { annotations: { "k8s.io/initial-events-end": "true" } } : {};
      push(
        "BOOKMARK",
        encode({
          kind: def.kind,
          apiVersion: getApiVersion(def),
          metadata: { resourceVersion: String(revision), ...annotations },
        }),
      );
    },
    error: (status: Status) => push("ERROR", encode(status)),
    flush,
    end() {
      flush();
      closed = true;
      replies.end();
    },
    get overflowing() {
      return replies.call.waitingBytes > MAX_UNSENT_BYTES;
    },
  };

  const stop = source.start(sink);
  const close = () => {
    closed = true;
    stop();
    done();
  };
  if (signal.aborted) {
    close();
  } else {
    signal.addEventListener("abort", close, { once: true });
  }
}

const encode = (object: object): Buffer => Buffer.from(JSON.stringify(object));
