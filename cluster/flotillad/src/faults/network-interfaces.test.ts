import assert from "node:assert/strict";
import { test } from "node:test";
import { interfacesOf, isIpOrCidr } from "./network-interfaces.ts";

const LOSS = { lossPermille: 1000, rateBytes: 0, delayMs: 0, jitterMs: 0, packets: undefined };
const VETHS = {
  pod: async ({ uid }: { uid: string }) => ({
    inside: { network: `ns of ${uid}`, device: "eth0" },
    outside: { network: "ns of worker1", device: `veth-${uid}` },
  }),
  node: async (name: string) => ({
    address: `mac of ${name}`,
    inside: { network: `ns of ${name}`, device: "eth0" },
    outside: { network: "outer", device: `m-${name}` },
  }),
};

test("a pod's egress is intercepted on its eth0, and its ingress on the veth peer", async () => {
  const pod = { node: "worker1", uid: "a" };
  const podFlows = [
    { pod, incoming: false, addresses: ["10.244.0.2", "fd00::2"], ports: [80] },
    { pod, incoming: false, addresses: ["10.96.0.5"], ports: [] },
    { pod, incoming: true, addresses: [], ports: [] },
  ];
  assert.deepEqual(await interfacesOf({ ...LOSS, flows: [], podFlows }, VETHS), [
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

test("traffic between nodes is intercepted on the sender's eth0, and traffic from any source on the receiver's veth peer", async () => {
  const flow = { from: "cp1", to: "cp2", toPorts: [], fromPorts: [] };
  const flows = [
    { ...flow, toPorts: [2380] },
    { ...flow, to: "" },
    { ...flow, from: "" },
  ];
  assert.deepEqual(await interfacesOf({ ...LOSS, flows, podFlows: [] }, VETHS), [
    { network: "ns of cp1", device: "eth0", matches: ["ether daddr mac of cp2 tcp dport { 2380 }", ""] },
    { network: "outer", device: "m-cp2", matches: [""] },
  ]);
});
