// Requires: linux
import assert from "node:assert/strict";
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import type { Clock } from "@flotilla/base";
import { MAX_LINE_BYTES, parseCriLine } from "./cri-format.ts";
import { punchHole } from "./hole.ts";
import { LogPump } from "./pump.ts";

const clock = { now: () => 0 } as Clock;
const SMALL = MAX_LINE_BYTES + 1; // the smallest buffer that a pump accepts
let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "flotilla-pump-"));
  mkdirSync(join(dir, "raw"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const pump = () =>
  new LogPump(join(dir, "raw"), join(dir, "log/0.log"), clock, punchHole, Buffer.alloc(SMALL));
const write = (stream: string, text: string) => appendFileSync(join(dir, "raw", stream), text);
const lines = (file = "0.log") =>
  readFileSync(join(dir, "log", file), "utf8")
    .split("\n")
    .map(parseCriLine)
    .filter((l) => l !== undefined)
    .map((l) => `${l.stream} ${l.partial ? "P" : "F"} ${l.content}`);

test("both streams are followed, and an unfinished line waits for its end", () => {
  const p = pump();
  assert.equal(p.pump(), false);
  assert.deepEqual(lines(), [], "the log of a container that has printed nothing");
  write("stdout", "one\ntw");
  write("stderr", "err\n");
  assert.equal(p.pump(), true);
  assert.equal(p.pump(), false);
  write("stdout", "o\nrest");
  p.pump();
  p.pump(true);
  assert.deepEqual(lines(), ["stdout F one", "stderr F err", "stdout F two", "stdout P rest"]);
  p.close();
});

test("a new pump continues where the last one stopped", () => {
  const first = pump();
  write("stdout", "one\n");
  first.pump();
  first.close();
  write("stdout", "two\n");
  const second = pump();
  second.pump();
  assert.deepEqual(lines(), ["stdout F one", "stdout F two"]);
  second.close();
});

test("a line longer than the buffer neither blocks the pump nor gets lost", () => {
  const p = pump();
  const long = "y".repeat(SMALL * 5);
  write("stdout", `${long}\nnext\n`);
  p.pump();
  assert.equal(
    lines()
      .map((l) => l.slice("stdout F ".length))
      .join("")
      .replace("next", ""),
    long,
  );
  assert.match(lines().at(-1)!, /next$/);
  p.close();
});

test("after a rotation the next line is written to the new file", () => {
  const p = pump();
  write("stdout", "one\n");
  p.pump();
  renameSync(join(dir, "log/0.log"), join(dir, "log/0.log.1"));
  p.reopen();
  write("stdout", "two\n");
  p.pump();
  assert.deepEqual([lines("0.log.1"), lines()], [["stdout F one"], ["stdout F two"]]);
  p.close();
});

test("a container that writes as fast as its output is read doesn't block the pump", () => {
  write("stdout", "0\n");
  let written = 1;
  // The pump reads the clock once per chunk. The container writes again at that moment.
  const busy = {
    now: () => {
      write("stdout", `${written++}\n`);
      return 0;
    },
  } as Clock;
  const p = new LogPump(
    join(dir, "raw"),
    join(dir, "log/0.log"),
    busy,
    punchHole,
    Buffer.alloc(SMALL),
  );
  assert.equal(p.pump(), true);
  p.pump(true);
  p.close();
  assert.deepEqual(lines().slice(0, 2), ["stdout F 0", "stdout F 1"]);
});

test("only the newest lines are copied of a backlog that would be rotated away at once", () => {
  const line = `${"x".repeat(99)}\n`;
  write("stdout", line.repeat(200_000));
  write("stdout", "last\n");
  const p = pump();
  p.pump(true);
  p.close();
  const copied = lines();
  assert.ok(copied.length > 80_000 && copied.length < 90_000, `${copied.length} lines`);
  assert.deepEqual([copied[0], copied.at(-1)], [`stdout F ${line.trim()}`, "stdout F last"]);
});

test("the disk space of copied output is freed, and later output is still followed", async () => {
  const released: Promise<void>[] = [];
  const release = (path: string, bytes: number) => {
    released.push(punchHole(path, bytes));
    return released.at(-1)!;
  };
  const p = new LogPump(
    join(dir, "raw"),
    join(dir, "log/0.log"),
    clock,
    release,
    Buffer.alloc(SMALL),
  );

  write("stdout", `${"x".repeat(9_999)}\n`.repeat(1_000));
  const allocatedBytes = () => statSync(join(dir, "raw/stdout")).blocks * 512;
  const before = allocatedBytes();

  p.pump(true);
  await Promise.all(released);
  assert.ok(
    before > 9_000_000 && allocatedBytes() < 1_000_000,
    `${before} bytes before, ${allocatedBytes()} after`,
  );

  write("stdout", "next\n");
  p.pump();
  p.close();
  assert.equal(lines().at(-1), "stdout F next");
});
