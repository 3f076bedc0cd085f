import assert from "node:assert/strict";
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { findChangedFile } from "./compare.ts";

function compareAfter(t: TestContext, change: (at: (path: string) => string) => void) {
  const directory = mkdtempSync(join(tmpdir(), "flotilla-compare-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const [root, copy] = [join(directory, "root"), join(directory, "copy")];
  const at = (path: string) => join(root, path);

  for (const path of ["etc/kubernetes", "var/log"]) mkdirSync(at(path), { recursive: true });
  writeFileSync(at("etc/kubernetes/config"), "one");
  symlinkSync("/etc/passwd", at("etc/link"));
  cpSync(root, copy, { recursive: true, verbatimSymlinks: true });

  change(at);
  return findChangedFile(root, copy, { exclude: ["var/log"], include: [] });
}

test("times and excluded files don't count", (t) => {
  const changed = compareAfter(t, (at) => {
    writeFileSync(at("etc/kubernetes/config"), "one");
    writeFileSync(at("var/log/new"), "");
  });
  assert.equal(changed, undefined);
});

test("contents, modes, links and missing or added files do", (t) => {
  const config = "etc/kubernetes/config";
  const changes: [string, (path: string) => void][] = [
    [config, (path) => writeFileSync(path, "two")],
    [config, (path) => chmodSync(path, 0o400)],
    [config, (path) => truncateSync(path, 2 ** 40)],
    [config, (path) => rmSync(path)],
    ["etc/kubernetes/added", (path) => mkdirSync(path)],
    [
      "etc/link",
      (path) => {
        rmSync(path);
        symlinkSync("/etc/group", path);
      },
    ],
  ];
  for (const [path, change] of changes) {
    assert.equal(
      compareAfter(t, (at) => change(at(path))),
      path,
    );
  }
});
