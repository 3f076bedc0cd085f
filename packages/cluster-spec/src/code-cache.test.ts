import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { compileBundle, copyCodeCache } from "./code-cache.ts";
import { componentEnv, nodeCommand } from "./install.ts";

function createBundle(t: TestContext, source = "() => 1") {
  const dir = fs.mkdtempSync(join(tmpdir(), "code-cache-"));
  t.after(() => fs.rmSync(dir, { recursive: true }));
  const bundle = join(dir, "a.js");
  fs.writeFileSync(bundle, source);
  return { bundle, cache: `${bundle}.${process.version}-${process.arch}.cache` };
}

const usesCache = (bundle: string) => compileBundle(bundle).cachedDataRejected === false;

test("the cache has the functions that have never run", (t) => {
  const { bundle, cache } = createBundle(t, `function f() { ${"f();".repeat(5000)} }`);
  assert.equal(usesCache(bundle), false);
  assert.equal(usesCache(bundle), true);
  assert.ok(fs.statSync(cache).size > 10_000);
});

test("a cache stays valid in another directory, but not for another source of equal length", (t) => {
  const { bundle } = createBundle(t);
  compileBundle(bundle);

  const same = createBundle(t).bundle;
  copyCodeCache(bundle, same);
  assert.equal(usesCache(same), true);

  const changed = createBundle(t, "() => 2").bundle;
  copyCodeCache(bundle, changed);
  assert.equal(compileBundle(changed).runInThisContext()(), 2);
});

test("a truncated cache is replaced", (t) => {
  const { bundle, cache } = createBundle(t);
  compileBundle(bundle);
  fs.truncateSync(cache, 100);
  assert.equal(compileBundle(bundle).cachedDataRejected, undefined);
  assert.equal(usesCache(bundle), true);
});

const UNTRUSTED: Record<string, (cache: string) => void> = {
  "that its group can write": (cache) => fs.chmodSync(cache, 0o664),
  "that anybody can write": (cache) => fs.chmodSync(cache, 0o646),
  "in a shared directory": (cache) => fs.chmodSync(dirname(cache), 0o1777),
  "of another user": (cache) => fs.chownSync(cache, 1234, 1234),
  "behind a symbolic link": (cache) => {
    fs.renameSync(cache, `${cache}.target`);
    fs.symlinkSync(`${cache}.target`, cache);
  },
};

for (const [name, expose] of Object.entries(UNTRUSTED)) {
  const skip = name === "of another user" && process.getuid?.() !== 0 && "needs root";
  test(`a cache ${name} is neither copied nor loaded`, { skip }, (t) => {
    const { bundle, cache } = createBundle(t);
    compileBundle(bundle);
    expose(cache);

    const copy = createBundle(t);
    copyCodeCache(bundle, copy.bundle);
    assert.equal(fs.existsSync(copy.cache), false);
    assert.equal(usesCache(bundle), false);
  });
}

test("the components' flags don't make V8 reject code caches, such as that of Node.js", () => {
  const install = { node: process.execPath, dist: "/dist", path: "" };
  const getTag = (flags: string[], env = {}) =>
    execFileSync(install.node, [...flags, "-p", "v8.cachedDataVersionTag()"], { env }).toString();

  const expected = getTag([]);
  for (const component of ["kubelet", "kube-apiserver"]) {
    const flags = nodeCommand(install, component).slice(1, -1);
    assert.equal(getTag(flags, componentEnv(install, component)), expected, component);
  }
});
