import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { replaceFile } from "./replace-file.ts";

const dir = mkdtempSync(join(tmpdir(), "flotilla-replace-"));
after(() => rmSync(dir, { recursive: true }));

test("the file is replaced, with the new mode", () => {
  const file = join(dir, "a");
  writeFileSync(file, "old");
  replaceFile(file, "new", 0o600);
  assert.equal(readFileSync(file, "utf8"), "new");
  assert.equal(statSync(file).mode & 0o777, 0o600);
});

test("a failure keeps the old file and leaves no temporary file", () => {
  const directory = join(dir, "b");
  mkdirSync(join(directory, "taken"), { recursive: true });
  assert.throws(() => replaceFile(join(directory, "taken"), "text"));
  assert.deepEqual(readdirSync(directory), ["taken"]);
});

/**
 * Returns the calls of fsync and rename that a function makes. It runs in another process, whose
 * `node:fs` can be patched.
 */
function traceDiskCalls(name: string): string[] {
  const script = `
    import fs from "node:fs";
    import { syncBuiltinESMExports } from "node:module";
    const { fsyncSync, renameSync } = fs;
    fs.fsyncSync = (fd) => {
      const stat = fs.fstatSync(fd);
      console.log(stat.isDirectory() ? "fsync directory" : "fsync " + stat.size + " bytes");
      fsyncSync(fd);
    };
    fs.renameSync = (from, to) => {
      console.log("rename");
      renameSync(from, to);
    };
    syncBuiltinESMExports();
    const module = await import(${JSON.stringify(import.meta.resolve("./replace-file.ts"))});
    module.${name}(${JSON.stringify(join(dir, name))}, "text");`;
  return execFileSync(process.execPath, ["--input-type=module", "-e", script], { encoding: "utf8" })
    .trim()
    .split("\n");
}

test("the content is on disk before the rename, and the rename before the call returns", () => {
  assert.deepEqual(traceDiskCalls("replaceFile"), ["fsync 4 bytes", "rename", "fsync directory"]);
});

test("a volatile file isn't fsynced", () => {
  assert.deepEqual(traceDiskCalls("replaceVolatileFile"), ["rename"]);
});
