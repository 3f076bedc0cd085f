import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { Balancer } from "./balancer.ts";

test("old failures expire, even for Services with a single pod", () => {
  const clock = new FakeClock();
  const balancer = new Balancer(() => ["10.0.0.1:80"], clock);
  for (let i = 0; i < 100; i++) {
    balancer.failed(`10.0.${i}.1:80`);
    clock.advance(1000);
  }
  assert.ok(balancer.failures <= 5, `${balancer.failures} are remembered`);
});
