import { errorWithoutReason, jsonText, type KubeObject, type Stored } from "@flotilla/api";
import { readJson } from "@flotilla/base";

const METADATA = Buffer.from('"metadata":{');
const MAX_HEAD_BYTES = 256;

/**
 * One version of a stored object. The cache, requests and watches share it, so it must never be
 * modified. `json` is the stored text with the resourceVersion inserted, so that most reads need
 * neither parse nor stringify it.
 */
export class Entry {
  readonly key: string;
  readonly revision: number;
  /** The ID of the object's etcd lease, or "0" if it has none. Updates keep the lease. */
  readonly lease: string;
  /** The JSON that is sent to clients, in the version in which the object is stored. */
  readonly json: Buffer;
  /**
   * Whether the stored value is encrypted with an old key. The next update then writes it again,
   * even if nothing else changes.
   */
  stale = false;
  /** Whether the object is unchanged since its creation. */
  isFirst = false;
  private parsed: KubeObject | undefined;
  private variants: Map<string, Buffer> | undefined;

  constructor(key: string, revision: number, json: Buffer, lease = "0", parsed?: KubeObject) {
    this.key = key;
    this.revision = revision;
    this.json = json;
    this.lease = lease;
    this.parsed = parsed;
  }

  get object(): Stored {
    this.parsed ??= parse(this.json);
    return this.parsed as Stored;
  }

  get namespace(): string {
    return this.object.metadata.namespace ?? "";
  }

  get name(): string {
    return this.object.metadata.name;
  }

  /**
   * Returns another encoding of the object, such as a line of a watch. It is computed once and then
   * shared by all readers.
   */
  variant(name: string, make: () => Buffer): Buffer {
    this.variants ??= new Map();
    let encoded = this.variants.get(name);
    if (!encoded) {
      encoded = make();
      this.variants.set(name, encoded);
    }
    return encoded;
  }
}

/**
 * Encodes an object for etcd. The resourceVersion is omitted and metadata comes third, so that
 * withResourceVersion can insert it quickly.
 */
export function encodeForStorage(object: KubeObject): Buffer {
  const { kind, apiVersion, metadata } = object;
  // JSON omits fields that are undefined, so these two needn't be removed.
  const stored = { metadata: { ...metadata, resourceVersion: undefined, selfLink: undefined } };
  return Buffer.from(jsonText(Object.assign({ kind, apiVersion, metadata }, object, stored)));
}

/**
 * Creates an entry from a value in etcd. The value is only parsed if it has an unusual form.
 * @throws ApiError if that fails
 */
export function entryOfStored(key: string, value: Buffer, revision: number, lease = "0"): Entry {
  return new Entry(key, revision, withResourceVersion(value, revision), lease);
}

/**
 * Checks a value that someone else has written. The object isn't kept, since most are never needed.
 * @throws ApiError if the value isn't JSON, for example after a change with etcdctl
 */
export const checkDecodable = ({ json }: Entry): void => void parse(json);

function parse(json: Buffer): Stored {
  try {
    const object = readJson<Stored | null>(json.toString());
    if (typeof object?.metadata !== "object") throw new Error("the value isn't an API object");
    return object;
  } catch (error) {
    throw errorWithoutReason(
      `couldn't get version/kind; json parse error: ${(error as Error).message}`,
    );
  }
}

/**
 * Returns a copy of the entry with another revision. A DELETED event contains the last object with
 * the revision of its deletion.
 */
export function entryAt(entry: Entry, revision: number): Entry {
  const { json } = entry;
  const head = json.toString("latin1", 0, Math.min(MAX_HEAD_BYTES, json.length));
  const spliced = `"metadata":{"resourceVersion":"${entry.revision}"`;
  const at = head.indexOf(spliced);
  if (at < 0) return new Entry(entry.key, revision, reencode(json, revision), entry.lease);
  const version = Buffer.from(`"metadata":{"resourceVersion":"${revision}"`);
  return new Entry(
    entry.key,
    revision,
    Buffer.concat([json.subarray(0, at), version, json.subarray(at + spliced.length)]),
    entry.lease,
  );
}

/**
 * Returns whether two entries are versions of one object, and not of two objects that had the same
 * name.
 */
export function isSameObject(a: Entry, b: Entry): boolean {
  const { uid } = a.object.metadata;
  return uid !== undefined && uid === b.object.metadata.uid;
}

function withResourceVersion(value: Buffer, revision: number): Buffer {
  const at = value.subarray(0, MAX_HEAD_BYTES).indexOf(METADATA);
  if (at < 0) return reencode(value, revision);
  const end = at + METADATA.length;
  const version =
    value[end] === 0x7d ? `"resourceVersion":"${revision}"` : `"resourceVersion":"${revision}",`;
  // The buffer doesn't come from Node's shared pool, since a long-lived entry would keep a whole
  // block of the pool in memory.
  const bytes = Buffer.allocUnsafeSlow(value.length + version.length);
  value.copy(bytes, 0, 0, end);
  bytes.write(version, end, "latin1");
  value.copy(bytes, end + version.length, end);
  return bytes;
}

/**
 * Parses a value and encodes it with its resource version. This is needed if another etcd client
 * wrote it with a different field order.
 */
function reencode(value: Buffer, revision: number): Buffer {
  const object = parse(value);
  return Buffer.from(
    jsonText({ ...object, metadata: { ...object.metadata, resourceVersion: String(revision) } }),
  );
}
