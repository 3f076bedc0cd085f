import { assert } from "./assert.ts";

/** Source of randomness. Production code uses the system's generator; tests use a seeded one. */
export interface Random {
  /** Returns a uniformly distributed number in [0, 1). */
  next(): number;
  /** Returns `size` random bytes. */
  bytes(size: number): Uint8Array;
}

/** Returns a uniformly distributed integer in [0, bound). */
export function randomInt(random: Random, bound: number): number {
  return Math.floor(random.next() * bound);
}

/**
 * Returns a uniformly chosen item.
 * @throws InvariantError if the list is empty
 */
export function randomItem<T>(random: Random, list: readonly T[]): T {
  assert(list.length > 0, "cannot choose from an empty list");
  return list[randomInt(random, list.length)]!;
}

/** Adds random jitter of up to `factor * base` to `base`, like wait.Jitter in apimachinery. */
export function jitter(random: Random, base: number, factor: number): number {
  return base + random.next() * factor * base;
}

const toCharCodes = (text: string): number[] =>
  Array.from(text, (character) => character.charCodeAt(0));
const HEX = toCharCodes("0123456789abcdef");
/**
 * Scratch buffer for the UUID's characters. Concatenation would allocate twenty strings per UUID.
 */
const UUID = toCharCodes("00000000-0000-0000-0000-000000000000");
/** The offset of each byte's two hex digits. */
const OFFSETS = [0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34];

/** Returns a random UUID (version 4, RFC 4122). */
export function uuid(random: Random): string {
  const b = random.bytes(16);
  b[6] = (b[6]! & 0x0f) | 0x40;
  b[8] = (b[8]! & 0x3f) | 0x80;
  for (let i = 0; i < OFFSETS.length; i++) {
    UUID[OFFSETS[i]!] = HEX[b[i]! >> 4]!;
    UUID[OFFSETS[i]! + 1] = HEX[b[i]! & 0x0f]!;
  }
  return String.fromCharCode(...UUID);
}

const NAME_ALPHABET = "bcdfghjklmnpqrstvwxz2456789";

/**
 * Returns a random suffix, as generateName adds it. The alphabet has no vowels, so that the suffix
 * spells no words (apimachinery util/rand).
 */
export function randomName(random: Random, length = 5): string {
  return Array.from({ length }, () => NAME_ALPHABET[randomInt(random, NAME_ALPHABET.length)]).join(
    "",
  );
}

/** Returns a seeded generator (mulberry32) for simulations and tests: same seed, same sequence. */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  const next = () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = state;
    t = Math.imul(t ^ (t >>> 15), t | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296;
  };
  return {
    next,
    bytes: (size) => Uint8Array.from({ length: size }, () => Math.floor(next() * 256)),
  };
}
