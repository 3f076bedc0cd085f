import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "../../pods/pod.ts";
import { comparePendingResizes, type PendingResize } from "./order.ts";

const pod = (cpu: string, priority: number, limits?: object) =>
  ({
    spec: {
      priority,
      containers: [{ name: "c", resources: { requests: { cpu, memory: "1Mi" }, limits } }],
    },
  }) as unknown as Pod;
const waiting = (sinceMs: number, wants: string, priority = 0, limits?: object): PendingResize => ({
  desired: pod(wants, priority, limits),
  allocated: pod("2", priority, limits),
  sinceMs,
});

test("pending resizes are admitted in the right order", () => {
  const list = {
    late: waiting(2, "3"),
    early: waiting(1, "3"),
    guaranteed: waiting(3, "3", 0, { cpu: "3", memory: "1Mi" }),
    important: waiting(4, "3", 100),
    smaller: waiting(5, "1"),
  };
  const order = Object.entries(list).sort(([, a], [, b]) => comparePendingResizes(a, b));
  assert.deepEqual(
    order.map(([name]) => name),
    ["smaller", "important", "guaranteed", "early", "late"],
  );
});
