import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { inspectDelegation } from "./user-scope.ts";

test("delegation needs cgroup v2, the user's systemd instance, its bus, and both controllers", (t) => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-cgroups-"));
  t.after(() => rmSync(root, { recursive: true }));
  const instance = "user.slice/user-1000.slice/user@1000.service";
  const bus = join(root, "bus");
  const inspect = () => inspectDelegation(`${instance}/app.slice/flotilla-a-1f.scope`, root, bus);

  assert.equal(inspect(), "no-cgroup-v2");
  writeFileSync(join(root, "cgroup.controllers"), "cpu memory pids\n");
  assert.equal(inspect(), "no-user-instance");
  mkdirSync(join(root, instance), { recursive: true });
  writeFileSync(join(root, instance, "cgroup.controllers"), "cpuset memory pids\n");
  assert.equal(inspect(), "no-user-bus");
  writeFileSync(bus, "");
  assert.equal(inspect(), "no-controllers");
  writeFileSync(join(root, instance, "cgroup.controllers"), "cpu memory\n");
  assert.equal(inspect(), "available");
});
