// An I/O error must never be mistaken for a missing file. See also sources/manifests.test.ts and
// csi/volumes.test.ts.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { Checkpoint } from "./checkpoint.ts";
import type { Pod } from "./pods/pod.ts";
import { buildUserNamespace } from "./pods/user-ids.ts";
import { writeAtomically } from "./volumes/atomic-writer.ts";
import { prepareHostPath } from "./volumes/host-path.ts";

function temporaryDirectory(t: TestContext): string {
  const root = mkdtempSync(join(tmpdir(), "kubelet-io-"));
  t.after(() => rmSync(root, { recursive: true }));
  return root;
}

/** Creates a symlink to itself. Reading it fails with ELOOP, even for root. */
function unreadable(path: string): string {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(path, path);
  return path;
}

test("an unreadable checkpoint isn't an empty one", (t) => {
  const root = temporaryDirectory(t);
  assert.equal(new Checkpoint(join(root, "missing")).load(), undefined);
  assert.throws(() => new Checkpoint(unreadable(join(root, "state"))).load(), { code: "ELOOP" });
});

test("a pod doesn't get the user IDs of another pod whose record is unreadable", (t) => {
  const root = temporaryDirectory(t);
  unreadable(join(root, "other/userns"));
  const pod: Pod = {
    metadata: { name: "p", namespace: "default", uid: "new" },
    spec: { hostUsers: false, containers: [] },
  };
  assert.throws(() => buildUserNamespace(pod, root), { code: "ELOOP" });
});

test("a hostPath that can't be examined fails with the real error", async (t) => {
  await assert.rejects(
    prepareHostPath(unreadable(join(temporaryDirectory(t), "data")), "Directory"),
    { code: "ELOOP" },
  );
});

test("an update of a volume deletes nothing outside of it, wherever ..data points", async (t) => {
  const root = temporaryDirectory(t);
  for (const name of ["volume", "outside"]) mkdirSync(join(root, name));
  writeFileSync(join(root, "outside/precious"), "");
  symlinkSync("../outside", join(root, "volume/..data"));
  await writeAtomically(
    join(root, "volume"),
    new Map([["a", { data: Buffer.from("1"), mode: 0o644 }]]),
    "v1",
  );
  assert.ok(existsSync(join(root, "outside/precious")));
});
