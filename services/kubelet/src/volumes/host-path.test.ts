import assert from "node:assert/strict";
import { test } from "node:test";
import { onHost, onNode } from "./host-path.ts";

test("the innermost mount decides where a path is on the host", () => {
  const mounts = { "/data": "/home/me/data", "/data/big": "/mnt/disk" };
  for (const [path, host] of [
    ["/data", "/home/me/data"],
    ["/data/a/", "/home/me/data/a/"],
    ["/data/big/b", "/mnt/disk/b"],
    ["/database", "/database"],
    ["/data/../etc", "/data/../etc"],
  ] as const) {
    assert.equal(onHost(mounts, path), host);
  }
});

test("a host path is translated back to the node's path", () => {
  const mounts = { "/var/lib/kubelet": "/home/me/nodes/w1/kubelet" };
  assert.equal(onNode(mounts, "/home/me/nodes/w1/kubelet/pods/1"), "/var/lib/kubelet/pods/1");
  assert.equal(onNode(mounts, "/home/me"), "/home/me");
});
