import assert from "node:assert/strict";
import { test } from "node:test";
import { droppedPackets } from "@flotilla/control";
import type { PeerFlow } from "@flotilla/rpc/node";
import { lossRules } from "./packet-loss.ts";

const rules = (flow: Partial<PeerFlow>, lossPermille = 1000) =>
  lossRules(
    "x",
    { senders: [{ address: "", toPorts: [], fromPorts: [], ...flow }], lossPermille },
    { device: "eth0", macAddress: "me" },
  )
    .split("\n")
    .filter((line) => line.includes("counter"))
    .map((line) => line.trim());

test("a receiver drops the frames of one sender, or of all", () => {
  assert.deepEqual(rules({ address: "cp1" }), [
    'iifname "eth0" ether daddr me ether saddr cp1 counter drop',
  ]);
  assert.deepEqual(rules({}), ['iifname "eth0" ether daddr me counter drop']);
});

test("partial loss can be limited to certain ports", () => {
  assert.deepEqual(rules({ toPorts: [2379, 2380], fromPorts: [6443] }, 300), [
    'iifname "eth0" ether daddr me tcp dport { 2379, 2380 } meta random < 1288490189 counter drop',
    'iifname "eth0" ether daddr me tcp sport { 6443 } meta random < 1288490189 counter drop',
  ]);
});

test("packet counters are summed over all rules", () => {
  const rule = (packets: number) => ({
    rule: { expr: [{ match: {} }, { counter: { packets, bytes: 1 } }] },
  });
  assert.equal(
    droppedPackets(JSON.stringify({ nftables: [{ table: {} }, rule(2), rule(40)] })),
    42,
  );
});
