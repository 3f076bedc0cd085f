import assert from "node:assert/strict";
import http from "node:http";
import { after, before, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { IngressFixture } from "./testing/fixture.ts";

const KB = 1024;
const fixture = new IngressFixture();
const waiting: http.ServerResponse[] = [];
before(async () => {
  await fixture.start();
  const slow = http.createServer((_request, response) => void waiting.push(response));
  const large = http.createServer((_request, response) => response.end("x".repeat(300 * KB)));
  await fixture.serve("slow", [slow]);
  await fixture.serve("large", [large]);
});
after(() => fixture.stop());

test("limit-connections rejects a request while the client has too many in flight", async () => {
  fixture.ingress(
    "few",
    "few.test",
    { "/": "slow", "/large": "large" },
    { "limit-connections": "2" },
  );
  await fixture.requestUntil({ host: "few.test", path: "/large" }, ({ code }) => code === 200);
  const two = [1, 2].map(() => fixture.request({ host: "few.test" }));
  await eventually("two open requests", () => waiting.length === 2);
  assert.equal((await fixture.request({ host: "few.test" })).code, 503);
  for (const response of waiting.splice(0)) response.end("done");
  for (const { code } of await Promise.all(two)) assert.equal(code, 200);
  const next = fixture.request({ host: "few.test" });
  await eventually("the next request", () => waiting.length === 1);
  waiting[0]!.end();
  assert.equal((await next).code, 200);
});

test("limit-rate throttles responses after limit-rate-after bytes", async () => {
  fixture.ingress(
    "calm",
    "calm.test",
    { "/": "large" },
    { "limit-rate": "400", "limit-rate-after": "100" },
  );
  await fixture.requestUntil({ host: "calm.test" }, ({ code }) => code === 200);
  const startMs = performance.now();
  const { text } = await fixture.request({ host: "calm.test" });
  const tookMs = performance.now() - startMs;
  assert.equal(text.length, 300 * KB);
  assert.ok(tookMs > 400, `200 KB at 400 KB a second took ${tookMs} ms`);
});
