import { crc32, deflateSync } from "node:zlib";
import type { PNG } from "pngjs";

const COLORS = 16;
const SIGNATURE = Buffer.from("89504e470d0a1a0a", "hex");

/**
 * Encodes a PNG with a 16-color palette, at a quarter of the size. pngjs can read this format but
 * not write it.
 */
export function writeSmall({ width, height, data }: PNG): Buffer {
  const pixels = new Uint32Array(width * height).map((_, at) => data.readUInt32BE(at * 4) >>> 8);
  const counts = new Map<number, number>();
  for (const color of pixels) counts.set(color, (counts.get(color) ?? 0) + 1);
  const palette = choose(counts);
  const indexes = new Map([...counts.keys()].map((color) => [color, nearest(color, palette)]));

  // Each line begins with the number of its filter, and each byte has two pixels.
  const lines = Buffer.alloc((1 + Math.ceil(width / 2)) * height);
  pixels.forEach((color, at) => {
    const x = at % width;
    const y = Math.floor(at / width);
    lines[y * (1 + Math.ceil(width / 2)) + 1 + (x >> 1)]! |= indexes.get(color)! << (x % 2 ? 0 : 4);
  });

  const header = Buffer.from([0, 0, 0, 0, 0, 0, 0, 0, 4, 3, 0, 0, 0]);
  header.writeUInt32BE(width, 0);
  header.writeUInt32BE(height, 4);

  const colors = Buffer.from(palette.flatMap(channels));
  const compressed = deflateSync(lines, { level: 9 });
  return Buffer.concat([
    SIGNATURE,
    chunk("IHDR", header),
    chunk("PLTE", colors),
    chunk("IDAT", compressed),
    chunk("IEND", Buffer.alloc(0)),
  ]);
}

const channels = (color: number): number[] => [color >> 16, (color >> 8) & 255, color & 255];

const distance = (a: number, b: number): number => {
  const squared = (shift: number) => (((a >> shift) & 255) - ((b >> shift) & 255)) ** 2;
  return squared(16) + squared(8) + squared(0);
};

function nearest(color: number, palette: readonly number[]): number {
  const distances = palette.map((other) => distance(color, other));
  return distances.indexOf(Math.min(...distances));
}

/**
 * Picks frequent colors and very distinct ones, since a few red pixels may be the point of a
 * screenshot.
 */
function choose(counts: ReadonlyMap<number, number>): number[] {
  const chosen: number[] = [];
  const scores = new Map([...counts].map(([color, count]) => [color, Math.sqrt(count)]));
  while (chosen.length < Math.min(COLORS, counts.size)) {
    const [best] = [...scores].reduce((a, b) => (b[1] > a[1] ? b : a));
    chosen.push(best);
    for (const [color, count] of counts) {
      scores.set(
        color,
        Math.sqrt(count) * Math.min(...chosen.map((other) => distance(color, other))),
      );
    }
  }
  return chosen;
}

function chunk(type: string, content: Buffer): Buffer {
  const body = Buffer.concat([Buffer.from(type), content]);
  const length = Buffer.alloc(4);
  const checksum = Buffer.alloc(4);
  length.writeUInt32BE(content.length);
  checksum.writeUInt32BE(crc32(body));
  return Buffer.concat([length, body, checksum]);
}
