import assert from "node:assert/strict";
import { test } from "node:test";
import { SingleFlight } from "./single-flight.ts";

test("a duplicate call shares the in-flight call's result, and runs again once that has completed", async () => {
  const calls = new SingleFlight();
  const slow = Promise.withResolvers<void>();
  let started = 0;
  const create = (name: string) =>
    calls.join(["create", name], async () => {
      const id = `${name}${++started}`;
      await slow.promise;
      if (name === "bad") throw new Error(id);
      return id;
    });
  const first = [
    create("a"),
    create("a"),
    create("b"),
    create("bad").catch(String),
    create("bad").catch(String),
  ];
  slow.resolve();
  assert.deepEqual(await Promise.all(first), ["a1", "a1", "b2", "Error: bad3", "Error: bad3"]);
  assert.equal(await create("a"), "a4");
});
