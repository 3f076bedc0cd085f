import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex, Writable } from "node:stream";
import type { KubeObject, ResourceDefinition, Status } from "@flotilla/api";

/**
 * An object with its JSON from etcd. Most responses send the JSON unchanged, so `object` is parsed
 * only when it is first read.
 */
export interface StoredObject {
  readonly json: Buffer;
  readonly object: KubeObject;
  /** Returns another encoding of the object. It is computed once and then shared by all clients. */
  variant(name: string, make: () => Buffer): Buffer;
}

export type EventType = "ADDED" | "MODIFIED" | "DELETED";

/**
 * Receives the events of a watch and writes them to the client. HTTP
 * and gRPC have their own implementations. No method blocks or throws.
 */
export interface WatchSink {
  event(type: EventType, entry: StoredObject): void;
  /**
   * Sends a bookmark with the revision that the watch has reached. `initial` means that all
   * existing objects have been sent (KEP-3157).
   */
  bookmark(revision: number, options: { initial: boolean }): void;
  error(status: Status): void;
  /** Sends the buffered events. All events of one etcd revision are sent together. */
  flush(): void;
  end(): void;
  /**
   * Whether the send buffer is over its limit because the client reads too slowly. The watch is
   * then closed.
   */
  readonly overflowing: boolean;
}

export interface WatchSource {
  /** Sends events until the returned function is called or the sink is closed. */
  start(sink: WatchSink): () => void;
}

export interface ListMetadata {
  resourceVersion: string;
  continue?: string;
  remainingItemCount?: number;
}

/**
 * Returns the reply for a stored object. Its JSON is parsed only if `object` is read, since most
 * replies just send the bytes.
 */
export function entryReply(
  code: number,
  definition: ResourceDefinition,
  entry: StoredObject,
): Extract<Reply, { type: "object" }> {
  return new EntryReply(code, definition, entry);
}

/**
 * A reply with a stored object. This is a class because V8 keeps an object literal with a getter as
 * a hash table, which is slow to create and to read.
 */
class EntryReply {
  readonly type = "object";
  readonly code: number;
  readonly definition: ResourceDefinition;
  readonly entry: StoredObject;

  constructor(code: number, definition: ResourceDefinition, entry: StoredObject) {
    this.code = code;
    this.definition = definition;
    this.entry = entry;
  }

  get object(): KubeObject {
    return this.entry.object;
  }
}

/** The destination of a stream: an HTTP response or a WebSocket. */
export interface StreamResponse extends Writable {
  writeHead(code: number, headers: Record<string, string | string[]>): unknown;
  /** Sends the headers immediately, so that the client knows that the stream has begun. */
  flushHeaders(): void;
}

export type UpgradeHandler = (
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
) => Promise<void>;

/** The reply to a request. HTTP and gRPC each write it in their own format. */
export type Reply =
  | {
      type: "object";
      code: number;
      definition: ResourceDefinition | undefined;
      object: KubeObject | object;
      entry?: StoredObject;
    }
  | {
      type: "list";
      definition: ResourceDefinition;
      entries: StoredObject[];
      metadata: ListMetadata;
    }
  | { type: "watch"; definition: ResourceDefinition; source: WatchSource }
  /** A text that is sent unchanged, for discovery, OpenAPI, health and metrics. */
  | {
      type: "document";
      code: number;
      contentType: string;
      body: string | Buffer;
      headers?: Record<string, string>;
    }
  /** A stream of bytes, such as a log. `serve` writes it and ends the response. */
  | { type: "stream"; serve(response: StreamResponse): Promise<void> }
  /** A request that is forwarded to another server with any method, body or protocol. */
  | {
      type: "proxy";
      serve(request: IncomingMessage, response: ServerResponse): Promise<void>;
      upgrade: UpgradeHandler;
    }
  /** A connection that needs an HTTP upgrade: exec, attach or port-forward. */
  | { type: "upgrade"; handle: UpgradeHandler };
