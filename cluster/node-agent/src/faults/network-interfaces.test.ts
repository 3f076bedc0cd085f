import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeInterfaces, peerMatches, podInterface } from "./network-interfaces.ts";

const PAIR = {
  inside: { network: "ns of a", device: "eth0" },
  outside: { network: "ns of worker1", device: "veth-a" },
};

test("a pod's egress is intercepted on its eth0, and its ingress on the veth peer", () => {
  const pod = { node: "worker1", uid: "a" };
  const podFlows = [
    { pod, incoming: false, addresses: ["10.244.0.2", "fd00::2"], ports: [80] },
    { pod, incoming: false, addresses: ["10.96.0.5"], ports: [] },
    { pod, incoming: true, addresses: [], ports: [] },
  ];
  assert.deepEqual(mergeInterfaces(podFlows.map((flow) => podInterface(flow, PAIR))), [
    {
      network: "ns of a",
      device: "eth0",
      matches: [
        "ip daddr { 10.244.0.2 } meta l4proto { tcp, udp } th dport { 80 }",
        "ip6 daddr { fd00::2 } meta l4proto { tcp, udp } th dport { 80 }",
        "ip daddr { 10.96.0.5 }",
      ],
    },
    { network: "ns of worker1", device: "veth-a", matches: [""] },
  ]);
});

test("traffic with another node is selected by its MAC or IP address, and may spare the agent's port", () => {
  const all = { toPorts: [], fromPorts: [] };
  assert.deepEqual(peerMatches({ ...all, address: "02:aa", toPorts: [2380] }, "daddr"), [
    "ether daddr 02:aa tcp dport { 2380 }",
  ]);
  assert.deepEqual(peerMatches({ ...all, address: "" }, "daddr"), [""]);
  assert.deepEqual(peerMatches({ ...all, address: "10.0.0.2" }, "saddr", 9), [
    "ip saddr 10.0.0.2 meta l4proto != tcp",
    "ip saddr 10.0.0.2 tcp dport { 0-8, 10-65535 } tcp sport { 0-8, 10-65535 }",
  ]);
});
