import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { run } from "@flotilla/process/command.ts";
import { checkOutRevision } from "./revision.ts";

test("a revision's files are read without a change to the repository", async (t) => {
  const repository = mkdtempSync(join(tmpdir(), "flotilla-repository-"));
  t.after(() => rmSync(repository, { recursive: true }));
  const variables = { PATH: process.env["PATH"] ?? "", HOME: repository };
  const git = (...args: string[]) =>
    run(["git", "-c", "user.name=a", "-c", "user.email=a@a", ...args], {
      cwd: repository,
      env: variables,
    });
  const directory = join(repository, "deploy");
  const file = join(directory, "app.yaml");
  mkdirSync(directory);
  writeFileSync(file, "old");
  await git("init", "--initial-branch=main");
  await git("add", ".");
  await git("commit", "--message=old");
  writeFileSync(file, "staged");
  await git("add", ".");
  writeFileSync(join(directory, "added.yaml"), "new");
  const status = await git("status", "--porcelain");

  let copy = "";
  {
    using checkout = await checkOutRevision(directory, "main", { variables });
    copy = checkout.locate(file) ?? "";
    assert.equal(readFileSync(copy, "utf8"), "old");
    assert.equal(checkout.locate(join(directory, "added.yaml")), undefined);
    assert.equal(checkout.locate(tmpdir()), undefined);
  }
  assert.ok(!existsSync(copy));
  assert.deepEqual(
    [readFileSync(file, "utf8"), await git("status", "--porcelain")],
    ["staged", status],
  );

  for (const revision of ["mian", "--output=x"]) {
    await assert.rejects(checkOutRevision(directory, revision, { variables }), /no such revision/);
  }
});
