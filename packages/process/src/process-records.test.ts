// Requires: linux
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { publishProcessRecord, readProcessRecords } from "./process-records.ts";

test("a process's record is visible until it exits", () => {
  const directory = mkdtempSync(join(tmpdir(), "flotilla-notes-"));
  const seen = () => readProcessRecords<{ work: string }>(directory).map(({ work }) => work);
  try {
    assert.deepEqual(readProcessRecords(join(directory, "none")), []);
    const unpublish = publishProcessRecord(directory, { work: "a" });
    // A crashed process left its record behind, and its PID has been reused.
    writeFileSync(
      join(directory, "1.json"),
      JSON.stringify({ work: "b", process: { pid: 1, startTicks: 1 } }),
    );
    writeFileSync(join(directory, "2.json"), "{");
    assert.deepEqual(seen(), ["a"]);
    unpublish();
    assert.deepEqual(seen(), []);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
