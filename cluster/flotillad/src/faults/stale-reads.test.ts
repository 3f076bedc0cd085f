import assert from "node:assert/strict";
import { test } from "node:test";
import { StaleReads } from "./stale-reads.ts";

const holding = { strike: async () => {}, effect: async () => ({ struck: 1, text: "" }), heal: async () => {} };

test("only an answer that is older than the store proves the fault, and the proof stays", async () => {
  let [stored, served] = [10, 10];
  const fault = new StaleReads(holding, { stored: async () => stored, served: async () => served });
  assert.equal((await fault.effect()).struck, 0);
  served = 11; // another write came between the two requests
  assert.equal((await fault.effect()).struck, 0);
  stored = 15;
  assert.deepEqual(await fault.effect(), { struck: 4, text: "serving revision 11, and etcd is at 15" });
  served = 15;
  assert.equal((await fault.effect()).struck, 4);
});

test("a server that doesn't answer proves nothing", async () => {
  const served = async () => Promise.reject(new Error("no answer"));
  assert.equal((await new StaleReads(holding, { stored: async () => 5, served }).effect()).struck, 0);
});
