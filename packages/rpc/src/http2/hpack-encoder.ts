/**
 * Encodes header blocks (RFC 7541, §5 and §6). It doesn't use Huffman coding, which would save a
 * few bytes but cost time.
 */

/** Whether the receiver adds a header to its table or not. */
export const LITERAL = { indexed: 0x40, plain: 0 } as const;
const PREFIX_BITS = { [LITERAL.indexed]: 6, [LITERAL.plain]: 4 } as const;
const INDEXED = 0x80;

/** Encodes a header that is in the table (§6.1). */
export const encodeIndexed = (index: number): Buffer => Buffer.from(integer(INDEXED, 7, index));

/**
 * Encodes a header with its value (§6.2). `name` is either the name itself or the index of a table
 * entry with this name.
 */
export function literal(
  kind: (typeof LITERAL)[keyof typeof LITERAL],
  name: string | number,
  value: string,
): Buffer {
  const index = typeof name === "number" ? name : 0;
  const head = Buffer.from(integer(kind, PREFIX_BITS[kind], index));
  return Buffer.concat(
    typeof name === "number" ? [head, string(value)] : [head, string(name), string(value)],
  );
}

/** Encodes a new maximum size of the receiver's table (§6.3). */
export const tableSize = (bytes: number): Buffer => Buffer.from(integer(0x20, 5, bytes));

/** Encodes a block that doesn't change the receiver's table, so it can be sent repeatedly. */
export function encodeHeaders(headers: Readonly<Record<string, string>>): Buffer {
  const pooled = Buffer.concat(
    Object.entries(headers).map(([name, value]) => literal(LITERAL.plain, name, value)),
  );
  // Callers cache the block, and a slice of Node's buffer pool would keep 64 kB alive.
  const block = Buffer.allocUnsafeSlow(pooled.length);
  pooled.copy(block);
  return block;
}

/**
 * Encodes an integer (§5.1). A small one fits into the last bits of `first`. Otherwise the rest
 * follows in groups of seven bits, the lowest first.
 */
function integer(first: number, prefixBits: number, value: number): number[] {
  const mask = 2 ** prefixBits - 1;
  if (value < mask) return [first | value];
  const bytes = [first | mask];
  let rest = value - mask;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 128);
  bytes.push(rest);
  return bytes;
}

/** Encodes a string with one byte for each character (§5.2). */
function string(text: string): Buffer {
  const bytes = Buffer.from(text, "latin1");
  return Buffer.concat([Buffer.from(integer(0, 7, bytes.length)), bytes]);
}
