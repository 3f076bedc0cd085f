import assert from "node:assert/strict";
import { test } from "node:test";
import { Census, NodeStatus } from "@flotilla/rpc/control";
import { censusIfLarge } from "./read.ts";

const hollowNodes = (count: number, dead: readonly number[]) =>
  Array.from({ length: count }, (_, i) =>
    NodeStatus.create({
      name: `hollow-${i}`,
      pool: "hollow",
      zone: `zone-${i % 2}`,
      state: dead.includes(i) ? "dead" : "running",
    }),
  );

test("a large cluster's census has an example from each zone of the nodes that are powered off but still Ready", () => {
  const census = Census.create({ unhealthyNodes: ["hollow-9"] });
  assert.deepEqual(censusIfLarge({ nodes: hollowNodes(100, [2, 4, 7]), census })?.unhealthyNodes, [
    "hollow-9",
    "hollow-2",
    "hollow-7",
  ]);
  assert.equal(censusIfLarge({ nodes: hollowNodes(10, [2]), census }), undefined);
});
