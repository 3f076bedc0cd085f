import assert from "node:assert/strict";
import { test } from "node:test";
import { formatFault } from "@flotilla/faults";
import type { Entry, Key } from "@flotilla/recording";
import type { Selected } from "../state/dashboard.ts";
import { actionsFor, faultsOn } from "./actions.ts";

const table = new Map<Key, Entry>([
  ["node/cp1", { role: "control-plane", address: "", state: "running" }],
  ["node/cp2", { role: "control-plane", address: "", state: "dead" }],
  ["process/cp1/etcd", { state: "paused", pid: 1, restarts: 0 }],
  [
    "fault/1",
    {
      kind: "network",
      targets: [],
      flows: [{ from: "cp1", to: "cp2" }],
      action: "partition",
      since: 0,
      hits: 0,
    },
  ],
  [
    "fault/2",
    { kind: "process", targets: ["process/cp1/etcd"], action: "pause", since: 0, hits: 0 },
  ],
]);
const offered = (selected: Selected) =>
  actionsFor(selected, table).map((action) =>
    "act" in action ? `${action.act.action} ${action.act.target}` : formatFault(action.inject),
  );

test("the available actions depend on the target's state", () => {
  assert.deepEqual(offered("node/cp1"), ["kill cp1", "pause cp1", "restart cp1", "stop cp1"]);
  assert.deepEqual(offered("node/cp2"), ["start cp2"]);
  assert.deepEqual(offered("member/cp1"), ["resume etcd@cp1", "kill etcd@cp1"]);
  assert.deepEqual(offered("leader/kube-scheduler"), [
    "kill scheduler-leader",
    "pause scheduler-leader",
  ]);
  assert.deepEqual(offered("pod/default/web-1"), ["kill pod/default/web-1"]);
  assert.deepEqual(offered("link/cp1/cp2"), [
    "partition cp1 cp2",
    "partition cp1 cp2 --one-way",
    "delay cp1 cp2 --latency 100ms",
    "loss cp1 cp2 --percent 20",
  ]);
  assert.deepEqual(offered("service/default/web"), []);
});

test("faultsOn finds the active faults of a target", () => {
  assert.deepEqual(faultsOn("link/cp1/cp2", table), ["fault/1"]);
  assert.deepEqual(faultsOn("member/cp1", table), ["fault/2"]);
  assert.deepEqual(faultsOn("node/cp2", table), []);
});
