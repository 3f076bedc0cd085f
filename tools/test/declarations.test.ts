import assert from "node:assert/strict";
import { test } from "node:test";
import { glob } from "../lib/repository.ts";
import { findUnrunnable, listRequirements, readDeclaration } from "./declarations.ts";
import { addRemedy, type RequirementName } from "./requirements.ts";
import { summary } from "./results.ts";
import { listTier } from "./tiers.ts";

const DATABASES = "tests/e2e/databases/smoke.test.ts";

test("pure workspaces need nothing on the host", () => {
  const files = glob("{packages/{raft,mvcc},services/scheduler,tests/architecture}/**/*.test.ts");
  assert.deepEqual(listRequirements(files), []);
});

test("tier 1 uses neither Docker nor a browser, and its cluster needs no root", () => {
  const { e2e, unit } = listTier(1);
  const names = listRequirements([...e2e, ...unit]);
  for (const name of ["docker", "chromium", "pinned-clients", "tun-for-nobody"] as const) {
    assert.ok(!names.includes(name), name);
  }

  assert.equal(e2e.length, 1);
  assert.deepEqual(findUnrunnable(e2e, ["root"], false), []);
});

test("a file declares its requirements in comments, and unknown ones are rejected", () => {
  assert.deepEqual(readDeclaration("a.test.ts", "// Requires: root, docker\n// Uses: etcd\n"), {
    requires: ["root", "docker"],
    uses: ["etcd"],
  });
  assert.throws(() => readDeclaration("a.test.ts", "// Requires: dokcer"), /"dokcer" is not one/);
});

test("with --strict, only what can't be installed is skipped", () => {
  const outcomes = (missing: RequirementName) =>
    [false, true].map((isStrict) => findUnrunnable([DATABASES], [missing], isStrict)[0]?.outcome);

  assert.deepEqual(outcomes("root"), ["skipped", "skipped"]);
  assert.deepEqual(outcomes("mmdebstrap"), ["skipped", "failed"]);
  assert.deepEqual(outcomes("node-tools"), [undefined, "failed"]);
  assert.deepEqual(outcomes("qemu"), [undefined, undefined]);
});

test("the summary lists skipped files with the remedy", () => {
  assert.match(
    summary(findUnrunnable([DATABASES], ["root"], false), addRemedy),
    /^skipped 1: needs root\. Remedy: sudo .*\n {2}all of tests\/e2e\/databases\/smoke/,
  );
});
