import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { ContainerConfig, NamespaceMode } from "@flotilla/rpc/cri";
import { toHostConfig, toHostPath, toNodePath } from "./node-paths.ts";

const root = mkdtempSync(join(tmpdir(), "flotilla-node-paths-"));
const node = {
  root,
  mounts: { "/data": "/home/me/data", "/data/big": "/mnt/disk" },
  readOnlyMounts: ["/data"],
};
after(() => rmSync(root, { recursive: true }));

test("a path is in the node's directory, unless the innermost mount is the host's", () => {
  for (const [path, onHost] of [
    ["/mnt/data", `${root}/mnt/data`],
    ["/database", `${root}/database`],
    ["/data/a", "/home/me/data/a"],
    ["/data/big/b", "/mnt/disk/b"],
    ["/proc", "/proc"],
  ] as const) {
    assert.equal(toHostPath(node, path).path, onHost);
    assert.equal(toNodePath(node, onHost), path);
  }
});

test("neither .. nor a symlink leads out of the node", () => {
  mkdirSync(join(root, "mnt"));
  symlinkSync("/etc", join(root, "mnt/absolute"));
  symlinkSync("../../../../etc", join(root, "mnt/relative"));

  for (const path of ["/../etc", "/data/../etc", "/mnt/absolute", "/mnt/relative"]) {
    assert.equal(toHostPath(node, path).path, `${root}/etc`, path);
  }
});

test("a volume in a read-only mount, or with the host's devices, is read-only", () => {
  const mounts = ["/data/a", "/data/big", "/dev"].map((hostPath) => ({ hostPath }));
  assert.deepEqual(
    toHostConfig(node, ContainerConfig.create({ mounts })).mounts.map(({ readonly }) => readonly),
    [true, false, true],
  );
});

test("a privileged container can't have the host's processes", () => {
  const securityContext = { privileged: true, namespaceOptions: { pid: NamespaceMode.NODE } };
  assert.throws(
    () => toHostConfig(node, ContainerConfig.create({ linux: { securityContext } })),
    /would act on your computer/,
  );
});
