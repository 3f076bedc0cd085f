import assert from "node:assert/strict";
import { test } from "node:test";
import { servePages } from "./pages.ts";

test("a failing handler returns 500 and doesn't crash the process", async (t) => {
  const server = await servePages("127.0.0.1", 0, () => Promise.reject(new Error("no metrics")));
  t.after(() => server.close());
  const response = await fetch(`http://127.0.0.1:${server.port}/metrics`);
  assert.deepEqual([response.status, await response.text()], [500, "no metrics\n"]);
});
