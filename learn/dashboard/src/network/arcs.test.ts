import assert from "node:assert/strict";
import { test } from "node:test";
import { buildArcs } from "./arcs.ts";

const anchors = ["cp1", "cp2", "cp3", "worker1"].map((name, at) => ({ name, x: at * 100 }));
const cut = {
  a: "cp1",
  b: "worker1",
  fault: "fault/1",
  action: "partition",
  label: "partition",
} as const;

test("etcd peer links are always drawn, others only when they have a fault", () => {
  const drawn = (faults: Parameters<typeof buildArcs>[2]) =>
    buildArcs(anchors, ["cp1", "cp2", "cp3"], faults).map(
      ({ a, b, fault }) => `${a}-${b}${fault ? " broken" : ""}`,
    );
  assert.deepEqual(drawn([]), ["cp1-cp2", "cp1-cp3", "cp2-cp3"]);
  assert.deepEqual(drawn([cut]), ["cp1-cp2", "cp1-cp3", "cp2-cp3", "cp1-worker1 broken"]);
});

test("links to nodes outside the first row are omitted", () => {
  assert.deepEqual(buildArcs(anchors.slice(0, 1), ["cp1", "cp2"], [cut]), []);
});
