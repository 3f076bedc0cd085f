import assert from "node:assert/strict";
import { test } from "node:test";
import { entryOfStored } from "./entry.ts";
import { resourcePrefix } from "./keys.ts";
import { type Change, WatchCache } from "./watch-cache.ts";

const PODS = resourcePrefix("pods", "d");

const entry = (name: string, revision: number, extra = "") =>
  entryOfStored(
    PODS + name,
    Buffer.from(`{"kind":"Pod","apiVersion":"v1","metadata":{"name":"${name}"},"x":"${extra}"}`),
    revision,
  );

function cacheWith(...names: string[]): WatchCache {
  const cache = new WatchCache(0);
  cache.begin(10);
  for (const name of names) cache.load(entry(name, 5));
  return cache;
}

const names = (cache: WatchCache, prefix = PODS, after = "") =>
  [...cache.scan(prefix, after)].map(({ name }) => name).join(" ");

test("lists objects in the order of their keys, whatever the order of the writes", () => {
  const cache = cacheWith("c", "a");
  cache.put(entry("b", 11));
  assert.equal(names(cache), "a b c");
  assert.equal(names(cache, PODS, `${PODS}a`), "b c");
});

test("a key that is deleted and recreated is listed once", () => {
  const cache = cacheWith("a", "b");
  cache.remove(`${PODS}a`, 11);
  assert.equal(names(cache), "b");
  cache.put(entry("a", 12));
  assert.equal(names(cache), "a b");
});

test("the keys of deleted objects are dropped even without a list", () => {
  const cache = cacheWith("stays");
  for (let i = 0, revision = 11; i < 1000; i++) {
    cache.put(entry(`event-${i}`, revision++));
    cache.remove(`${PODS}event-${i}`, revision++);
  }
  assert.ok(cache.keysHeld <= 3, `${cache.keysHeld} keys are left`);
  assert.equal(names(cache), "stays");
});

test("a watch first gets the changes that it missed, and then new ones", () => {
  const cache = cacheWith("a");
  cache.put(entry("b", 11));
  cache.remove(`${PODS}a`, 12);
  const seen: string[] = [];
  const stop = cache.subscribe(11, ({ type, entry: e, revision }) =>
    seen.push(`${type} ${e.name} ${revision}`),
  );
  cache.put(entry("b", 13, "new"));
  stop();
  cache.put(entry("b", 14));
  assert.deepEqual(seen, ["DELETED a 12", "MODIFIED b 13"]);
});

test("a watch that begins after a revision from a newer server doesn't get older changes", () => {
  const cache = cacheWith("a");
  const seen: number[] = [];
  cache.subscribe(20, ({ revision }) => seen.push(revision));
  for (const revision of [11, 20, 21]) cache.put(entry("b", revision));
  assert.deepEqual(seen, [21]);
});

test("a DELETED event has the last object with the revision of the deletion", () => {
  const cache = cacheWith("a");
  let version: string | undefined;
  cache.subscribe(10, ({ entry: e }) => (version = e.object.metadata.resourceVersion));
  cache.remove(`${PODS}a`, 20);
  assert.equal(version, "20");
});

test("a watch that begins before the first list has expired", () => {
  assert.throws(() => cacheWith().subscribe(9, () => {}), {
    message: "too old resource version: 9 (10)",
  });
});

test("the history is limited, so an old watch expires, but a recent one misses nothing", () => {
  const cache = cacheWith();
  for (let revision = 11; revision < 11 + 5_000; revision++) cache.put(entry("a", revision));
  assert.throws(() => cache.subscribe(11, () => {}), /too old/);
  let count = 0;
  cache.subscribe(5_010 - 1_000, () => count++);
  assert.equal(count, 1_000);
});

test("the history of a removed resource is dropped, and older watches expire", () => {
  const cache = cacheWith();
  cache.put(entry("a", 11));
  cache.remove(`${PODS}a`, 12);
  cache.forgetHistory();
  assert.throws(() => cache.subscribe(11, () => {}), /too old resource version: 11 \(12\)/);
  const seen: string[] = [];
  cache.subscribe(12, ({ type }) => seen.push(type));
  cache.put(entry("a", 13));
  assert.deepEqual(seen, ["ADDED"]);
});

test("the resourceVersion is inserted into the stored bytes", () => {
  assert.equal(
    entry("a", 7).json.toString(),
    '{"kind":"Pod","apiVersion":"v1","metadata":{"resourceVersion":"7","name":"a"},"x":""}',
  );
  const foreign = entryOfStored(
    `${resourcePrefix("x")}a`,
    Buffer.from(`{"spec":{"pad":"${"p".repeat(400)}"},"metadata":{"name":"a"}}`),
    7,
  );
  assert.equal(foreign.object.metadata.resourceVersion, "7");
});

test("the objects after a key are counted without those that were deleted, and without those of other namespaces", () => {
  const cache = cacheWith("a", "b", "c", "d", "e");
  for (const namespace of ["c", "e"]) {
    cache.load(
      entryOfStored(`${resourcePrefix("pods", namespace)}x`, Buffer.from('{"metadata":{}}'), 5),
    );
  }
  cache.remove(`${PODS}a`, 11);
  cache.remove(`${PODS}d`, 12);
  const counts = ["", `${PODS}b`, `${PODS}d`, `${PODS}e`, `${resourcePrefix("pods", "e")}y`].map(
    (after) => cache.count(PODS, after),
  );
  assert.deepEqual(counts, [3, 2, 1, 0, 0]);
});

test("changes age out after a whole period, except the latest hundred", () => {
  const cache = cacheWith();
  const updateAndAge = (lastRevision: number) => {
    while (cache.lastRevision < lastRevision) cache.put(entry("a", cache.lastRevision + 1));
    cache.ageHistory();
    return cache.forgottenRevision;
  };

  assert.deepEqual([300, 600, 600, 600].map(updateAndAge), [10, 300, 500, 500]);
  assert.throws(() => cache.subscribe(499, () => {}), /too old resource version/);
});

test("a backfill doesn't repeat the changes of a revision that was partly trimmed", () => {
  const cache = new WatchCache(10, 1);
  const changes: Change[] = [];
  cache.subscribe(10, (change) => changes.push(change));
  for (const name of ["a", "b"]) cache.put(entry(name, 11));

  cache.backfillHistory(10, changes);

  const seen: string[] = [];
  cache.subscribe(10, (change) => seen.push(change.entry.name));
  assert.deepEqual(seen, ["a", "b"]);
});

test("the history of large objects is bounded by their size", () => {
  const cache = cacheWith();
  const mebibyte = "x".repeat(2 ** 20);
  for (let revision = 11; revision <= 110; revision++) cache.put(entry("a", revision, mebibyte));

  const kept = 110 - cache.forgottenRevision;
  assert.ok(kept >= 30 && kept <= 36, `${kept} changes are kept`);
  assert.equal(cache.bytes, cache.get(`${PODS}a`)?.json.length);
});
