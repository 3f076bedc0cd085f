import assert from "node:assert/strict";
import { test } from "node:test";
import { linesUntil } from "./log-lines.ts";

const second = (n: number) => Date.UTC(2026, 0, 1, 0, 0, n);
const time = (n: number) => new Date(second(n)).toISOString();

test("reads a log up to a point in time", () => {
  const log = Array.from({ length: 60 }, (_, i) => `${time(i)} stdout F line ${i}\n`).join("");
  assert.deepEqual(linesUntil(log, second(30), 2), [
    { at: second(29), text: "line 29" },
    { at: second(30), text: "line 30" },
  ]);
  assert.equal(linesUntil(log, Number.POSITIVE_INFINITY, 100).length, 60);
  assert.deepEqual(linesUntil(log, second(0) - 1, 5), []);
});

test("formats lines of every log format", () => {
  const entry = {
    level: "warn",
    time: time(1),
    component: "etcd",
    msg: "slow disk",
    tookMs: 300,
    error: { type: "Error", message: "late", stack: "at …" },
  };
  const log = [
    "cut off at the start",
    JSON.stringify(entry),
    `${time(2)} stderr F ${JSON.stringify({ ...entry, level: "info", tookMs: undefined })}`,
    JSON.stringify({ log: "from Docker\n", stream: "stdout", time: time(3) }),
    "    at a line of its own",
  ].join("\n");
  assert.deepEqual(linesUntil(log, second(9), 9), [
    { at: 0, text: "cut off at the start" },
    { at: second(1), text: "warn: slow disk tookMs=300 error=late" },
    { at: second(2), text: "slow disk error=late" },
    { at: second(3), text: "from Docker" },
    { at: second(3), text: "    at a line of its own" },
  ]);
});
