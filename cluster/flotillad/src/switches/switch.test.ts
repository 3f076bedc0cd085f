import assert from "node:assert/strict";
import { test } from "node:test";
import { Switch } from "./switch.ts";

const polls = (one: Switch, times: number, text: string | undefined) =>
  Array.from({ length: times }, () => one.poll(text)).filter((command) => command !== undefined);

test("killing a container powers its node off, and starting it powers the node on", () => {
  const one = new Switch();
  assert.equal(one.poll("1"), "start");
  assert.deepEqual(polls(one, 3, "."), []);
  assert.deepEqual(polls(one, 100, undefined), ["kill"]);
  assert.equal(one.poll("1.."), "start");
});

test("stopping a container shuts its node down gracefully", () => {
  const one = new Switch();
  one.poll("1");
  assert.equal(one.poll(".0"), "shut down");
  assert.deepEqual([...polls(one, 5, "."), ...polls(one, 100, undefined)], [], "it isn't killed in addition");
});

test("pausing a container pauses its node, but a brief delay doesn't", () => {
  const one = new Switch();
  one.poll("1");
  assert.deepEqual(polls(one, 15, ""), []);
  assert.equal(one.poll("."), undefined);
  assert.deepEqual(polls(one, 100, ""), ["pause"]);
  assert.equal(one.poll("."), "resume");
  assert.deepEqual(polls(one, 100, ""), ["pause"]);
  assert.equal(one.poll(undefined), "kill");
});

test("a new flotillad ignores running containers, and waits for those that are still starting", () => {
  assert.deepEqual(polls(new Switch(), 100, "."), []);
  const late = new Switch();
  assert.deepEqual(polls(late, 39, undefined), []);
  assert.equal(late.poll("1"), "start");
  assert.deepEqual(polls(new Switch(), 100, undefined), ["kill"], "a container that doesn't come was killed meanwhile");
});
