import assert from "node:assert/strict";
import { test } from "node:test";
import { deleteTableScript, droppedPackets, networkRules } from "./network-rules.ts";

const flow = { from: "cp1", to: "cp2", toPorts: [], fromPorts: [] };
const LOSS = { rateBytes: 0, delayMs: 0, jitterMs: 0, podFlows: [], packets: undefined };
const rules = (text: string) =>
  text.split("\n").flatMap((line) => (line.startsWith("    ") && !line.includes("type filter") ? [line.trim()] : []));

test("packets between two nodes are dropped in the bridge's forward hook", () => {
  assert.deepEqual(rules(networkRules("x", { flows: [flow], ...LOSS, lossPermille: 1000 })), [
    'iifname "m-cp1" oifname "m-cp2" counter drop',
  ]);
});

test("a fully isolated node also loses the load balancer's packets", () => {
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

test("partial loss can be limited to certain ports", () => {
  const flows = [{ ...flow, toPorts: [2379, 2380], fromPorts: [6443] }];
  assert.deepEqual(rules(networkRules("x", { flows, ...LOSS, lossPermille: 300 })), [
    'iifname "m-cp1" oifname "m-cp2" tcp dport { 2379, 2380 } numgen random mod 1000 < 300 counter drop',
    'iifname "m-cp1" oifname "m-cp2" tcp sport { 6443 } numgen random mod 1000 < 300 counter drop',
  ]);
});

test("packet counters are summed over all rules, and deleting the table is idempotent", () => {
  const rule = (packets: number) => ({ rule: { expr: [{ match: {} }, { counter: { packets, bytes: 1 } }] } });
  assert.equal(droppedPackets(JSON.stringify({ nftables: [{ table: {} }, rule(2), rule(40)] })), 42);
  assert.equal(deleteTableScript("x"), "table bridge flotilla-fault-x\ndelete table bridge flotilla-fault-x\n");
});
