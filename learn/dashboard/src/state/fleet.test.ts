import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entry, Key, MemberEntry, Table } from "@flotilla/recording";
import { buildFleet, countActiveMembers, isLeaderUnknown, isPodSelected } from "./fleet.ts";

const member = (role: MemberEntry["role"], term: number, last: number): MemberEntry => ({
  role,
  term,
  last,
  id: "1",
  committed: last,
  applied: last,
  revision: 1,
  dbBytes: 1,
});
const node = (role: "control-plane" | "worker"): Entry => ({ role, address: "", state: "running" });
const table: Table = new Map<Key, Entry>([
  ["pod/default/b", { node: "worker2", status: "Running", ready: true, restarts: 0, createdAt: 0 }],
  ["pod/default/a", { node: "", status: "Pending", ready: false, restarts: 0, createdAt: 0 }],
  ["process/cp1/kubelet", { state: "running", pid: 1, restarts: 0 }],
  ["process/cp1/etcd", { state: "running", pid: 2, restarts: 0 }],
  ["node/worker10", node("worker")],
  ["node/worker2", node("worker")],
  ["node/cp1", node("control-plane")],
  ["node/cp2", node("control-plane")],
  ["member/cp1", member("leader", 3, 10)],
  ["member/cp2", member("leader", 4, 12)],
  ["leader/kube-scheduler", { node: "cp2", transitions: 1 }],
  [
    "fault/1",
    {
      kind: "network",
      targets: [],
      flows: [{ from: "cp1", to: "worker2" }],
      action: "partition",
      since: 0,
      hits: 0,
    },
  ],
]);

test("nodes are sorted numerically, with their processes and pods", () => {
  const fleet = buildFleet(table);
  assert.deepEqual(
    fleet.workers.map(({ name }) => name),
    ["worker2", "worker10"],
  );
  assert.deepEqual(
    fleet.workers[0]!.pods.map(({ key }) => key),
    ["pod/default/b"],
  );
  assert.deepEqual(
    fleet.waiting.map(({ key }) => key),
    ["pod/default/a"],
  );

  assert.deepEqual(
    fleet.controlPlanes[0]!.processes.map(({ component }) => component),
    ["etcd", "kubelet"],
  );
  assert.deepEqual(fleet.controlPlanes[1]!.leads, ["kube-scheduler"]);
  assert.deepEqual(
    [...fleet.controlPlanes, ...fleet.workers]
      .filter(({ faults }) => faults.length > 0)
      .map(({ name }) => name),
    ["cp1", "worker2"],
  );
});

test("of two members that claim leadership, the one with the higher term wins", () => {
  assert.equal(buildFleet(table).leader, "cp2");
  assert.equal(buildFleet(table).last, 12);
  assert.equal(countActiveMembers(buildFleet(table)), 1, "the one with the lower term is cut off");
  assert.equal(buildFleet(new Map()).leader, undefined);
});

test("a pod without an owner isn't selected while nothing is", () => {
  const [pod] = buildFleet(table).workers.flatMap(({ pods }) => pods);
  assert.ok(pod);
  assert.equal(isPodSelected(pod, undefined), false);
  assert.equal(isPodSelected(pod, pod.key), true);
});

test("the leader is unknown while a member that runs doesn't respond, unless others campaign", () => {
  const isUnknown = (state: "running" | "exited", other: MemberEntry["role"]) =>
    isLeaderUnknown(
      buildFleet(
        new Map<Key, Entry>([
          ...table,
          ["process/cp1/etcd", { state, pid: 2, restarts: 0 }],
          ["member/cp1", member("unreachable", 4, 12)],
          ["member/cp2", member(other, 4, 12)],
        ]),
      ),
    );

  assert.equal(isUnknown("running", "follower"), true);
  assert.equal(isUnknown("running", "unreachable"), true);
  assert.equal(isUnknown("running", "candidate"), false);
  assert.equal(isUnknown("running", "leader"), false);
  assert.equal(isUnknown("exited", "follower"), false);
});
