import assert from "node:assert/strict";
import { test } from "node:test";
import type { RawNode } from "@flotilla/raft";
import { REQUEST_TIMEOUT_MS } from "./proposals.ts";
import { Reads } from "./reads.ts";

/**
 * Returns a node that never confirms a ReadIndex by itself, and records the ids of the requests.
 */
function fake() {
  const requested: number[] = [];
  const readIndex = (id: number) => requested.push(id) > 0;
  return { requested, readIndex } as unknown as RawNode & { requested: number[] };
}

function setup() {
  const reads = new Reads(0);
  const node = fake();
  const responses: string[] = [];
  const read = (name: string, nowMs: number) =>
    reads.request(nowMs, (error) => responses.push(`${name}: ${error?.message ?? "served"}`));
  return { reads, node, responses, read };
}

test("reads that arrive during a round wait for the next one", () => {
  const { reads, node, responses, read } = setup();
  read("a", 0);
  reads.flush(node, 0);
  read("b", 1);
  reads.flush(node, 1);
  reads.indexed(node.requested[0]!, 5);
  reads.release(4);
  assert.deepEqual(responses, []);
  reads.release(5);
  assert.deepEqual(responses, ["a: served"]);
  reads.flush(node, 2);
  reads.indexed(node.requested[1]!, 5);
  reads.release(5);
  assert.deepEqual(responses, ["a: served", "b: served"]);
});

test("a confirmed read fails at its deadline if the entries that it waits for never arrive", () => {
  const { reads, node, responses, read } = setup();
  read("early", 0);
  read("late", 1000);
  reads.flush(node, 1000);
  reads.indexed(node.requested[0]!, 5);
  reads.tick(REQUEST_TIMEOUT_MS - 1);
  assert.deepEqual(responses, []);
  reads.tick(REQUEST_TIMEOUT_MS);
  assert.deepEqual(responses, ["early: etcdserver: request timed out"]);
  reads.release(5);
  assert.deepEqual(responses, ["early: etcdserver: request timed out", "late: served"]);
});

test("a read that starts when another one fails is served", () => {
  const { reads, node, responses, read } = setup();
  reads.request(0, () => read("again", REQUEST_TIMEOUT_MS));
  reads.tick(REQUEST_TIMEOUT_MS);
  reads.flush(node, REQUEST_TIMEOUT_MS);
  reads.indexed(node.requested[0]!, 1);
  reads.release(1);
  assert.deepEqual(responses, ["again: served"]);
});

test("an unanswered request is repeated, and a late response to the first one counts", () => {
  const { reads, node, responses, read } = setup();
  read("a", 0);
  for (const nowMs of [0, 499, 500]) {
    reads.tick(nowMs);
    reads.flush(node, nowMs);
  }
  assert.deepEqual(node.requested, [1, 1]);

  reads.indexed(1, 5);
  reads.release(5);
  assert.deepEqual(responses, ["a: served"]);
});
