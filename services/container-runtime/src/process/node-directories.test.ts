import assert from "node:assert/strict";
import { test } from "node:test";
import type { ProcessImage } from "@flotilla/cri";
import { Mount } from "@flotilla/rpc/cri";
import { enterNodeCommand } from "./node-directories.ts";

test("the node's script gets the volumes in the node's directories, outer ones first", () => {
  const image: ProcessImage = {
    name: "a",
    rootfs: "/",
    entrypoint: [],
    cmd: [],
    env: [],
    workdir: "",
    user: "",
  };
  const mounts = [
    Mount.create({ containerPath: "/var/lib/etcd/wal", hostPath: "/n/wal", readonly: true }),
    Mount.create({ containerPath: "/var/lib/etcd", hostPath: "/n/restored" }),
    Mount.create({ containerPath: "/var/lib/../../srv", hostPath: "/srv" }),
    Mount.create({ containerPath: "/var/library", hostPath: "/var/library" }),
  ];
  assert.deepEqual(enterNodeCommand("/cri", image, mounts), []);
  assert.equal(
    enterNodeCommand("/cri", { ...image, nodeDirectories: ["/var/lib"] }, mounts).join(" "),
    "/bin/sh /cri/enter-node rw /n/restored /var/lib/etcd ro /n/wal /var/lib/etcd/wal --",
  );
});
