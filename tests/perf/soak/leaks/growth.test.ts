import assert from "node:assert/strict";
import { test } from "node:test";
import { growingCollections, type Snapshot } from "./collection-growth.ts";
import { listCollections } from "./collections.ts";
import { computeGrowth, findInterrupted, type Point, type Unit } from "./growth.ts";

/** Points after each thousand pods. */
const points = (unit: Unit, values: readonly number[], what = "kubelet@worker1"): Point[] =>
  values.map((value, i) => ({ pods: 1000 * (i + 1), readings: [{ what, unit, value }] }));
const leaks = (...given: Parameters<typeof points>) =>
  computeGrowth(points(...given)).some((growth) => growth.leaks);

test("what grows with every thousand pods is a leak, and noise or a cache that fills isn't", () => {
  const megabyte = 1e6;
  assert.ok(
    leaks(
      "heap",
      [10, 12, 14, 16, 18, 20].map((n) => n * megabyte),
    ),
  );
  assert.ok(
    !leaks(
      "heap",
      [10, 10.3, 9.9, 10.2, 9.8, 10.1].map((n) => n * megabyte),
    ),
  );
  assert.ok(
    !leaks(
      "heap",
      [10, 14, 16, 16, 16, 16].map((n) => n * megabyte),
    ),
  );

  assert.ok(leaks("descriptors", [30, 32, 34, 36, 38, 40]));
  assert.ok(!leaks("descriptors", [30, 30, 45, 30, 30, 31]));

  assert.ok(
    !leaks(
      "buffers",
      [16, 26, 36, 46, 56, 66].map((n) => n * megabyte),
      "etcd@cp1",
    ),
  );
  assert.ok(
    leaks(
      "buffers",
      [60, 70, 80, 90, 100, 110].map((n) => n * megabyte),
      "etcd@cp1",
    ),
  );
});

test("a restarted component is reported as interrupted, since its growth is unknown", () => {
  const before = points("heap", [1e6, 9e6], "kubelet (1)");
  const after = points("heap", [1e6, 2e6, 9e6, 20e6], "kubelet (2)").slice(2);
  assert.deepEqual(computeGrowth([...before, ...after]), []);
  assert.deepEqual(findInterrupted(before[0]!.readings, after[1]!.readings), ["kubelet (1)"]);
  assert.deepEqual(findInterrupted(before[0]!.readings, before[1]!.readings), []);
});

test("a collection that grows between snapshots is reported with its newest entry", () => {
  const snapshot = (pods: number, sizes: number[]): Snapshot => {
    const collections = sizes.map((size, id) => ({
      id,
      kind: "Map",
      size,
      sample: id === 2 ? "Object {index,term,kind,data}" : `pod-${id}`,
    }));
    return {
      pods,
      heaps: new Map([["kubelet", { pid: 1, heapBytes: 0, bufferBytes: 0, collections }]]),
    };
  };
  const found = growingCollections([
    snapshot(1000, [100, 50, 1000]),
    snapshot(2000, [1100, 60, 5000]),
    snapshot(3000, [2100, 55, 9000]),
  ]);
  assert.deepEqual(found, [
    { process: "kubelet", kind: "Map", sizes: [100, 1100, 2100], sample: "pod-0" },
  ]);
});

test("large collections are listed with their newest entry, even if the input includes the prototype of a Map subclass", () => {
  class Special extends Map {}
  const pods = new Map(Array.from({ length: 30 }, (_, i) => [`pod-${i}`, { uid: i }]));
  const find = () => listCollections.call([Special.prototype, pods, new Map()]);
  const [first, ...others] = find();
  assert.deepEqual(
    [first?.kind, first?.size, first?.sample, others],
    ["Map", 30, "pod-29 → Object {uid}", []],
  );
  assert.equal(find()[0]?.id, first?.id);
});

test("two readings with the same name are refused", () => {
  const readings = [3, 7].map((value) => ({ what: "host", unit: "links" as const, value }));
  assert.throws(() => computeGrowth([{ pods: 1000, readings }]), /host has two readings of links/);
});
