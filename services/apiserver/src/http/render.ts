import {
  apiError,
  encodeProtobuf,
  getProtobufSchema,
  jsonText,
  type KubeObject,
  PROTOBUF_MEDIA_TYPE,
  partialObject,
  type ResourceDefinition,
  type Status,
  type Table,
  toTable,
} from "@flotilla/api";
import { assert } from "@flotilla/base";
import type { Format } from "../request/negotiate.ts";
import type { ListMetadata, Reply } from "../request/reply.ts";
import { yamlText } from "./yaml.ts";

export interface Rendered {
  contentType: string;
  body: Buffer;
}

export interface RenderOptions {
  format: Format;
  includeObject: string | null;
  nowMs: number;
}

const COMMA = 0x2c;
const BRACE = 0x7b;
/** Go's JSON encoder writes a line break after every value, and so does this server. */
const NEWLINE = Buffer.from("\n");
const LIST_END = Buffer.from("]}\n");
const NOTHING = Buffer.alloc(0);
const CHUNK_BYTES = 256 * 1024;

type ListReply = Extract<Reply, { type: "list" }>;

/** Formats an object or a list as JSON, YAML or protobuf, whichever was negotiated. */
export function render(
  reply: Extract<Reply, { type: "object" | "list" }>,
  options: RenderOptions,
): Rendered {
  const { format } = options;
  if (format.media === "yaml") {
    return {
      contentType: "application/yaml",
      body: Buffer.from(yamlText(buildResponseObject(reply, options))),
    };
  }
  if (format.media === "protobuf") {
    return {
      contentType: PROTOBUF_MEDIA_TYPE,
      body: renderProtobuf(buildResponseObject(reply, options)),
    };
  }
  return { contentType: "application/json", body: renderJson(reply, options) };
}

/**
 * Returns whether a reply can be sent as protobuf. Built-in kinds and types such as Status can, but
 * custom resources can't.
 */
export function hasProtobuf(reply: Extract<Reply, { type: "object" | "list" | "watch" }>): boolean {
  // A stored object has the kind of its definition, so the object itself needn't be read.
  const { definition } = reply;
  if (reply.type === "object" && !(reply.entry && definition)) {
    return getProtobufSchema(reply.object) !== undefined;
  }
  // A custom kind may be named like a built-in one, without having its fields.
  return (
    definition !== undefined &&
    !definition.custom &&
    getProtobufSchema({ apiVersion: getApiVersion(definition), kind: definition.kind }) !==
      undefined
  );
}

