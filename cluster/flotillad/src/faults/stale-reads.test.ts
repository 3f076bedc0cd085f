import assert from "node:assert/strict";
import { test } from "node:test";
import { StaleReads } from "./stale-reads.ts";

const holding = {
  apply: async () => {},
  effect: async () => ({ hits: 1, text: "" }),
  heal: async () => {},
};

test("only a response older than etcd's revision counts as an effect, and the effect is retained", async () => {
  let stored = 10;
  let served = 10;
  const fault = new StaleReads(holding, { stored: async () => stored, served: async () => served });
  assert.equal((await fault.effect()).hits, 0);
  served = 11; // another write came between the two requests
  assert.equal((await fault.effect()).hits, 0);
  stored = 15;
  assert.deepEqual(await fault.effect(), {
    hits: 4,
    text: "serving revision 11, and etcd is at 15",
  });
  served = 15;
  assert.equal((await fault.effect()).hits, 4);
});

test("an unresponsive server doesn't count as an effect", async () => {
  const served = async () => Promise.reject(new Error("no response"));
  assert.equal((await new StaleReads(holding, { stored: async () => 5, served }).effect()).hits, 0);
});
