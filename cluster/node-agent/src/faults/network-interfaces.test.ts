import assert from "node:assert/strict";
import { test } from "node:test";
import { isIpOrCidr, mergeInterfaces, peerMatches, podInterface } from "./network-interfaces.ts";

const PAIR = { inside: { network: "ns of a", device: "eth0" }, outside: { network: "ns of worker1", device: "veth-a" } };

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

test("only IP addresses and CIDRs are allowed in rules", () => {
  for (const text of ["10.0.0.1", "10.0.0.0/8", "fd00::/64"]) assert.equal(isIpOrCidr(text), true, text);
  for (const text of ["example.com", "10.0.0.0/8 } drop", "10.0.0.1; flush ruleset", "10.0.0.0/8/8"]) {
    assert.equal(isIpOrCidr(text), false, text);
  }
});

test("traffic to another node is selected by its MAC address", () => {
  assert.deepEqual(peerMatches({ macAddress: "02:aa", toPorts: [2380], fromPorts: [] }), ["ether daddr 02:aa tcp dport { 2380 }"]);
  assert.deepEqual(peerMatches({ macAddress: "", toPorts: [], fromPorts: [] }), [""]);
});
