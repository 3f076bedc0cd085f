import assert from "node:assert/strict";
import { test } from "node:test";
import { droppedPackets, networkRules, withoutRules } from "./network-rules.ts";

const flow = { from: "cp1", to: "cp2", toPorts: [], fromPorts: [] };
const LOSS = { rateBytes: 0, delayMs: 0, jitterMs: 0, podFlows: [], packets: undefined };
const rules = (text: string) =>
  text.split("\n").flatMap((line) => (line.startsWith("    ") && !line.includes("type filter") ? [line.trim()] : []));

test("packets from one machine to another are dropped where the bridge forwards them", () => {
  assert.deepEqual(rules(networkRules("x", { flows: [flow], ...LOSS, lossPermille: 1000 })), [
    'iifname "m-cp1" oifname "m-cp2" counter drop',
  ]);
});

test("a machine that is cut off from everything also loses the packets of the load balancer", () => {
  const flows = [
    { ...flow, to: "" },
    { ...flow, from: "", to: "cp1" },
  ];
  assert.deepEqual(rules(networkRules("x", { flows, ...LOSS, lossPermille: 1000 })), [
    'iifname "m-cp1" counter drop',
    'oifname "m-cp1" counter drop',
    'iifname "m-cp1" counter drop',
    'oifname "m-cp1" counter drop',
  ]);
});

test("only connections to certain ports lose a share of their packets", () => {
  const flows = [{ ...flow, toPorts: [2379, 2380], fromPorts: [6443] }];
  assert.deepEqual(rules(networkRules("x", { flows, ...LOSS, lossPermille: 300 })), [
    'iifname "m-cp1" oifname "m-cp2" tcp dport { 2379, 2380 } numgen random mod 1000 < 300 counter drop',
    'iifname "m-cp1" oifname "m-cp2" tcp sport { 6443 } numgen random mod 1000 < 300 counter drop',
  ]);
});

test("the packets of all rules are added up, and the table can be removed twice", () => {
  const rule = (packets: number) => ({ rule: { expr: [{ match: {} }, { counter: { packets, bytes: 1 } }] } });
  assert.equal(droppedPackets(JSON.stringify({ nftables: [{ table: {} }, rule(2), rule(40)] })), 42);
  assert.equal(withoutRules("x"), "table bridge flotilla-fault-x\ndelete table bridge flotilla-fault-x\n");
});