export function renderProtobuf(object: { apiVersion?: string; kind?: string }): Buffer {
  const schema = getProtobufSchema(object);
  assert(schema, `${object.apiVersion} ${object.kind} has a protobuf form`);
  const bytes = encodeProtobuf(schema, object);
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/**
 * Formats a Status as protobuf if the client prefers that, and as JSON otherwise. An unknown Accept
 * header is not an error here.
 */
export function renderStatus(status: Status, accept: string | undefined): Rendered {
  const wantsProtobuf = (accept ?? "").trimStart().startsWith(PROTOBUF_MEDIA_TYPE);
  if (wantsProtobuf) return { contentType: PROTOBUF_MEDIA_TYPE, body: renderProtobuf(status) };
  return { contentType: "application/json", body: Buffer.from(`${jsonText(status)}\n`) };
}

function renderJson(
  reply: Extract<Reply, { type: "object" | "list" }>,
  options: RenderOptions,
): Buffer {
  if (options.format.as === "object" || !reply.definition) {
    if (reply.type === "list") {
      const [body] = listChunks(reply, Number.POSITIVE_INFINITY);
      return body!;
    }
    if (reply.entry) return Buffer.concat([reply.entry.json, NEWLINE]);
    return Buffer.from(`${jsonText(reply.object)}\n`);
  }
  return Buffer.from(`${jsonText(buildResponseObject(reply, options))}\n`);
}

function buildResponseObject(
  reply: Extract<Reply, { type: "object" | "list" }>,
  options: RenderOptions,
): object {
  const { definition } = reply;
  const objects =
    reply.type === "list"
      ? reply.entries.map((entry) => entry.object)
      : [reply.object as KubeObject];

  if (definition && options.format.as === "table") {
    return buildTable(
      definition,
      objects,
      options,
      reply.type === "list" ? reply.metadata : undefined,
    );
  }

  if (definition && options.format.as !== "object") {
    const partials = objects.map((object) =>
      partialObject(definition, object, options.format.version),
    );
    if (reply.type === "object") return partials[0]!;
    return {
      kind: "PartialObjectMetadataList",
      apiVersion: `meta.k8s.io/${options.format.version}`,
      metadata: reply.metadata,
      // Upstream writes null if there are none.
      items: partials.length > 0 ? partials : null,
    };
  }

  if (reply.type === "object") return reply.object;
  const items = objects.map((object) => toListItem(reply.definition, object));
  return {
    kind: reply.definition.listKind,
    apiVersion: getApiVersion(reply.definition),
    metadata: reply.metadata,
    items,
  };
}

export function buildTable(
  def: ResourceDefinition,
  objects: readonly KubeObject[],
  options: RenderOptions,
  metadata: ListMetadata | undefined,
  noHeaders = false,
): Table {
  const include = options.includeObject || "Metadata";
  if (include !== "None" && include !== "Object" && include !== "Metadata") {
    const problem = `includeObject: Invalid value: ${JSON.stringify(include)}: must be 'Metadata', 'Object', 'None', or empty`;
    throw apiError("BadRequest", `Unable to convert to Table as requested: ${problem}`);
  }
  return toTable(def, objects, {
    nowMs: options.nowMs,
    version: options.format.version,
    includeObject: include,
    noHeaders,
    metadata: { ...(metadata ?? { resourceVersion: objects[0]?.metadata.resourceVersion ?? "" }) },
  });
}

export const getApiVersion = (def: ResourceDefinition): string =>
  def.group === "" ? def.version : `${def.group}/${def.version}`;

/** Returns whether a list is too large for one chunk, and has a format that `listChunks` writes. */
export const isStreamed = ({ entries }: ListReply, { media, as }: Format): boolean =>
  media === "json" &&
  as === "object" &&
  entries.reduce((sum, { json }) => sum + json.length, 0) > CHUNK_BYTES;

/**
 * Formats a list as JSON, one chunk at a time (KEP-5116). A chunk ends with the item that fills it.
 * Anything that can fail happens before this function returns.
 */
export function listChunks(
  { definition: def, entries, metadata }: ListReply,
  chunkBytes = CHUNK_BYTES,
): Iterable<Buffer> {
  // Lists of custom resources always have this field, as upstream's.
  const listMeta = def.custom ? { continue: "", ...metadata } : metadata;

  const head = JSON.stringify({
    kind: def.listKind,
    apiVersion: getApiVersion(def),
    metadata: listMeta,
  });
  const start = Buffer.from(`${head.slice(0, -1)},"items":[`);

  // This server writes kind and apiVersion first, so they can be cut off without parsing the
  // object.
  const opening = Buffer.from(
    def.custom ? "{" : `{"kind":"${def.kind}","apiVersion":"${getApiVersion(def)}",`,
  );
  const texts = entries.map((entry) => {
    if (startsWith(entry.json, opening)) return entry.json;
    return Buffer.concat([
      opening,
      Buffer.from(jsonText(toListItem(def, entry.object))).subarray(1),
    ]);
  });

  function* generate(): Generator<Buffer> {
    let from = 0;
    do {
      let to = from;
      let bytes = 0;
      while (to < texts.length && bytes < chunkBytes) bytes += texts[to++]!.length;
      const [before, after] = [
        from === 0 ? start : NOTHING,
        to === texts.length ? LIST_END : NOTHING,
      ];

      // Each item is copied once, directly to its final offset. It gets a new opening brace, and all
      // but the first get a comma.
      const itemBytes = bytes + (to - from) * (2 - opening.length);
      const chunk = Buffer.allocUnsafe(before.length + itemBytes + after.length);
      let at = before.copy(chunk);
      for (; from < to; from++) {
        if (from > 0) chunk[at++] = COMMA;
        chunk[at++] = BRACE;
        at += texts[from]!.copy(chunk, at, opening.length);
      }
      yield chunk.subarray(0, at + after.copy(chunk, at));
    } while (from < texts.length);
  }
  return generate();
}

function startsWith(bytes: Buffer, start: Buffer): boolean {
  for (let i = 0; i < start.length; i++) if (bytes[i] !== start[i]) return false;
  return true;
}

/**
 * Returns an object as an item of a list. As in upstream, only custom resources name their kind
 * there.
 */
function toListItem(def: ResourceDefinition, object: KubeObject): object {
  if (def.custom) return object;
  const { kind: _, apiVersion: __, ...fields } = object;
  return fields;
}
