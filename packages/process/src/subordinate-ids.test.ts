// Requires: linux
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { mapArguments, parseRanges, runMapped } from "./subordinate-ids.ts";

const skip =
  spawnSync("unshare", ["--user", "true"]).status !== 0 && "this host allows no user namespaces";

test("a user's subordinate ranges are found by name and by UID, and are mapped contiguously", () => {
  const text = "anna:100000:65536\nbert:165536:65536\n1000:300000:10\nanna:bad:0\n\n";
  const ranges = parseRanges(text, "anna", 1000);
  assert.deepEqual(ranges, [
    { first: 100_000, count: 65_536 },
    { first: 300_000, count: 10 },
  ]);
  assert.equal(mapArguments(1000, ranges).join(" "), "0 1000 1 1 100000 65536 65537 300000 10");
  assert.deepEqual(parseRanges(text, "carl", 1001), []);
});

test("a command runs as root in its user namespace and gets its stdin, and its stderr is in the error", {
  skip,
}, async () => {
  await runMapped(["sh", "-c", 'test "$(id -u) $(id -g) $(cat)" = "0 0 hello"'], "hello");
  await assert.rejects(
    runMapped(["sh", "-c", "echo broken >&2; exit 3"]),
    /sh exited with 3: broken/,
  );
});
