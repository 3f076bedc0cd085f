import assert from "node:assert/strict";
import {
  chownSync,
  existsSync,
  lstatSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { systemClock } from "@flotilla/process";
import { inUserNamespace } from "@flotilla/process/proc.ts";
import { parse } from "yaml";
import {
  mergeKubeconfig,
  pruneKubeconfig,
  removeContext,
  writeContext,
} from "./kubeconfig-file.ts";

const entry = (name: string, value = 1) => ({
  clusters: [{ name, cluster: { value } }],
  users: [{ name, user: { value } }],
  contexts: [{ name, context: { cluster: name, user: name } }],
  "current-context": name,
});

test("our context replaces its older version, and other contexts don't change", () => {
  const existing = { ...mergeKubeconfig(entry("work"), entry("flotilla-a")), extensions: ["kept"] };
  const merged = mergeKubeconfig(existing, entry("flotilla-a", 2));
  assert.deepEqual(
    merged.clusters?.map((c) => [c.name, (c["cluster"] as any).value]),
    [
      ["work", 1],
      ["flotilla-a", 2],
    ],
  );
  assert.equal(merged["current-context"], "flotilla-a");
  assert.deepEqual(merged["extensions"], ["kept"]);
});

test("the namespace that a user has set in our context is kept", () => {
  const before = entry("flotilla-a");
  Object.assign(before.contexts[0]!.context, { namespace: "kube-system" });
  const merged = mergeKubeconfig(before, entry("flotilla-a", 2));
  assert.deepEqual(merged.contexts, [
    {
      name: "flotilla-a",
      context: { cluster: "flotilla-a", user: "flotilla-a", namespace: "kube-system" },
    },
  ]);
});

test("pruning removes our entries, and the current context only if it is ours", () => {
  const both = mergeKubeconfig(entry("work"), entry("flotilla-a"));
  assert.equal(pruneKubeconfig(both, "flotilla-a")?.["current-context"], "");
  assert.deepEqual(
    pruneKubeconfig(both, "flotilla-a")?.contexts?.map((c) => c.name),
    ["work"],
  );
  assert.equal(
    pruneKubeconfig({ ...both, "current-context": "work" }, "flotilla-a")?.["current-context"],
    "work",
  );
  assert.equal(pruneKubeconfig(entry("work"), "flotilla-a"), undefined);
});

test("writes, merges and prunes files, releases the lock, and doesn't overwrite a file that isn't a kubeconfig", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-kubeconfig-"));
  t.after(() => rmSync(dir, { recursive: true }));

  const file = join(dir, "sub/config");
  assert.equal(
    await writeContext(
      [join(dir, "absent"), file],
      JSON.stringify(entry("flotilla-a")),
      systemClock,
    ),
    file,
  );
  await Promise.all(
    ["b", "c", "d"].map((name) =>
      writeContext([file], JSON.stringify(entry(`flotilla-${name}`)), systemClock),
    ),
  );
  assert.equal(parse(readFileSync(file, "utf8")).contexts.length, 4);

  await removeContext([file, join(dir, "absent")], "flotilla-b", systemClock);
  assert.equal(parse(readFileSync(file, "utf8")).contexts.length, 3);
  assert.equal(existsSync(`${file}.lock`), false);

  const bad = join(dir, "bad");
  writeFileSync(bad, "- a\n- b\n");
  await assert.rejects(
    writeContext([bad], JSON.stringify(entry("flotilla-a")), systemClock),
    /bad is not a kubeconfig/,
  );
  assert.equal(readFileSync(bad, "utf8"), "- a\n- b\n");
});

const skip = process.getuid?.() === 0 && !inUserNamespace() ? false : "needs root";

test("a kubeconfig that root writes for a user belongs to that user, whether it is new or not", {
  skip,
}, async (t) => {
  const home = mkdtempSync(join(tmpdir(), "flotilla-kubeconfig-"));
  t.after(() => rmSync(home, { recursive: true }));
  const yaml = JSON.stringify(entry("flotilla-a"));
  const ownerOf = (path: string) =>
    `${statSync(join(home, path)).uid}:${statSync(join(home, path)).gid}`;
  writeFileSync(join(home, "existing"), "");
  chownSync(join(home, "existing"), 1000, 1001);
  await writeContext([join(home, "existing")], yaml, systemClock);
  assert.equal(ownerOf("existing"), "1000:1001");

  chownSync(home, 1002, 1003);
  await writeContext([join(home, ".kube/config")], yaml, systemClock);
  assert.deepEqual([".kube", ".kube/config"].map(ownerOf), ["1002:1003", "1002:1003"]);
});

test("a symbolic link to a kubeconfig that doesn't exist yet stays a link, and only regular files are replaced", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-kubeconfig-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const yaml = JSON.stringify(entry("flotilla-a"));
  symlinkSync("target", join(dir, "link"));
  await writeContext([join(dir, "link")], yaml, systemClock);
  assert.ok(lstatSync(join(dir, "link")).isSymbolicLink());
  assert.match(readFileSync(join(dir, "target"), "utf8"), /flotilla-a/);
  await assert.rejects(writeContext([dir], yaml, systemClock), /is not a regular file/);
});
