import assert from "node:assert/strict";
import * as fc from "fast-check";

/** How many inputs are tried by default. */
const RUNS = 1500;
/** The time limit per input, with headroom for busy hosts. */
const MAX_INPUT_MS = 2000;

/**
 * Generates bytes as an attacker or a broken disk might produce them: random ones, or valid ones of
 * which parts are changed, cut off, inserted or copied.
 */
export function generateDamagedBytes(valid: readonly Buffer[]): fc.Arbitrary<Buffer> {
  const noise = fc.uint8Array({ maxLength: 300 }).map((b) => Buffer.from(b));
  if (valid.length === 0) return noise;

  const at = fc.double({ min: 0, max: 1, noNaN: true, maxExcluded: true });
  const change = fc.oneof(
    fc.record({ kind: fc.constant("set" as const), at, byte: fc.integer({ min: 0, max: 255 }) }),
    fc.record({ kind: fc.constant("flip" as const), at, bit: fc.integer({ min: 0, max: 7 }) }),
    fc.record({ kind: fc.constant("cut" as const), at }),
    fc.record({
      kind: fc.constant("insert" as const),
      at,
      bytes: fc.uint8Array({ maxLength: 12 }),
    }),
    fc.record({
      kind: fc.constant("copy" as const),
      at,
      to: at,
      length: fc.integer({ min: 1, max: 64 }),
    }),
  );

  const mutated = fc
    .tuple(fc.constantFrom(...valid), fc.array(change, { minLength: 1, maxLength: 6 }))
    .map(([bytes, changes]) => {
      let out = Buffer.from(bytes);
      for (const c of changes) {
        const i = Math.floor(c.at * out.length);
        if (c.kind === "set" && out.length > 0) {
          out[i] = c.byte;
        } else if (c.kind === "flip" && out.length > 0) {
          out[i] = out[i]! ^ (1 << c.bit);
        } else if (c.kind === "cut") {
          out = out.subarray(0, i);
        } else if (c.kind === "insert") {
          out = Buffer.concat([out.subarray(0, i), c.bytes, out.subarray(i)]);
        } else if (c.kind === "copy") {
          const to = Math.floor(c.to * out.length);
          out = Buffer.concat([
            out.subarray(0, to),
            out.subarray(i, i + c.length),
            out.subarray(to),
          ]);
        }
      }
      return out;
    });

  return fc.oneof({ weight: 3, arbitrary: mutated }, { weight: 1, arbitrary: noise });
}

export interface Fuzzed {
  /** The names of errors that the function may throw. Any other error counts as a crash. */
  readonly errors: readonly string[];
  /** How large the result may be in relation to the input. */
  readonly maxGrowth?: number;
  /** How many inputs to try. */
  readonly runs?: number;
}

/**
 * Checks that a function handles every input in time: it must return a value whose size is in
 * proportion to the input, or throw one of the allowed errors.
 */
export function fuzz(
  read: (bytes: Buffer) => unknown,
  valid: readonly Buffer[],
  { errors, maxGrowth = 200, runs = RUNS }: Fuzzed,
): void {
  for (const bytes of valid) read(bytes);
  fc.assert(
    fc.property(generateDamagedBytes(valid), (bytes) => {
      const from = performance.now();
      try {
        const size = estimateSize(read(bytes));
        assert.ok(size <= (bytes.length + 20) * maxGrowth, `${bytes.length} bytes became ${size}`);
      } catch (error) {
        assert.ok(errors.includes((error as Error).name), `${(error as Error).stack}`);
      }
      assert.ok(performance.now() - from < MAX_INPUT_MS, "it takes too long");
    }),
    { numRuns: runs },
  );
}

/** Estimates the size of a value: its bytes and characters, and a few more for every object. */
function estimateSize(value: unknown): number {
  if (typeof value === "string") return value.length;
  if (value instanceof Uint8Array) return value.length;
  if (typeof value !== "object" || value === null) return 8;
  let size = 16;
  for (const item of Object.values(value)) size += estimateSize(item);
  return size;
}
