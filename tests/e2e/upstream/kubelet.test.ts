// A directory that has kubeadm and the kubelet puts them on the nodes.
// Requires: root, micromamba
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { until } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { shell } from "../../support/power-failure.ts";
import {
  CURRENT_RELEASE,
  fetchNodeRelease,
  fetchRelease,
  PREVIOUS_RELEASE,
} from "../../support/releases.ts";
import { upSingleNode } from "../../support/single-node.ts";
import { createShells, runOn } from "../kubeadm/blank-nodes.ts";
import { testAddons } from "./addons.ts";

const cluster = new TestCluster("real-kubelet");

const { on } = createShells(runOn(cluster));

const EXPERIMENT = `
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: wait}
spec:
  restartBackOff: none
  faults: {entry: wait, templates: [{name: wait, templateType: Suspend, deadline: 1s}]}
`;

const listNodes = () =>
  cluster.kubectl(
    "get",
    "nodes",
    "-o",
    "jsonpath={range .items[*]}{.status.nodeInfo.kubeletVersion}{.spec.unschedulable} {end}",
  );

before(async () => {
  const fields = {
    upstream: await fetchNodeRelease(PREVIOUS_RELEASE),
    nodes: [{ role: "control-plane", taints: [] }, { role: "worker" }],
  };
  // A cluster file needs consent to run the programs in a directory of the host.
  await upSingleNode(cluster, fields, ["--allow-host-access"]);
});
after(() => cluster.destroy());

test("the nodes have upstream's kubelet and kubeadm", async () => {
  assert.equal(await listNodes(), `v${PREVIOUS_RELEASE} `.repeat(2));
  assert.match(await cluster.flotilla(["status"]), /with upstream's kubelets/);
  assert.match(await on("cp1", "kubeadm certs check-expiration"), /^apiserver +\w+ \d+/m);
});

testAddons(cluster);

test("a fault that upstream's kubelet would ignore is refused", async () => {
  const file = join(cluster.home, "experiment.yaml");
  writeFileSync(file, EXPERIMENT);
  await assert.rejects(cluster.flotilla(["chaos", "run", file]), /remove restartBackOff: none/);
});

test("a claim's data survives a reboot", async () => {
  await cluster.flotilla(["restart", "cp1"]);
  await until(async () => assert.equal(await shell(cluster, "db", "cat /data/file"), "x"));
});

test("an upgrade needs a new kubelet, and doesn't begin if a drain would lose a pod", async () => {
  const upgrade = (source: string) => cluster.flotilla(["upgrade", source, "--discard"]);
  const next = await fetchNodeRelease(CURRENT_RELEASE);

  await assert.rejects(upgrade(await fetchRelease(CURRENT_RELEASE)), /lacks kubeadm, kubelet/);
  await assert.rejects(upgrade(next), /cp1 was not upgraded: .* default\/db.*daemonsets$/m);
  await cluster.kubectl("delete", "pod", "db", "--now");
  await upgrade(next);

  assert.equal(await listNodes(), `v${CURRENT_RELEASE} `.repeat(2));
  await cluster.kubectl("rollout", "status", "deployment/web");
});
