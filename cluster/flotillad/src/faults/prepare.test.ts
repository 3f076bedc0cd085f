import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_NETWORK, withNode } from "@flotilla/cluster-spec";
import type { Fault } from "@flotilla/rpc/control";
import { FaultSet } from "@flotilla/rpc/control/faults";
import { prepareFault } from "./prepare.ts";

const nodes = withNode(withNode([], "control-plane"), "control-plane");
const cluster = { spec: { nodes, network: DEFAULT_NETWORK }, hollow: new Set() };
const deps = { etcdPeer: async () => ({}) };

const listResources = async (kind: Fault["kind"]) =>
  (await prepareFault(cluster as never, deps as never, "id", { kind })).exclusive ?? [];

test("an etcd member's own fault conflicts only with the expiry of that member's certificate", async () => {
  const faults = FaultSet.create({ clock: { offsetMs: 1000, driftPpm: 0 } });
  const held = await listResources({ $case: "etcd", value: { node: "cp1", faults } });
  const conflicts = async (component: string, node: string) => {
    const needed = await listResources({ $case: "certificate", value: { component, node } });
    return needed.some((name) => held.includes(name));
  };

  assert.equal(await conflicts("etcd", "cp1"), true);
  assert.equal(await conflicts("etcd", "cp2"), false);
  assert.equal(await conflicts("kube-apiserver", "cp1"), false);
});
