// Types the commands of docs/guides/blank-nodes.md. The suite kubeadm has those for upstream's
// programs, and the address of the load balancer differs from cluster to cluster.
// Requires: root
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { allCaptures } from "@flotilla/base";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { createShells, runOn } from "../kubeadm/blank-nodes.ts";
import { readBlocks } from "./guide.ts";

const cluster = new TestCluster("guide-kubeadm");
const { flotilla, on, kubectl, becomes } = createShells(runOn(cluster));
const readBlock = (heading: string) => readBlocks("guides/blank-nodes.md", heading)[0]!;
const listJoinCommands = (output: string) =>
  allCaptures(/(kubeadm join .*)/g, output.replaceAll("\\\n", ""), 1).map(([command]) => command);
const countReady = async () => (await kubectl("get nodes")).match(/ Ready /g)?.length ?? 0;
after(() => cluster.destroy());

test("a control plane node and a worker become Ready once they have a pod network", async () => {
  const [program, ...up] = readBlock("Building a cluster with kubeadm").split(" ");
  assert.equal(program, "./flotilla");
  await flotilla(...up, "--workers=1", "--runtime=process");

  const output = await on("cp1", `set -e\n${readBlock("Create the control plane")}`);
  await on("worker1", listJoinCommands(output)[0]!);
  assert.equal(await countReady(), 0);

  await on("cp1", readBlock("Install a pod network"));
  await eventually("both nodes are Ready", async () => (await countReady()) === 2);
  await flotilla("up");
  assert.match(await cluster.kubectl("get", "nodes"), /worker1 +Ready/);
});

test("after a reset, three nodes form a highly available control plane", async () => {
  for (const node of ["worker1", "cp1"]) await on(node, "kubeadm reset --force");
  const [balancer] = /[\d.]+:6443/.exec(await on("cp1", "kubeadm init --help")) ?? [];
  assert.ok(balancer, "the help doesn't show the load balancer's address");

  const init = readBlock("Make the control plane highly available");
  const output = await on("cp1", init.replace(/[\d.]+:6443/, balancer));
  const join = listJoinCommands(output).find((command) => command.includes("--control-plane"));
  for (const node of ["cp2", "cp3"]) {
    await on(node, join!);
    await becomes(node, "control-plane");
  }
});
