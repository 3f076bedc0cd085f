import { HpackReader, throwMalformed } from "./hpack-reader.ts";
import { type Entry, FIRST_DYNAMIC, STATIC_TABLE } from "./static-table.ts";

/**
 * Decoded headers. Their names are in lower case. The values of a repeated header are joined by
 * commas.
 */
export type Headers = Readonly<Record<string, string>>;

export interface DecoderLimits {
  /** The size of the dynamic table that SETTINGS_HEADER_TABLE_SIZE allows the peer. */
  readonly maxTableBytes: number;
  /**
   * Limits the decoded headers of one block, with 32 bytes added for each. A few indexed bytes can
   * mean very long values.
   */
  readonly maxHeadersBytes: number;
  /**
   * Limits the number of headers in one block. A header may take one byte to send and a hundred to
   * keep.
   */
  readonly maxHeaders?: number;
}

const ENTRY_OVERHEAD_BYTES = 32;
/**
 * How many decoded blocks are cached, since most calls repeat the same few requests and responses.
 */
const MAX_CACHED_BLOCKS = 8;
const MAX_CACHED_BLOCK_BYTES = 512;

/**
 * Decodes the header blocks of one direction of a connection (RFC 7541). Each block may depend on
 * earlier ones. Invariants:
 * 1. `tableBytes` is the size of all entries in the table, and never exceeds the limit.
 * 2. The cached blocks are valid as long as the table doesn't change.
 */
export class HpackDecoder {
  private readonly limits: DecoderLimits;
  private readonly reader = new HpackReader();
  /** The dynamic table, with the newest entry last. */
  private readonly table: Entry[] = [];
  private tableBytes = 0;
  private maxTableBytes: number;
  /**
   * Cached blocks that didn't change the table, with the newest first. Every change of the table
   * empties the cache.
   */
  private cache: { readonly text: string; readonly headers: Headers }[] = [];

  constructor(limits: DecoderLimits) {
    this.limits = limits;
    this.maxTableBytes = limits.maxTableBytes;
  }

  /**
   * Decodes a block, whose memory may be reused afterwards. Later calls may return the same object,
   * so it must not be changed.
   * @throws ConnectionError
   */
  decode(block: Buffer): Headers {
    // A string is a cheaper copy than a buffer, which the garbage collector has to track outside of
    // the heap.
    const text = block.length <= MAX_CACHED_BLOCK_BYTES ? block.toString("latin1") : undefined;
    for (const known of this.cache) if (known.text === text) return known.headers;
    const { headers, pure } = this.read(block);
    if (!pure) {
      this.cache.length = 0;
    } else if (text !== undefined) {
      this.addToCache(text, headers);
    }
    return headers;
  }

  private addToCache(text: string, headers: Headers): void {
    if (this.cache.length === MAX_CACHED_BLOCKS) this.cache.pop();
    this.cache.unshift({ text, headers });
  }

  /** Decodes a block. `pure` is true if the block didn't change the table. */
  private read(block: Buffer): { headers: Headers; pure: boolean } {
    const { reader } = this;
    const headers: Record<string, string> = Object.create(null);
    let pure = true;
    let bytes = 0;
    let left = this.limits.maxHeaders ?? Number.POSITIVE_INFINITY;

    reader.begin(block);
    while (!reader.done) {
      const first = reader.next;
      let entry: Entry;
      if (first & 0x80) {
        entry = this.entry(reader.integer(7));
      } else if ((first & 0xe0) === 0x20) {
        if (bytes > 0) throwMalformed("a table's size in the middle of a block");
        this.resize(reader.integer(5));
        pure = false;
        continue;
      } else {
        // A literal with indexing begins with the bits 01. Literals without indexing (0000) and
        // never indexed (0001) are treated alike.
        const indexed = (first & 0x40) !== 0;
        entry = this.literal(indexed ? 6 : 4);
        if (indexed) this.add(entry);
        pure &&= !indexed;
      }

      const [name, value] = entry;
      bytes += getEntrySize(entry);
      if (bytes > this.limits.maxHeadersBytes) throwMalformed("the headers are too large");
      if (--left < 0) throwMalformed("too many headers");

      const before = headers[name];
      headers[name] = before === undefined ? value : `${before}, ${value}`;
    }

    return { headers, pure };
  }

  private entry(index: number): Entry {
    const entry =
      index < FIRST_DYNAMIC
        ? STATIC_TABLE[index - 1]
        : this.table[this.table.length - 1 - (index - FIRST_DYNAMIC)];
    return entry ?? throwMalformed(`no header has the index ${index}`);
  }

  private literal(prefixBits: number): Entry {
    const index = this.reader.integer(prefixBits);
    const name = index === 0 ? this.reader.string() : this.entry(index)[0];
    return [name, this.reader.string()];
  }

  private add(entry: Entry): void {
    this.table.push(entry);
    this.tableBytes += getEntrySize(entry);
    this.evict();
  }

  private resize(maxBytes: number): void {
    if (maxBytes > this.limits.maxTableBytes) throwMalformed("the table may not be that large");
    this.maxTableBytes = maxBytes;
    this.evict();
  }

  private evict(): void {
    while (this.tableBytes > this.maxTableBytes) {
      const oldest = this.table.shift();
      if (!oldest) return;
      this.tableBytes -= getEntrySize(oldest);
    }
  }
}

const getEntrySize = ([name, value]: Entry): number =>
  name.length + value.length + ENTRY_OVERHEAD_BYTES;
