import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterEvent } from "@flotilla/recording";
import { NodeComponent, NodeComponent_State } from "@flotilla/rpc/node";
import { processes } from "./processes.ts";

test("a process exit is reported even if its successor runs by the next poll", () => {
  const events: ClusterEvent[] = [];
  const clock = { now: () => 10_000, monotonic: () => 0 };
  const live = {
    table: new Map(),
    get() {},
    set() {},
    report: (event: ClusterEvent) => events.push(event),
  };
  const collector = processes({ clock, live, nodes: new Map(), sinceMs: 5000 } as never);
  const poll = (pid: number, startedMs: number) => {
    const etcd = NodeComponent.create({
      component: "etcd",
      state: NodeComponent_State.RUNNING,
      pid,
      startedMs,
    });
    const node = {
      name: "cp1",
      state: "running",
      context: { node: {} },
      agent: { watchFast() {} },
      knownComponents: () => [etcd],
    };
    collector.poll({ spec: {}, all: () => [node], hollow: { list: () => [] } } as never);
  };

  poll(7, 1000);
  poll(8, 9000);
  poll(8, 9000);

  assert.deepEqual(events, [
    { type: "process-exited", at: 9000, process: "process/cp1/etcd", pid: 7 },
    { type: "process-started", at: 9000, process: "process/cp1/etcd", pid: 8 },
  ]);
});
