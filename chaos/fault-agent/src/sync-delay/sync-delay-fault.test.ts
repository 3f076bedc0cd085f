import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { systemClock } from "@flotilla/process";
import { readStat } from "@flotilla/process/proc.ts";
import { startSyncDelayFault } from "./sync-delay-fault.ts";

const deps = { clock: systemClock, random: seededRandom(1), log: silentLogger };
const skip = process.platform !== "linux" || process.getuid?.() !== 0 ? "ptrace needs root" : false;

/** Calls fdatasync in another thread for each input, and then prints a line. */
const SYNC = 'process.stdin.on("data", () => fs.fdatasync(0, () => console.log()))';

test("each fsync of a running process waits, until the fault is healed", { skip }, async (t) => {
  const child = spawn(process.execPath, ["-e", SYNC]);
  t.after(() => child.kill("SIGKILL"));
  const target = readStat(child.pid!);
  const measureSync = async () => {
    const startMs = performance.now();
    child.stdin.write("\n");
    await once(child.stdout, "data");
    return performance.now() - startMs;
  };
  await measureSync();

  const slow = await startSyncDelayFault(deps, { target, delayMs: 300 });
  assert.ok((await measureSync()) >= 300);
  await assert.rejects(startSyncDelayFault(deps, { target, delayMs: 1 }), /failed to trace/);
  await slow.stop();
  assert.equal(slow.effect().hits, 1);

  const stalled = await startSyncDelayFault(deps, { target, delayMs: 1_000_000 });
  await Promise.all([measureSync(), stalled.stop()]);
});
