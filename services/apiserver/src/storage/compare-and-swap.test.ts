import assert from "node:assert/strict";
import { test } from "node:test";
import { Code, RpcError } from "@flotilla/rpc";
import { compareAndSwap } from "./compare-and-swap.ts";
import type { EtcdStore } from "./etcd-store.ts";
import { resourcePrefix } from "./keys.ts";

/** etcd has a newer version than the cache. */
const store = {
  cache: () => ({ get: () => ({ revision: 1 }) }),
  read: async () => ({ revision: 2 }),
} as unknown as EtcdStore;

const updateAfter = (firstError: Error) =>
  compareAndSwap(
    store,
    `${resourcePrefix("pods", "default")}a`,
    async (stored) => {
      if (stored?.revision === 1) throw firstError;
      return { result: "repeated" };
    },
    () => assert.fail(),
  );

test("an update that a stale object has caused to be rejected is repeated", async () => {
  assert.equal(await updateAfter(new Error("invalid")), "repeated");
});

test("an update that may have been written is not repeated", async () => {
  const timeout = new RpcError(Code.UNAVAILABLE, "etcdserver: request timed out");
  await assert.rejects(updateAfter(timeout), timeout);
});
