import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterEvent } from "@flotilla/recording";
import { en } from "../text/en.ts";
import { es } from "../text/es.ts";
import { findIncidents, latestIncidents } from "./incidents.ts";
import { incidentSentences } from "./sentences.ts";

const failover: ClusterEvent[] = [
  { at: 0, type: "role-changed", member: "member/cp2", role: "leader", term: 3 },
  { at: 1000, type: "acted", action: "kill", targets: ["process/cp2/etcd"] },
  { at: 1002, type: "probe", probe: "writes", ok: false },
  { at: 1004, type: "process-exited", process: "process/cp2/etcd", pid: 7 },
  { at: 1183, type: "role-changed", member: "member/cp3", role: "leader", term: 4 },
  { at: 1242, type: "probe", probe: "writes", ok: true },
  { at: 2100, type: "process-started", process: "process/cp2/etcd", pid: 8 },
];
const info = (events: ClusterEvent[], texts = en) =>
  findIncidents(events).map((incident) => incidentSentences(incident, texts).join(" "));

test("a killed etcd leader: the new leader and the duration of the write outage", () => {
  assert.deepEqual(info(failover), [
    "etcd on cp2 was killed. cp3 was elected after 183 ms. Writes were unavailable for 240 ms.",
  ]);
  assert.deepEqual(info(failover, es), [
    "Se mató: etcd en cp2. cp3 fue elegido líder tras 183 ms. Las escrituras no estuvieron disponibles durante 240 ms.",
  ]);
});

test("the first failed write starts before the kill that fails it", () => {
  const events = failover
    .map((event) => (event.type === "probe" && !event.ok ? { ...event, at: 970 } : event))
    .sort((a, b) => a.at - b.at);
  assert.deepEqual(info(events), [
    "etcd on cp2 was killed. cp3 was elected after 183 ms. Writes were unavailable for 272 ms.",
  ]);
});

test("an election in progress is reported", () => {
  assert.deepEqual(info(failover.slice(0, 4)), [
    "etcd on cp2 was killed. No leader has been elected yet. Writes are unavailable.",
  ]);
});

test("an election is attributed to the leader's kill, even if controllers exited during it", () => {
  const events: ClusterEvent[] = [
    ...failover.slice(0, 2),
    { at: 4500, type: "process-exited", process: "process/cp1/kube-controller-manager", pid: 9 },
    { at: 6000, type: "role-changed", member: "member/cp3", role: "leader", term: 4 },
  ];
  assert.deepEqual(info(events), [
    "etcd on cp2 was killed. cp3 was elected after 5.0 s.",
    "The controllers on cp1 exited.",
  ]);
});

test("a killed node: its process exits and the takeovers are attributed to it", () => {
  const events: ClusterEvent[] = [
    { at: 0, type: "acted", action: "kill", targets: ["node/cp1"] },
    { at: 5, type: "process-exited", process: "process/cp1/kube-scheduler", pid: 7 },
    { at: 9000, type: "leader-changed", component: "kube-scheduler", node: "cp2" },
  ];
  assert.deepEqual(info(events), ["cp1 was killed. cp2 became the scheduler leader after 9.0 s."]);
});

test("a new leader is attributed to what hit the previous one, not to later incidents", () => {
  const events: ClusterEvent[] = [
    { at: 0, type: "acted", action: "pause", targets: ["process/cp1/kube-scheduler"] },
    {
      at: 500,
      type: "fault-started",
      fault: "fault/1",
      action: "partition",
      targets: ["node/cp2", "node/cp3"],
    },
    { at: 1700, type: "leader-changed", component: "kube-scheduler", node: "cp2" },
  ];
  assert.deepEqual(info(events), [
    "The scheduler on cp1 was paused. cp2 became the scheduler leader after 1.7 s.",
    "cp2 was partitioned from cp3.",
  ]);
});

test("a process that exits by itself", () => {
  const events: ClusterEvent[] = [
    { at: 0, type: "process-exited", process: "process/cp1/kube-apiserver", pid: 7 },
    { at: 812, type: "process-started", process: "process/cp1/kube-apiserver", pid: 8 },
  ];
  assert.deepEqual(info(events), ["The API server on cp1 exited. It recovered after 812 ms."]);
});

