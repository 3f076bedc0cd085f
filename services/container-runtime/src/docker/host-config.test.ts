import assert from "node:assert/strict";
import { test } from "node:test";
import { podsCgroup } from "./host-config.ts";

test("pods are in the cluster's cgroup, in the notation of Docker's cgroup driver", () => {
  assert.equal(podsCgroup("cgroupfs", "flotilla/ab"), "/flotilla/ab/docker");
  assert.equal(podsCgroup("systemd", "flotilla-a-1f/worker1"), "flotilla_a_1f-worker1.slice");
  assert.equal(podsCgroup("none", "flotilla/ab"), undefined);
  assert.equal(podsCgroup("cgroupfs", ""), undefined);
});
