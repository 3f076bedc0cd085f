import {
  jsonText,
  type KubeObject,
  PROTOBUF_MEDIA_TYPE,
  partialObject,
  type ResourceDefinition,
  type Status,
  watchFrame,
} from "@flotilla/api";
import type { Format } from "../request/negotiate.ts";
import type {
  EventType,
  StoredObject,
  StreamResponse,
  WatchSink,
  WatchSource,
} from "../request/reply.ts";
import { buildTable, getApiVersion, renderProtobuf } from "./render.ts";

/**
 * If more bytes than this wait to be sent, the client is disconnected.
 * It can continue from the last resourceVersion that it read.
 */
const MAX_UNSENT_BYTES = 16 * 1024 * 1024;
const OPEN: Record<string, Buffer> = Object.fromEntries(
  ["ADDED", "MODIFIED", "DELETED", "BOOKMARK", "ERROR"].map((type) => [
    type,
    Buffer.from(`{"type":"${type}","object":`),
  ]),
);
const CLOSE = Buffer.from("}\n");
const INITIAL_EVENTS_END = { "k8s.io/initial-events-end": "true" };

export interface WatchWriterOptions {
  format: Format;
  includeObject: string | null;
  now: () => number;
  headers?: Record<string, string | string[]>;
  /** Called when the client has read the initial events, or all but a buffer's worth, or the watch ends. */
  onInitialized?: () => void;
}

/**
 * Streams a watch as JSON lines or protobuf frames. Resolves when the client or the server has
 * closed it.
 */
export function writeWatch(
  response: StreamResponse,
  def: ResourceDefinition,
  source: WatchSource,
  options: WatchWriterOptions,
): Promise<void> {
  const { media } = options.format;
  const contentType =
    media === "protobuf" ? `${PROTOBUF_MEDIA_TYPE};stream=watch` : "application/json";
  response.writeHead(200, {
    "Content-Type": contentType,
    "Cache-Control": "no-cache, private",
    ...options.headers,
  });
  // Clients take the watch as established when the headers arrive, so send them before the first
  // event.
  response.flushHeaders();

  return new Promise((resolve) => {
    const sink = new ResponseSink(response, def, options);
    const stop = source.start(sink);
    if (sink.isBlocked) {
      response.once("drain", () => options.onInitialized?.());
    } else {
      options.onInitialized?.();
    }

    response.on("error", () => {});
    response.on("close", () => {
      stop();
      resolve();
    });
  });
}

class ResponseSink implements WatchSink {
  /** Whether the last write has filled the response's buffer. */
  isBlocked = false;
  private parts: Buffer[] = [];
  private headersSent = false;
  private readonly response: StreamResponse;
  private readonly def: ResourceDefinition;
  private readonly options: WatchWriterOptions;

  constructor(response: StreamResponse, def: ResourceDefinition, options: WatchWriterOptions) {
    this.response = response;
    this.def = def;
    this.options = options;
  }

  get overflowing(): boolean {
    return this.response.writableLength > MAX_UNSENT_BYTES;
  }

  event(type: EventType, entry: StoredObject): void {
    const { as, media, version } = this.options.format;
    if (as === "table") {
      this.send(type, this.table([entry.object]));
    } else if (as !== "object") {
      this.send(type, partialObject(this.def, entry.object, version));
    } else if (media === "protobuf") {
      this.parts.push(entry.variant(`watch ${type}`, () => frame(type, entry.object)));
    } else {
      this.line(type, entry.json);
    }
  }

  bookmark(revision: number, { initial }: { initial: boolean }): void {
    const metadata = {
      resourceVersion: String(revision),
      ...(initial ? { annotations: INITIAL_EVENTS_END } : {}),
    };
    const object = { kind: this.def.kind, apiVersion: getApiVersion(this.def), metadata };
    const { as, version } = this.options.format;
    if (as === "table") {
      this.send("BOOKMARK", this.table([object], initial));
    } else {
      this.send("BOOKMARK", as === "object" ? object : partialObject(this.def, object, version));
    }
  }

  error(status: Status): void {
    this.send("ERROR", status);
    this.flush();
  }

  flush(): void {
    if (this.parts.length === 0 || this.response.destroyed) return;
    const batch = joined(this.parts);
    this.parts = [];
    this.isBlocked = !this.response.write(batch);
  }

  end(): void {
    this.flush();
    this.response.end();
    this.options.onInitialized?.();
  }

  private send(type: string, object: object): void {
    if (this.options.format.media === "protobuf") {
      this.parts.push(frame(type, object));
    } else {
      this.line(type, Buffer.from(jsonText(object)));
    }
  }

  private line(type: string, object: Buffer): void {
    this.parts.push(OPEN[type]!, object, CLOSE);
  }

  /**
   * Converts objects to a Table.
   * @param annotated whether the object's annotations are needed. They are then sent even if the
   *   client requested rows without objects
   */
  private table(objects: KubeObject[], annotated = false): object {
    const { format, now } = this.options;
    const includeObject =
      annotated && this.options.includeObject === "None" ? "Metadata" : this.options.includeObject;
    const table = buildTable(
      this.def,
      objects,
      { format, includeObject, nowMs: now() },
      undefined,
      this.headersSent,
    );
    this.headersSent = true;
    return table;
  }
}

/**
 * The batch that a watch has just sent. It is kept until the next microtask, by when the other
 * watches have sent theirs.
 */
let latest: { parts: readonly Buffer[]; bytes: Buffer } | undefined;

/**
 * Concatenates the chunks of a batch. Watches with the same events share the buffer, so that it is
 * copied only once.
 */
function joined(parts: readonly Buffer[]): Buffer {
  if (latest?.parts.length === parts.length && latest.parts.every((part, i) => part === parts[i])) {
    return latest.bytes;
  }
  const bytes = Buffer.concat(parts);
  if (!latest) queueMicrotask(() => (latest = undefined));
  latest = { parts, bytes };
  return bytes;
}

const frame = (type: string, object: object): Buffer =>
  Buffer.from(watchFrame(type, renderProtobuf(object)));
