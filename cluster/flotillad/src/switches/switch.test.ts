import assert from "node:assert/strict";
import { test } from "node:test";
import { Switch } from "./switch.ts";

const looks = (one: Switch, times: number, text: string | undefined) =>
  Array.from({ length: times }, () => one.look(text)).filter((wish) => wish !== undefined);

test("a killed container is a power failure, and its next start switches the machine on again", () => {
  const one = new Switch();
  assert.equal(one.look("1"), "start");
  assert.deepEqual(looks(one, 3, "."), []);
  assert.deepEqual(looks(one, 100, undefined), ["kill"]);
  assert.equal(one.look("1.."), "start");
});

test("a container that Docker stops shuts its machine down in order", () => {
  const one = new Switch();
  one.look("1");
  assert.equal(one.look(".0"), "shut down");
  assert.deepEqual([...looks(one, 5, "."), ...looks(one, 100, undefined)], [], "it isn't killed in addition");
});

test("a paused container pauses its machine, and a busy moment doesn't", () => {
  const one = new Switch();
  one.look("1");
  assert.deepEqual(looks(one, 15, ""), []);
  assert.equal(one.look("."), undefined);
  assert.deepEqual(looks(one, 100, ""), ["pause"]);
  assert.equal(one.look("."), "resume");
  assert.deepEqual(looks(one, 100, ""), ["pause"]);
  assert.equal(one.look(undefined), "kill");
});

test("a new flotillad changes nothing while the containers run, and waits for those that are still being started", () => {
  assert.deepEqual(looks(new Switch(), 100, "."), []);
  const late = new Switch();
  assert.deepEqual(looks(late, 39, undefined), []);
  assert.equal(late.look("1"), "start");
  assert.deepEqual(looks(new Switch(), 100, undefined), ["kill"], "a container that doesn't come was killed meanwhile");
});
