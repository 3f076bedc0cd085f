import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { Balancer } from "./balancer.ts";
import type { Gate, SourceAddresses } from "./types.ts";

function balancer(backends: string[], affinityMs?: number, retry = false) {
  const clock = new FakeClock();
  const b = new Balancer(clock, "TCP", { retry });
  b.update({ backends, affinityMs });
  return { b, clock, first: (ip = "1.1.1.1") => b.candidates(ip)[0] };
}

test("balances connections round-robin", () => {
  const { first } = balancer(["a", "b", "c"]);
  assert.deepEqual([first(), first(), first(), first()], ["a", "b", "c", "a"]);
});

test("a random choice is even on average, but can hit one endpoint many times in a row", () => {
  const b = new Balancer(new FakeClock(), "TCP", { chooseBy: seededRandom(1) });
  b.update({ backends: ["a", "b"] });
  const chosen = Array.from({ length: 1000 }, () => b.candidates("x")[0]).join("");

  assert.ok(Math.abs(chosen.replaceAll("b", "").length - 500) < 50);
  assert.match(chosen, /aaaaa/);
});

test("counts the connections of each backend until it is removed", () => {
  const { b } = balancer(["a", "b"]);
  for (const backend of ["a", "b", "a"]) b.succeeded("1.1.1.1", backend);
  assert.deepEqual(Object.fromEntries(b.connections), { a: 2, b: 1 });
  b.update({ backends: ["b"] });
  assert.deepEqual(Object.fromEntries(b.connections), { b: 1 });
});

test("a connection gets one endpoint, and a failed endpoint keeps its share", () => {
  const { b } = balancer(["a", "b"]);
  b.failed("a");
  assert.deepEqual(
    [b.candidates("x"), b.candidates("x"), b.candidates("x")],
    [["a"], ["b"], ["a"]],
  );
  assert.equal(b.dialTimeoutsMs.length, 1);
});

test("with retries, a failed endpoint is tried last until it succeeds or five seconds pass", () => {
  const { b, clock, first } = balancer(["a", "b"], undefined, true);
  b.failed("a");
  assert.deepEqual([first(), first()], ["b", "b"]);
  assert.deepEqual([...b.candidates("x")], ["b", "a"]);
  clock.advance(5_001);
  assert.deepEqual(new Set([first(), first()]), new Set(["a", "b"]));
});

test("with session affinity, a client keeps its endpoint until that is removed or the affinity expires", () => {
  const { b, clock, first } = balancer(["a", "b", "c"], 1_000);
  b.succeeded("1.1.1.1", "b");
  assert.deepEqual([first(), first(), first()], ["b", "b", "b"]);
  clock.advance(1_000);
  const after = [first(), first(), first()];
  assert.deepEqual(after.toSorted(), ["a", "b", "c"]);
  b.succeeded("1.1.1.1", "b");
  b.update({ backends: ["a", "c"], affinityMs: 1_000 });
  assert.notEqual(first(), "b");
});

test("a pod doesn't fall back to itself when a policy denies the chosen endpoint", () => {
  const gate: Gate = {
    active: true,
    allows: (_protocol, client, backend) => backend.startsWith(client),
    opened: () => ({ abort() {}, onClosed() {} }),
  };
  const sourceAddresses: SourceAddresses = { of: (_client, done) => done(undefined) };
  const b = new Balancer(new FakeClock(), "TCP", { gate, sourceAddresses, retry: true });
  b.update({
    backends: ["10.0.0.1:80", "10.0.0.2:80"],
    affinityMs: undefined,
    preserveSource: ["10.0.0.0/8"],
  });
  assert.deepEqual([b.candidates("10.0.0.1"), b.candidates("10.0.0.1")], [["10.0.0.1:80"], []]);
});

test("in-cluster clients get a separate set of endpoints", () => {
  const { b, first } = balancer(["a"]);
  b.update({
    backends: [],
    internal: { clients: ["10.244.0.0/16"], backends: ["b", "c"] },
    affinityMs: 60_000,
  });
  assert.deepEqual([first("10.244.1.5"), first("172.30.0.254")], ["b", undefined]);
  b.succeeded("10.244.1.5", "c");
  assert.deepEqual([first("10.244.1.5"), b.has("c"), b.needsClient], ["c", true, true]);
});

test("only clients in the allowed CIDRs get an endpoint", () => {
  const { b, first } = balancer(["a", "b"]);
  b.update({ backends: ["a"], sources: ["10.0.0.0/8", "192.168.1.1/32"] });
  assert.deepEqual(
    [first("10.1.2.3"), first("192.168.1.1"), first("192.168.1.2"), first("::1")],
    ["a", "a", undefined, undefined],
  );
  b.update({ backends: ["a"] });
  assert.equal(first("192.168.1.2"), "a");
});
