import assert from "node:assert/strict";
import { test } from "node:test";
import { rfc3339 } from "@flotilla/base";
import { healthResponder, proxyHealth } from "./health.ts";

test("the proxy is unhealthy before its first sync, and when rules have waited for two sync periods", () => {
  const after = (waitingMs: number) =>
    proxyHealth(9_000, { lastUpdatedMs: 5_000, waitingMs }, 30_000);
  assert.equal(proxyHealth(0, undefined, 30_000).healthy, false);
  assert.deepEqual(proxyHealth(9_000, undefined, 30_000), { healthy: true, lastUpdatedMs: 9_000 });
  assert.deepEqual(after(59_999), { healthy: true, lastUpdatedMs: 5_000 });
  assert.deepEqual(after(60_000), { healthy: false, lastUpdatedMs: 5_000 });
});

test("/healthz and /livez report each IP family, and only /healthz considers node eligibility", async () => {
  const get = async (path: string, healthy: boolean, nodeEligible: boolean) => {
    const respond = healthResponder(() => ({
      healthy,
      nodeEligible,
      lastUpdatedMs: 5_000,
      nowMs: 70_000,
      families: ["IPv4"],
    }));
    const { code, body } = (await respond(path, undefined))!;
    return [code, JSON.parse(String(body))];
  };

  const then = rfc3339(5_000);
  const now = rfc3339(70_000);
  const body = (lastUpdated: string, healthy: boolean) => ({
    lastUpdated,
    currentTime: now,
    healthy,
    status: { IPv4: { lastUpdated: then, healthy } },
  });

  assert.deepEqual(await get("/livez", true, false), [200, body(now, true)]);
  assert.deepEqual(await get("/livez", false, true), [503, body(then, false)]);
  assert.deepEqual(await get("/healthz", true, false), [
    503,
    { ...body(then, true), nodeEligible: false },
  ]);
  assert.deepEqual(await get("/healthz", false, true), [
    503,
    { ...body(then, false), nodeEligible: true },
  ]);
});
