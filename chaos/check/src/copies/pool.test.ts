import assert from "node:assert/strict";
import { test } from "node:test";
import { CopyPool, type CopyPoolDeps, MAIN_LANE } from "./pool.ts";

function createPool(overrides: Partial<CopyPoolDeps> = {}) {
  const calls: string[] = [];
  const pool = new CopyPool([], {
    copies: {
      async deploy(_, { isExtra }) {
        calls.push(isExtra ? "deploy extra" : "deploy");
        return { placement: { namespaces: new Map() }, workloads: [] };
      },
      remove: async () => void calls.push("remove"),
    },
    timeoutMs: 0,
    recover: async (copy) => copy,
    signal: new AbortController().signal,
    ...overrides,
  });
  return { pool, calls };
}

test("a copy is only reused if it was kept after its last run", async () => {
  const { pool, calls } = createPool();
  const first = await pool.acquire(MAIN_LANE);
  pool.keep(MAIN_LANE);
  assert.equal(await pool.acquire(MAIN_LANE), first);
  assert.notEqual(await pool.acquire(MAIN_LANE), first);
  assert.deepEqual(calls, ["deploy", "remove", "deploy"]);
});

test("a copy that doesn't recover is replaced", async () => {
  const { pool, calls } = createPool({ recover: () => Promise.reject(new Error("not ready")) });
  await pool.acquire(1);
  pool.keep(1);
  await pool.acquire(1);
  assert.deepEqual(calls, ["deploy extra", "remove", "deploy extra"]);
});

test("a copy that fails its verification is neither used nor leaked", async () => {
  const { pool, calls } = createPool({ verify: () => Promise.reject(new Error("HTTP 500")) });
  await assert.rejects(pool.acquire(1), /HTTP 500/);
  await assert.rejects(pool.acquire(1), /HTTP 500/);
  assert.deepEqual(calls, ["deploy extra", "remove", "deploy extra"]);
});

test("a forgotten copy is neither reused nor deleted", async () => {
  const { pool, calls } = createPool();
  await pool.prepare(1);
  pool.forgetAll();
  await pool.acquire(1);
  assert.deepEqual(calls, ["deploy extra", "deploy extra"]);
});
