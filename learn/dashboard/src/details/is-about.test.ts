import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterEvent } from "@flotilla/recording";
import type { Selected } from "../state/dashboard.ts";
import { isAbout } from "./is-about.ts";

const request = {
  type: "request",
  at: 0,
  id: "1",
  node: "cp1",
  user: "admin",
  client: "kubectl",
  verb: "patch",
  code: 200,
  durationMs: 1,
} as const;
const about = (event: ClusterEvent) =>
  (
    [
      "workload/default/Deployment/web",
      "pod/default/web-1",
      "node/cp1",
      "member/cp1",
      "link/cp1/cp2",
    ] satisfies Selected[]
  ).filter((selected) => isAbout(event, selected));

test("an event concerns the targets that it names", () => {
  assert.deepEqual(
    about({ ...request, resource: "deployments/scale", namespace: "default", name: "web" }),
    ["workload/default/Deployment/web"],
  );
  assert.deepEqual(about({ ...request, resource: "pods", namespace: "default", name: "web-1" }), [
    "pod/default/web-1",
  ]);
  assert.deepEqual(about({ ...request, resource: "nodes", name: "cp1" }), ["node/cp1"]);
  assert.deepEqual(about({ type: "pod-scheduled", at: 0, pod: "pod/default/web-1", node: "cp1" }), [
    "pod/default/web-1",
    "node/cp1",
  ]);
  assert.deepEqual(about({ type: "process-exited", at: 0, process: "process/cp1/etcd", pid: 1 }), [
    "member/cp1",
  ]);
  const targets = ["node/cp1", "node/cp2"] as const;
  assert.deepEqual(
    about({
      type: "fault-started",
      at: 0,
      fault: "fault/1",
      action: "partition",
      targets: [...targets],
    }),
    ["node/cp1", "link/cp1/cp2"],
  );
});
