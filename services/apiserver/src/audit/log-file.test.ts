import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { FakeClock } from "@flotilla/testing";
import { LogFile, type LogFileOptions } from "./log-file.ts";

const LINE = (i: number) => `line ${i} ${"x".repeat(10)}\n`;

async function inTempDir(
  run: (
    dir: string,
    open: (more: Partial<LogFileOptions>) => LogFile,
    clock: FakeClock,
  ) => Promise<void>,
) {
  const dir = mkdtempSync(join(tmpdir(), "audit-"));
  const clock = new FakeClock();
  const defaults = {
    path: join(dir, "audit.log"),
    maxSizeBytes: 20,
    maxBackups: 0,
    maxAgeMs: 0,
    compress: false,
  };
  try {
    await run(dir, (more) => new LogFile(clock, { ...defaults, ...more }), clock);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

test("a full file is rotated, and only `maxBackups` old files are kept", () =>
  inTempDir(async (dir, open, clock) => {
    const file = open({ maxBackups: 2 });
    for (let i = 0; i < 5; i++) {
      await file.write(LINE(i));
      clock.advance(1000);
    }
    await file.close();
    const names = readdirSync(dir).sort();
    assert.deepEqual(names, [
      "audit-2025-01-01T00-00-03.000.log",
      "audit-2025-01-01T00-00-04.000.log",
      "audit.log",
    ]);
    assert.equal(readFileSync(join(dir, "audit.log"), "utf8"), LINE(4));
  }));

test("rotated files are deleted by age; other files in the directory are kept", () =>
  inTempDir(async (dir, open, clock) => {
    const other = open({ path: join(dir, "audit-other.log") });
    await other.write(LINE(0));
    const file = open({ maxAgeMs: 5_000 });
    for (let i = 0; i < 4; i++) {
      await file.write(LINE(i));
      clock.advance(3_000);
    }
    await Promise.all([file.close(), other.close()]);
    assert.deepEqual(readdirSync(dir).sort(), [
      "audit-2025-01-01T00-00-06.000.log",
      "audit-2025-01-01T00-00-09.000.log",
      "audit-other.log",
      "audit.log",
    ]);
  }));

test("several rotations within a millisecond overwrite nothing, compressed or not", async () => {
  for (const compress of [false, true]) {
    await inTempDir(async (dir, open) => {
      const file = open({ compress });
      await Promise.all(Array.from({ length: 20 }, (_, i) => file.write(LINE(i))));
      await file.close();
      const names = readdirSync(dir).sort();
      assert.equal(names.length, 20);
      assert.equal(names.filter((name) => name.endsWith(".gz")).length, compress ? 19 : 0);
      const text = (name: string) => {
        const bytes = readFileSync(join(dir, name));
        return (name.endsWith(".gz") ? gunzipSync(bytes) : bytes).toString();
      };
      assert.deepEqual(
        names.map(text),
        Array.from({ length: 20 }, (_, i) => LINE(i)),
      );
    });
  }
});

test("a write to a full disk fails without crashing the process", {
  skip: !existsSync("/dev/full") && "no /dev/full here",
}, async () => {
  const file = new LogFile(new FakeClock(), {
    path: "/dev/full",
    maxSizeBytes: 0,
    maxBackups: 0,
    maxAgeMs: 0,
    compress: false,
  });
  await assert.rejects(file.write(LINE(1)), /ENOSPC/);
  await assert.rejects(file.write(LINE(2)), /ENOSPC/);
  await file.close();
});

test("a partially written line is truncated when the disk is full", () =>
  inTempDir(async (dir) => {
    const path = join(dir, "audit.log");
    const program = `
      import { LogFile } from "${new URL("./log-file.ts", import.meta.url)}";
      const file = new LogFile({}, { path: "${path}", maxSizeBytes: 0, maxBackups: 0, maxAgeMs: 0, compress: false });
      await file.write("a".repeat(400) + "\\n");
      await file.write("b".repeat(4000) + "\\n").catch(({ code }) => console.log(code));
      await file.write("c\\n");`;
    // A limit for the size of files has the same effect as a full disk: the kernel writes what
    // fits.
    const limited = `trap "" XFSZ; ulimit -f 1; exec "$0" "$@"`;
    const shown = execFileSync(
      "sh",
      ["-c", limited, process.execPath, "--input-type=module", "--eval", program],
      { encoding: "utf8" },
    );
    assert.equal(shown, "EFBIG\n");
    assert.equal(readFileSync(path, "utf8"), `${"a".repeat(400)}\nc\n`);
  }));

test("a file that can't be opened is reported immediately", () =>
  inTempDir(async (dir, open) => {
    assert.throws(() => open({ path: dir }), /EISDIR/);
  }));
