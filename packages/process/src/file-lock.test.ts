import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { FileLock, type LockKind, tryLock, waitForLock } from "./file-lock.ts";

function newFile(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), "file-lock-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return join(directory, "0");
}

/** Starts another process that holds the lock. */
async function otherHolder(t: TestContext, path: string, kind: LockKind) {
  const module = fileURLToPath(import.meta.resolve("./file-lock.ts"));
  const script = `
    const { FileLock } = await import(${JSON.stringify(module)});
    globalThis.lock = new FileLock(${JSON.stringify(path)}); // a lock that nothing refers to is freed by the garbage collector
    console.log(lock.tryAcquire("${kind}"));
    setInterval(() => {}, 1000);`;
  const other = spawn(process.execPath, ["--input-type=module", "-e", script], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  t.after(() => other.kill("SIGKILL"));
  const [response] = await once(other.stdout, "data");
  assert.equal(String(response), "true\n");
  return other;
}

test("only one process holds a lock, and the kernel releases it when that process is killed", async (t) => {
  const path = newFile(t);
  const other = await otherHolder(t, path, "exclusive");
  const lock = new FileLock(path);
  t.after(() => lock.close());
  assert.equal(lock.tryAcquire(), false);
  assert.equal(lock.tryAcquire("shared"), false);
  other.kill("SIGKILL");
  await once(other, "exit");
  assert.equal(lock.tryAcquire(), true);
  assert.equal(lock.tryAcquire(), false, "it is taken already");
  lock.release();
  assert.equal(lock.tryAcquire(), true);
  assert.deepEqual([readdirSync(join(path, "..")), statSync(path).size], [["0"], 0]);
});

test("several processes can hold a shared lock, which blocks an exclusive one", async (t) => {
  const path = newFile(t);
  const other = await otherHolder(t, path, "shared");
  assert.equal(tryLock(path, "exclusive"), undefined);
  const unlock = tryLock(path, "shared")!;
  other.kill("SIGKILL");
  await once(other, "exit");
  assert.equal(tryLock(path, "exclusive"), undefined);
  unlock();
  tryLock(path, "exclusive")!();
});

test("locks also exclude each other within a process, and a waiter acquires the lock once it is released", async (t) => {
  const path = newFile(t);
  const clock = new FakeClock();
  const unlock = await waitForLock(clock, path, "shared");
  const unlockOther = tryLock(path, "shared")!;
  let acquired = false;
  const waiting = waitForLock(clock, path, "exclusive").then((release) => {
    acquired = true;
    return release;
  });
  unlock();
  await clock.advanceAsync(100);
  assert.equal(acquired, false);
  unlockOther();
  await clock.advanceAsync(100);
  assert.equal(acquired, true);
  assert.equal(tryLock(path, "shared"), undefined);
  (await waiting)();
  tryLock(path, "shared")!();
});

test("a file that can't be locked is an error", async (t) => {
  const path = join(newFile(t), "missing", "lock");
  await assert.rejects(
    waitForLock(new FakeClock(), path, "shared"),
    /unable to open database file/,
  );
});
