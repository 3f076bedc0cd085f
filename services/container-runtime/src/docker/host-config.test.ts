import assert from "node:assert/strict";
import { test } from "node:test";
import { podsCgroup } from "./host-config.ts";

const HOST = "4:memory:/\n0::/init.scope\n";

test("pods are in the cluster's cgroup if Docker knows it by the same name", () => {
  assert.equal(podsCgroup("cgroupfs", "flotilla/ab", HOST), "/flotilla/ab/docker");
  assert.equal(podsCgroup("systemd", "flotilla-a-1f/worker1", HOST), "flotilla_a_1f-worker1.slice");
  assert.equal(podsCgroup("none", "flotilla/ab", HOST), undefined);
  assert.equal(podsCgroup("cgroupfs", "", HOST), undefined);
  assert.equal(
    podsCgroup("cgroupfs", "flotilla/ab", "4:memory:/../..\n0::/\n"),
    undefined,
    "the runtime itself runs in a container",
  );
});
