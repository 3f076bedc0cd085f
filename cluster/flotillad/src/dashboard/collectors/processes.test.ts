import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { ClusterEvent } from "@flotilla/recording";
import { processes } from "./processes.ts";

test("a process exit is reported even if it happens while the node's components are being listed", async (t) => {
  const child = spawn("sleep", ["60"]);
  t.after(() => child.kill());
  const events: ClusterEvent[] = [];
  let now_ms = 0;
  const clock = { now: () => now_ms, monotonic: () => now_ms };
  const live = { table: new Map(), get() {}, set() {}, report: (event: ClusterEvent) => events.push(event) };
  const collector = processes({ clock, live, nodes: new Map(), isWatched: () => true, since_ms: 0 } as never);
  let respond = () => {};
  const status = { node: "cp1", component: "etcd", pid: child.pid, restarts: 0, state: "running" };
  const components = () => new Promise((resolve) => (respond = () => resolve([status])));
  const node = { name: "cp1", state: "running", context: { node: {} }, components };
  const cluster = { all: () => [node], node: () => node } as never;

  collector.poll(cluster);
  respond();
  await nextTurn();
  now_ms += 10_000;
  collector.poll(cluster);
  child.kill("SIGKILL");
  await once(child, "exit");
  respond();
  await nextTurn();
  collector.poll(cluster);

  const exits = events.filter(({ type }) => type === "process-exited");
  assert.deepEqual(exits, [{ type: "process-exited", at: now_ms, process: "process/cp1/etcd", pid: child.pid }]);
});
