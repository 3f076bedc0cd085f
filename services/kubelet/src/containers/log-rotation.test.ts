import assert from "node:assert/strict";
import {
  appendFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { streamLog } from "@flotilla/cri/log-file.ts";
import { FakeClock } from "@flotilla/testing";
import { rotateIfLarge } from "./log-rotation.ts";

let dir: string;
let path: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "rotation-"));
  path = join(dir, "0.log");
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const SETTINGS = { maxBytes: 10, maxFiles: 3, periodMs: 10_000 };
const line = (text: string) => `2026-01-02T15:04:05.000000000Z stdout F ${text}\n`;

test("a large log is renamed and opened again; older ones are compressed, and the oldest removed", async () => {
  const clock = new FakeClock();
  const reopenContainerLog = async () => writeFileSync(path, "");
  for (const text of ["one", "two", "three", "four"]) {
    writeFileSync(path, line(text));
    await rotateIfLarge({ clock, runtime: { reopenContainerLog } }, SETTINGS, "c", path);
    clock.advance(60_000);
  }
  const [current, ...older] = readdirSync(dir).sort();
  assert.equal(current, "0.log");
  assert.match(older.join(" "), /^0\.log\.\d{8}-\d{6}\.gz 0\.log\.\d{8}-\d{6}$/);
  assert.equal(gunzipSync(readFileSync(join(dir, older[0]!))).toString(), line("three"));
  await rotateIfLarge({ clock, runtime: { reopenContainerLog } }, SETTINGS, "c", path);
  assert.equal(readdirSync(dir).length, 3, "the new log is small");
});

test("the log keeps its name if the runtime can't reopen it, and Docker's logs are skipped", async () => {
  const clock = new FakeClock();
  const failingReopen = async () => {
    throw new Error("no");
  };
  writeFileSync(path, line("one"));
  await assert.rejects(
    rotateIfLarge({ clock, runtime: { reopenContainerLog: failingReopen } }, SETTINGS, "c", path),
  );
  symlinkSync(path, join(dir, "link"));
  await rotateIfLarge(
    { clock, runtime: { reopenContainerLog: failingReopen } },
    SETTINGS,
    "c",
    join(dir, "link"),
  );
  assert.deepEqual(readdirSync(dir).sort(), ["0.log", "link"]);
});

test("a reader that follows the log misses nothing, even if the container exits right after a rotation", async () => {
  const clock = new FakeClock();
  writeFileSync(path, line("one"));
  let shown = "";
  let running = true;
  const reopenContainerLog = async () => writeFileSync(path, line("three"));
  const deps = {
    clock,
    running: async () => {
      if (!running) return false;
      appendFileSync(path, line("two"));
      await rotateIfLarge({ clock, runtime: { reopenContainerLog } }, SETTINGS, "c", path);
      running = false;
      return false;
    },
    write: async (data: Buffer) => void (shown += data),
  };
  await streamLog(path, { follow: true, timestamps: false }, deps, new AbortController().signal);
  assert.equal(shown, "one\ntwo\nthree\n");
});
