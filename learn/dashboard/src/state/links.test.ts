import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entry, FaultEntry, Key } from "@flotilla/recording";
import { linkFaults } from "./links.ts";

const broken = (flows: FaultEntry["flows"]) => {
  const nodes = ["cp1", "cp2", "worker1"].map((name): [Key, Entry] => [
    `node/${name}`,
    { role: "worker", address: "", state: "running" },
  ]);
  const fault: FaultEntry = {
    kind: "network",
    targets: [],
    flows: flows!,
    action: "partition",
    since: 0,
    hits: 0,
  };
  return linkFaults(new Map<Key, Entry>([...nodes, ["fault/1", fault]])).map(
    ({ a, b, onlyFrom }) => `${a}-${b}${onlyFrom ? ` from ${onlyFrom}` : ""}`,
  );
};

test("links are broken in one direction or in both", () => {
  assert.deepEqual(broken([{ from: "cp2", to: "cp1" }]), ["cp1-cp2 from cp2"]);
  assert.deepEqual(
    broken([
      { from: "cp2", to: "cp1" },
      { from: "cp1", to: "cp2" },
    ]),
    ["cp1-cp2"],
  );
});

test("a partitioned node has no working link", () => {
  assert.deepEqual(
    broken([
      { from: "cp1", to: "" },
      { from: "", to: "cp1" },
    ]),
    ["cp1-cp2", "cp1-worker1"],
  );
});
