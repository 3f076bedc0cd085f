import assert from "node:assert/strict";
import { test } from "node:test";
import { Owners } from "./owners.ts";

test("an ID that was removed during a list call is dropped by the next one", async () => {
  const owners = new Owners<string>();
  const response = Promise.withResolvers<{ id: string }[]>();
  const late = owners.learn(["main"], () => response.promise, true);
  owners.set("new", "main");
  owners.delete("old");
  response.resolve([{ id: "old" }]);
  await late;
  assert.deepEqual([owners.get("old"), owners.get("new")], ["main", "main"]);

  await owners.learn(["main"], async () => [], false);
  assert.equal(owners.size, 2, "a list of some says nothing about the others");
  await owners.learn(["main"], async () => [{ id: "new" }], true);
  assert.deepEqual([owners.get("old"), owners.get("new"), owners.size], [undefined, "main", 1]);
});
