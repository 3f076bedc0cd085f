import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { ok, ROOT } from "../../support/run.ts";
import { readmeExample } from "./readme-example.ts";

test("the libraries compile, and the example of @flotilla/raft runs from its packed package", async (t) => {
  const project = mkdtempSync(join(tmpdir(), "flotilla-packages-smoke-"));
  t.after(() => rmSync(project, { recursive: true, force: true }));
  const inProject = { cwd: project };
  const packed = await ok(
    process.execPath,
    [
      join(ROOT, "tools/build/main.ts"),
      "packages",
      "--to",
      project,
      "@flotilla/base",
      "@flotilla/raft",
    ],
    inProject,
  );
  writeFileSync(join(project, "package.json"), JSON.stringify({ private: true, type: "module" }));
  const tarballs = packed
    .trim()
    .split("\n")
    .map((file) => join(project, file));
  await ok(
    "npm",
    ["install", "--silent", "--no-audit", "--prefer-offline", ...tarballs],
    inProject,
  );

  const { code, output } = readmeExample(join(project, "node_modules/@flotilla/raft/README.md"));
  writeFileSync(join(project, "example.ts"), code);
  assert.equal(await ok(process.execPath, ["example.ts"], inProject), output);
});
