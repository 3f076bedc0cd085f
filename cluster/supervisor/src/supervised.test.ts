// Requires: linux
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { systemClock, systemRandom } from "@flotilla/process";
import { Supervised } from "./supervised.ts";

function setUp() {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-supervised-"));
  const make = () =>
    new Supervised(
      {
        component: "sleep",
        argv: () => ["sleep", "60"],
        env: { PATH: "/usr/bin:/bin" },
        logFile: join(dir, "log"),
        recordFile: join(dir, "record.json"),
      },
      { clock: systemClock, random: systemRandom, log: silentLogger },
    );
  return { make, clean: () => rmSync(dir, { recursive: true }) };
}

test("a new flotillad can see and stop its predecessor's processes before adopting them", async () => {
  const { make, clean } = setUp();
  const before = make();
  const after = make();
  try {
    before.start();
    const { pid } = before.process!;
    assert.equal(after.process?.pid, pid);
    await after.stop(0);
    assert.equal(after.process, undefined);
  } finally {
    await before.stop(0);
    clean();
  }
});
