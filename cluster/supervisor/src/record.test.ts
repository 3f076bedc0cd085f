// Requires: linux
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { isAlive } from "@flotilla/process/proc.ts";
import { readRecord, writeRecord } from "./record.ts";

const dir = mkdtempSync(join(tmpdir(), "flotilla-record-"));
after(() => rmSync(dir, { recursive: true }));

test("a record of an earlier boot identifies no process, even one with the same pid and start time", () => {
  const file = join(dir, "boot.json");
  writeRecord(file, process.pid, 3);
  assert.ok(isAlive(readRecord(file)));
  writeFileSync(
    file,
    JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), boot: "earlier" }),
  );
  assert.ok(!isAlive(readRecord(file)));
  assert.equal(readRecord(file)?.restarts, 3);
});

test("a corrupt record is treated as missing", () => {
  for (const text of ["", "null", "[]", '{"pid":-1}', "\0\0"]) {
    writeFileSync(join(dir, "damaged.json"), text);
    assert.equal(readRecord(join(dir, "damaged.json")), undefined);
  }
});
