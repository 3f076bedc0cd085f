import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "@flotilla/api";
import { cloudChaos } from "./cloud-chaos.ts";
import { checkSpec, type FaultContext } from "./fault-kind.ts";

const problems = (spec: object): string[] => {
  const errors = new FieldErrors();
  checkSpec(cloudChaos, spec, "spec", errors);
  return errors.list.map(({ field, message }) => `${field}: ${message}`);
};

test("each action has its own fields", () => {
  assert.deepEqual(problems({ action: "zone-outage", zone: "a" }), []);
  assert.deepEqual(problems({ action: "throttle", requestsPerMinute: 0 }), []);
  assert.deepEqual(problems({ action: "stuck-detach" }), []);
  assert.deepEqual(problems({ action: "zone-outage" }), [
    "spec.zone: Required value: for the action zone-outage",
  ]);
  assert.deepEqual(problems({ action: "stuck-detach", zone: "a" }), [
    "spec.zone: Forbidden: does not apply to this action",
  ]);
});

test("a zone outage powers off the running nodes of the zone", () => {
  const status = (name: string, state = "running") => ({ name, state });
  const node = (name: string, zone: string) => ({
    metadata: { name, labels: { "topology.kubernetes.io/zone": zone } },
  });
  const context = {
    nodeStatuses: [status("cp1"), status("w1"), status("w2"), status("w3", "stopped")],
    nodes: [node("cp1", "a"), node("w1", "b"), node("w2", "b"), node("w3", "b")],
    components: [{ component: "etcd", node: "w1", leader: true }],
  } as unknown as FaultContext;
  const injections = cloudChaos.injections({ action: "zone-outage", zone: "b" }, context);
  assert.deepEqual(
    injections.map(({ what, hits }) => [what, hits.nodes, hits.leaders]),
    [["w1, w2 in b", ["w1", "w2"], ["etcd"]]],
  );
  assert.throws(
    () => cloudChaos.injections({ action: "zone-outage", zone: "x" }, context),
    /no node is running in zone "x"; available zones: a, b/,
  );
});
