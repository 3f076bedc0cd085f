// The Node.js globals that the components need. The build injects these for `Buffer`, `process` and
// `setImmediate`.
import { Buffer as Library } from "buffer/index.js";

const utf8 = new TextDecoder("utf-8", { ignoreBOM: true });
const encoder = new TextEncoder();
const toUrl = (text: string): string =>
  text.replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");
/**
 * The size of the pools that small buffers share, as in Node. Allocating each separately would be
 * several times slower.
 */
const POOL_BYTES = 8192;
/** The alignment of 64-bit numbers. */
const ALIGNED_BYTES = 8;
let pool = new ArrayBuffer(0);
let usedBytes = 0;
/** Maximum number of characters to pass as arguments of one call. More may not fit on the stack. */
const MAX_CHARS = 8192;

/**
 * Node's Buffer. As in Node, it is a real subclass of Uint8Array, which makes allocation several
 * times faster than the library's. The library does string and number conversions.
 */
class Bytes extends Uint8Array {
  static readonly poolSize = POOL_BYTES;
  static readonly compare = (one: Uint8Array, other: Uint8Array): number =>
    Library.compare(one, other);
  static readonly byteLength = (text: string, encoding?: BufferEncoding): number =>
    Library.byteLength(text, encoding);
  static readonly isEncoding = (name: string): boolean => Library.isEncoding(name);
  static readonly isBuffer = (value: unknown): boolean => value instanceof Bytes;
  static readonly allocUnsafeSlow = (length: number): Bytes => new Bytes(length);

  static allocUnsafe(length: number): Bytes {
    if (length > POOL_BYTES / 2) return new Bytes(length);
    if (usedBytes + length > pool.byteLength) {
      pool = new ArrayBuffer(POOL_BYTES);
      usedBytes = 0;
    }
    const bytes = new Bytes(pool, usedBytes, length);
    usedBytes += Math.ceil(length / ALIGNED_BYTES) * ALIGNED_BYTES;
    return bytes;
  }

  static alloc(length: number, fill: string | number = 0): Bytes {
    const bytes = new Bytes(length);
    // The library's method returns the bytes themselves.
    return fill === 0 ? bytes : (Library.prototype.fill.call(bytes, fill) as unknown as Bytes);
  }

  static override from(value: unknown, encoding?: unknown, length?: number): Bytes {
    if (typeof value === "string") {
      if (encoding === undefined || encoding === "utf8" || encoding === "utf-8") {
        return over(encoder.encode(value));
      }
      return over(
        Library.from(value, (encoding === "base64url" ? "base64" : encoding) as BufferEncoding),
      );
    }
    if (value instanceof ArrayBuffer) {
      return new Bytes(value, encoding as number | undefined, length);
    }
    return new Bytes(value as ArrayLike<number>);
  }

  static concat(
    list: readonly Uint8Array[],
    length = list.reduce((sum, { length }) => sum + length, 0),
  ): Bytes {
    const all = new Bytes(length);
    let at = 0;
    for (const bytes of list) {
      all.set(at + bytes.length > length ? bytes.subarray(0, length - at) : bytes, at);
      at += bytes.length;
      if (at >= length) break;
    }
    return all;
  }

  latin1Slice(from = 0, to = this.length): string {
    let text = "";
    for (let at = from; at < to; at += MAX_CHARS) {
      text += String.fromCharCode.apply(
        null,
        // It only needs a length and numbers.
        this.subarray(at, Math.min(to, at + MAX_CHARS)) as unknown as number[],
      );
    }
    return text;
  }

  utf8Slice(from = 0, to = this.length): string {
    return utf8.decode(this.subarray(from, to));
  }

  override toString(encoding = "utf8", from = 0, to = this.length): string {
    if (encoding === "utf8" || encoding === "utf-8") return this.utf8Slice(from, to);
    if (encoding === "latin1" || encoding === "binary") return this.latin1Slice(from, to);
    if (encoding === "base64url") {
      return toUrl(Library.prototype.toString.call(this, "base64", from, to));
    }
    return Library.prototype.toString.call(this, encoding as BufferEncoding, from, to);
  }

  /** Returns a slice that shares this buffer's memory, unlike a slice of a Uint8Array. */
  override slice(from?: number, to?: number): this {
    return this.subarray(from, to) as this;
  }
}

const over = ({ buffer, byteOffset, byteLength }: Uint8Array): Bytes =>
  new Bytes(buffer as ArrayBuffer, byteOffset, byteLength);

// The rest is the library's: numbers of all sizes, comparing, searching, copying.
for (const [name, method] of Object.entries(Object.getOwnPropertyDescriptors(Library.prototype))) {
  if (!Object.hasOwn(Bytes.prototype, name)) Object.defineProperty(Bytes.prototype, name, method);
}

export { Bytes as Buffer };

/** Pending callbacks. They run in FIFO order, each as a separate task, as in Node. */
const waiting: (() => void)[] = [];
let channel: { postMessage(value: number): void } | undefined;

function openChannel(): NonNullable<typeof channel> {
  const { port1, port2 } = new MessageChannel();
  port1.addEventListener("message", () => waiting.shift()?.());
  port1.start();
  return port2;
}

export function setImmediate(run: () => void): void {
  waiting.push(run);
  channel ??= openChannel();
  channel.postMessage(0);
}

export const process = {
  arch: "x64",
  platform: "linux",
  version: "v26.0.0",
  versions: {},
  env: {},
  argv: [],
  stdout: {},
  stderr: {},
  pid: 1,
  nextTick: (run: (...values: unknown[]) => void, ...values: unknown[]) =>
    queueMicrotask(() => run(...values)),
  uptime: () => performance.now() / 1000,
  memoryUsage: Object.assign(() => ({ rss: 0, heapTotal: 0, heapUsed: 0, external: 0 }), {
    rss: () => 0,
  }),
  cpuUsage: () => ({ user: 0, system: 0 }),
  on: () => {},
};
