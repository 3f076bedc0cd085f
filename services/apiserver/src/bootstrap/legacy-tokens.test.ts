import assert from "node:assert/strict";
import { test } from "node:test";
import type { ConfigMap, Secret } from "@flotilla/api";
import { serverFixture } from "../registry/testing/fixture.ts";
import { cachedObject } from "../storage/cached.ts";
import { LegacyTokenUse, startLegacyTokenTracking } from "./legacy-tokens.ts";

test("a Secret is labeled with the day of its token's last use, with one write per day", async () => {
  const { ctx, store, run, clock } = serverFixture();
  store.seed("secrets", {
    metadata: { name: "old", namespace: "ns", uid: "s1", labels: { a: "1" } },
  });
  const use = new LegacyTokenUse(ctx);
  const secret = () => cachedObject(store, "secrets", "ns", "old") as Secret;
  for (let i = 0; i < 10; i++) use.note(secret());
  await run(100);
  use.note(secret());
  await run(100);
  const today = new Date(clock.now()).toISOString().slice(0, 10);
  assert.deepEqual(
    [secret().metadata.labels, store.writes],
    [{ a: "1", "kubernetes.io/legacy-token-last-used": today }, 1],
  );
  await run(25 * 3600_000);
  use.note(secret());
  await run(100);
  assert.equal(store.writes, 2);
});

test("a ConfigMap records when tracking began; it is repaired and recreated", async () => {
  const { ctx, store, run, stop, clock } = serverFixture();
  const name = "kube-apiserver-legacy-service-account-token-tracking";
  const since = () =>
    (cachedObject(store, "configmaps", "kube-system", name) as ConfigMap | undefined)?.data;
  startLegacyTokenTracking(ctx, stop.signal);
  await run(1_000);
  const day = { since: new Date(clock.now()).toISOString().slice(0, 10) };
  assert.deepEqual(since(), day);
  store.unseed("configmaps", name, "kube-system");
  await run(1_000);
  assert.deepEqual(since(), day);
  store.seed("configmaps", {
    metadata: { name, namespace: "kube-system" },
    data: { since: "soon" },
  });
  await run(1_000);
  assert.deepEqual(since(), day);
  stop.abort();
});
