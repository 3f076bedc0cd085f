import assert from "node:assert/strict";
import { test } from "node:test";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { KeyIndex } from "./key-index.ts";
import { Values } from "./values.ts";
import { Version } from "./version.ts";

const values = new Values();
const createVersion = (key: string, mod: number) =>
  new Version(
    values,
    { key, value: "", mod, sub: 0, create: mod, version: 1, lease: "0" },
    undefined,
  );
const formatKey = (n: number) => String(n).padStart(5, "0");
const listModRevisions = (versions: Iterable<Version>) =>
  Array.from(versions, ({ key, mod }) => [key, mod]);

function inRange(
  index: KeyIndex,
  from: string,
  end: string | undefined,
  maxCount: number,
): unknown[] {
  const found: Version[] = [];
  index.forRange(from, end, (head) => {
    found.push(head);
    return found.length === maxCount;
  });
  return listModRevisions(found);
}

/** Compares the index with a plain map of the same keys. */
function compare(
  index: KeyIndex,
  model: ReadonlyMap<string, number>,
  random: Random,
  keys: number,
): void {
  const all = [...model].sort(([a], [b]) => (a < b ? -1 : 1));
  assert.equal(index.size, model.size);
  assert.deepEqual(listModRevisions(index.after(undefined)), all);
  const from = formatKey(randomInt(random, keys));
  const end = formatKey(randomInt(random, keys));
  const maxCount = 1 + randomInt(random, 100);
  const expected = all.filter(([key]) => key >= from && key < end).slice(0, maxCount);
  assert.deepEqual(inRange(index, from, end, maxCount), expected);
  assert.deepEqual(
    inRange(index, from, undefined, Number.POSITIVE_INFINITY),
    all.filter(([key]) => key >= from),
  );
  assert.deepEqual(
    listModRevisions(index.after(from)),
    all.filter(([key]) => key > from),
  );
}

test("an index holds the same as a map, whatever the order of writes and deletions", () => {
  for (let seed = 1; seed <= 20; seed++) {
    const random = seededRandom(seed);
    const index = new KeyIndex();
    const model = new Map<string, number>();
    const keys = 10 ** (1 + (seed % 3));
    let next = 0;

    for (let step = 0; step < 4000; step++) {
      // Long runs of adjacent keys alternate with random ones, and growth phases with phases in
      // which most keys are deleted.
      next = random.next() < 0.05 ? randomInt(random, keys) : (next + 1) % keys;
      const key = random.next() < 0.2 ? formatKey(randomInt(random, keys)) : formatKey(next);
      const other = formatKey(randomInt(random, keys));
      if (random.next() < 0.3) assert.equal(index.get(other)?.mod, model.get(other));

      if (random.next() < (step % 2000 < 1000 ? 0.1 : 0.7)) {
        index.delete(key);
        model.delete(key);
      } else {
        index.set(key, createVersion(key, step));
        model.set(key, step);
      }
      assert.equal(index.get(key)?.mod, model.get(key));
      if (step % 100 === 0) compare(index, model, random, keys);
    }

    compare(index, model, random, keys);
  }
});
