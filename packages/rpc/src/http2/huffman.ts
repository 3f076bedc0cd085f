/**
 * The length in bits of each Huffman code for header strings (RFC 7541, appendix B): for the bytes
 * 0 to 255, and for the end of the string, which must not appear. The code is canonical, which
 * means that codes of the same length follow one another in the order of their symbols. So the
 * lengths alone define all codes.
 */
const BITS = `
13 23 28 28 28 28 28 28 28 24 30 28 28 30 28 28 28 28 28 28 28 28 30 28 28 28 28 28 28 28 28 28
6 10 10 12 13 6 8 11 10 10 8 11 8 6 6 6 5 5 5 6 6 6 6 6 6 6 7 8 15 6 12 10
13 6 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 8 7 8 13 19 13 14 6
15 5 6 5 6 5 6 6 6 5 7 7 6 6 6 5 6 7 6 5 5 6 7 7 7 7 7 15 11 14 13 28
20 22 20 20 22 22 22 23 22 23 23 23 23 23 24 23 24 24 22 23 24 23 23 23 23 21 22 23 22 23 23 24
22 21 20 22 22 23 23 21 23 22 22 24 21 22 23 23 21 21 22 21 23 22 23 23 20 22 22 22 23 22 22 23
26 26 20 19 22 23 22 25 26 26 26 27 27 26 24 25 19 21 26 27 27 26 27 24 21 21 26 26 28 27 27 27
20 24 20 21 22 21 21 23 22 22 25 25 24 24 26 23 26 27 26 26 27 27 27 27 27 28 27 27 27 27 27 26
30`;
const END = 256;
const SHORTEST_BITS = 5;
const MAX_PADDING_BITS = 7;

/**
 * The decoding tree. Each inner node has two numbers, one for the bit 0 and one for the bit 1. A
 * positive number is the position of the next node, and a negative number n stands for the symbol
 * -1 - n.
 */
const TREE = build(BITS.trim().split(/\s+/).map(Number));

function build(bits: readonly number[]): Int16Array {
  const tree = new Int16Array(2 * (bits.length - 1));
  const symbols = bits
    .map((length, symbol) => ({ length, symbol }))
    .sort((a, b) => a.length - b.length || a.symbol - b.symbol);
  let nodes = 1;
  let code = 0;
  let before = SHORTEST_BITS;
  for (const { length, symbol } of symbols) {
    code *= 2 ** (length - before);
    before = length;
    let node = 0;
    for (let bit = length - 1; bit > 0; bit--) {
      const side = node + ((code >>> bit) & 1);
      if (tree[side] === 0) tree[side] = 2 * nodes++;
      node = tree[side]!;
    }
    tree[node + (code & 1)] = -1 - symbol;
    code++;
  }
  return tree;
}

/**
 * Decodes the string in `bytes[from, to)`, with one character per decoded byte. Returns undefined
 * if it is invalid (§5.2).
 */
export function decodeHuffman(bytes: Uint8Array, from: number, to: number): string | undefined {
  const out = Buffer.allocUnsafe(Math.floor(((to - from) * 8) / SHORTEST_BITS));
  let size = 0;
  let node = 0;
  let pendingBits = 0;
  let ones = true;
  for (let at = from; at < to; at++) {
    const byte = bytes[at]!;
    for (let bit = 7; bit >= 0; bit--) {
      const side = (byte >> bit) & 1;
      pendingBits++;
      ones &&= side === 1;
      node = TREE[node + side]!;
      if (node >= 0) continue;
      if (node === -1 - END) return undefined;
      out[size++] = -1 - node;
      node = 0;
      pendingBits = 0;
      ones = true;
    }
  }
  // The remaining bits are padding, which must be shorter than a byte and consist of ones.
  return pendingBits <= MAX_PADDING_BITS && ones ? out.toString("latin1", 0, size) : undefined;
}
