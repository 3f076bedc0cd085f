import assert from "node:assert/strict";
import { test } from "node:test";
import { git, glob } from "../lib/repository.ts";
import { getSmokeTest, SUITES } from "./suites.ts";
import { listSuite, listTier } from "./tiers.ts";

const inTiers = [listTier(1), listTier(2)].flatMap((tier) => Object.values(tier).flat());

test("every test file belongs to a tier or a suite, and none to both tiers", () => {
  const known = new Set([...inTiers, ...Object.keys(SUITES).flatMap(listSuite)]);
  // The examples show how users test their own projects.
  const files = git(
    "ls-files",
    "-co",
    "--exclude-standard",
    "*.test.*",
    ":!examples/in-your-tests",
  );
  const others = files.split("\n").filter((file) => !known.has(file));

  // Git also lists deleted files until they are staged.
  assert.deepEqual(glob(others), []);
  assert.equal(new Set(inTiers).size, inTiers.length);
});

test("every suite but vm has a smoke test in a tier", () => {
  const without = Object.keys(SUITES).filter((suite) => !inTiers.includes(getSmokeTest(suite)));
  assert.deepEqual(without, ["vm"]);
});
