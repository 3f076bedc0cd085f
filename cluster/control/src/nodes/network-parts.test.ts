import assert from "node:assert/strict";
import { test } from "node:test";
import { NetworkFault } from "@flotilla/rpc/control";
import { divideNetworkFault, GATEWAY, listLoadBalancerFlows } from "./network-parts.ts";

const HOSTS = new Map(["cp1", "cp2", "gateway"].map((name) => [name, `mac of ${name}`]));

/** Returns the peers that each host's part selects. */
function listPeersByHost(
  flows: { from: string; to: string }[],
  what: Partial<NetworkFault>,
): Record<string, string[]> {
  const parts = [...divideNetworkFault(NetworkFault.create({ flows, ...what }), HOSTS)].map(
    ([name, kind]) => {
      const peers =
        kind?.$case === "loss"
          ? kind.value.senders
          : kind?.$case === "impairment"
            ? kind.value.receivers
            : [];
      return [name, peers.map(({ address }) => address)];
    },
  );
  return Object.fromEntries(parts);
}

test("the receiver drops packets, and the sender delays them", () => {
  const flows = [{ from: "cp1", to: "cp2" }];
  assert.deepEqual(listPeersByHost(flows, { lossPermille: 1000 }), { cp2: ["mac of cp1"] });
  assert.deepEqual(listPeersByHost(flows, { delayMs: 100 }), { cp1: ["mac of cp2"] });
});

test("all hosts take part in isolating a node, including the gateway", () => {
  const flows = [
    { from: "cp1", to: "" },
    { from: "", to: "cp1" },
  ];
  const parts = { cp1: [""], cp2: ["mac of cp1"], gateway: ["mac of cp1"] };
  assert.deepEqual(listPeersByHost(flows, { lossPermille: 1000 }), parts);
  assert.deepEqual(listPeersByHost(flows, { delayMs: 100 }), parts);
});

test("a peer without an interface selects no packets, rather than all", () => {
  assert.deepEqual(listPeersByHost([{ from: "stopped", to: "cp2" }], { lossPermille: 1000 }), {
    cp2: [],
  });
});

test("a node that is cut off from all control plane nodes also loses their load balancer", () => {
  const { flows } = NetworkFault.create({
    flows: ["cp1", "cp2"].map((to) => ({ from: "worker1", to })),
  });
  assert.deepEqual(listLoadBalancerFlows(flows, ["cp1", "cp2"]), [
    { from: "worker1", to: GATEWAY, toPorts: [6443, 10_443], fromPorts: [] },
  ]);
  assert.deepEqual(listLoadBalancerFlows(flows, ["cp1", "cp2", "cp3"]), []);
});
