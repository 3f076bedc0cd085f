import assert from "node:assert/strict";
import { test } from "node:test";
import type { Node, Stored } from "@flotilla/api";
import type { EventHandler } from "@flotilla/client";
import { FakeClock } from "@flotilla/testing";
import { NodeLosses } from "./node-losses.ts";

const TAINT = { key: "node.kubernetes.io/unreachable", effect: "NoExecute" };
const node = (name: string, status: string, ...taints: object[]) =>
  ({
    metadata: { name },
    spec: { taints },
    status: { conditions: [{ type: "Ready", status }] },
  }) as Stored<Node>;

function observe(targets: string[]) {
  const clock = new FakeClock();
  let handler: EventHandler<Node> = {};
  const subscribe = (subscriber: EventHandler<Node>) => {
    handler = subscriber;
    return () => {};
  };
  const losses = new NodeLosses(clock, { subscribe }, new AbortController().signal);
  losses.expect(targets);
  const lose = (name: string) => handler.update?.(node(name, "Unknown"), node(name, "True"));
  const evict = (name: string) =>
    handler.update?.(node(name, "Unknown", TAINT), node(name, "Unknown"));
  return { clock, losses, lose, evict };
}

test("the eviction rate counts from the first eviction until the nodes come back, so that a stall lowers it", async () => {
  const { clock, losses, evict } = observe(["a", "b", "c", "d"]);
  await clock.advance(50_000);
  evict("a");
  assert.equal(losses.evictionRate, 0);
  for (const name of ["b", "c"]) {
    await clock.advance(10_000);
    evict(name);
  }
  assert.equal(losses.evictionRate, 0.1);
  await clock.advance(20_000);
  losses.healed();
  await clock.advance(10_000);
  evict("d");
  assert.equal(losses.evictionRate, 0.05);
});

test("only nodes that no fault took down count as NotReady, each of them once", () => {
  const { losses, lose } = observe(["a"]);
  for (const name of ["a", "b", "b", "c"]) lose(name);
  assert.equal(losses.notReadyNodes, 2);
});
