import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { PassedFiles } from "./passed-files.ts";

test("a file counts as passed only if its last run has finished and passed", (t) => {
  const directory = mkdtempSync(join(tmpdir(), "flotilla-passed-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const files = new PassedFiles(join(directory, "cache", "log"));
  assert.equal(files.read().size, 0);

  files.record(["untouched", "interrupted", "failed"], [{ outcome: "passed" }], "c1");
  files.forget(["interrupted", "failed", "skipped", "partial"]);
  files.record(["failed"], [{ outcome: "passed" }, { outcome: "failed" }], "c2");
  files.record(["skipped"], [{ outcome: "skipped" }], "c2");
  files.record(["partial"], [{ outcome: "passed" }, { outcome: "skipped" }], "c2");

  assert.deepEqual(Object.fromEntries(files.read()), {
    untouched: "c1",
    partial: "c2, with skipped tests",
  });
});