test("a fault, and unrelated events much later", () => {
  const events: ClusterEvent[] = [
    {
      at: 0,
      type: "fault-started",
      fault: "fault/1",
      action: "partition",
      targets: ["node/cp1", "node/cp2"],
    },
    { at: 90_000, type: "role-changed", member: "member/cp3", role: "leader", term: 4 },
  ];
  assert.deepEqual(info(events), ["cp1 was partitioned from cp2."]);
});

test("a node partitioned from two others is one incident, which ends with the last cut", () => {
  const cut = (at: number, id: number, other: string): ClusterEvent => ({
    at,
    type: "fault-started",
    fault: `fault/${id}`,
    action: "partition",
    targets: ["node/cp1", `node/${other}`],
  });
  const events: ClusterEvent[] = [
    { at: -9000, type: "probe", probe: "writes", ok: false },
    cut(0, 1, "cp2"),
    cut(100, 2, "cp3"),
    { at: 137, type: "role-changed", member: "member/cp3", role: "leader", term: 4 },
    { at: 20_000, type: "fault-ended", fault: "fault/1" },
  ];
  assert.deepEqual(
    info(events),
    ["cp1 was partitioned from cp2 and cp3. cp3 was elected after 137 ms."],
    "writes failed earlier",
  );
  const ended: ClusterEvent = { at: 21_000, type: "fault-ended", fault: "fault/2" };
  assert.deepEqual(info([...events, ended]), [
    "cp1 was partitioned from cp2 and cp3. cp3 was elected after 137 ms. The fault lasted 21.0 s.",
  ]);
});

test("a stopped node is one incident, not one per process", () => {
  const exited = (component: string): ClusterEvent => ({
    at: 1000,
    type: "process-exited",
    process: `process/cp2/${component}`,
    pid: 7,
  });
  const events: ClusterEvent[] = [
    ...failover.slice(0, 1),
    ...[exited("kubelet"), exited("etcd"), exited("kube-scheduler")],
    { at: 1000, type: "node-changed", node: "node/cp2", state: "dead" },
    { at: 1900, type: "role-changed", member: "member/cp1", role: "leader", term: 4 },
  ];
  assert.deepEqual(info(events), ["cp2 was stopped. cp1 was elected after 900 ms."]);
  assert.deepEqual(info([...events.slice(0, 1), ...events.slice(4)]), [
    "cp2 was stopped. cp1 was elected after 900 ms.",
  ]);
});

test("an election is attributed to a member's kill, even if the previous leader is unknown and controllers exited meanwhile", () => {
  const events: ClusterEvent[] = [
    { at: 1000, type: "acted", action: "kill", targets: ["process/cp2/etcd"] },
    { at: 4500, type: "process-exited", process: "process/cp1/kube-controller-manager", pid: 9 },
    { at: 5000, type: "role-changed", member: "member/cp3", role: "leader", term: 4 },
  ];
  assert.deepEqual(info(events), [
    "etcd on cp2 was killed. cp3 was elected after 4.0 s.",
    "The controllers on cp1 exited.",
  ]);
});

test("the latest incidents start with the user's action, even if a process exited seconds later", () => {
  const ended: ClusterEvent[] = [
    { at: 5000, type: "process-exited", process: "process/cp1/kube-controller-manager", pid: 9 },
    { at: 9300, type: "leader-changed", component: "kube-controller-manager", node: "cp3" },
  ];
  const causes = (events: ClusterEvent[], since: number) =>
    latestIncidents(findIncidents(events), since).map(({ cause }) => cause);
  assert.deepEqual(causes([...failover, ...ended], 0), ["kill", "exit"]);
  assert.deepEqual(
    causes([...failover, ...ended], 4000),
    ["exit"],
    "what is too old isn't reported",
  );
  assert.deepEqual(
    causes([...failover, ...ended.map((event) => ({ ...event, at: event.at + 90_000 }))], 0),
    ["exit"],
    "no consequence any more",
  );
  assert.deepEqual(causes(ended, 0), ["exit"]);
  assert.deepEqual(causes(failover, 4000), []);
});
