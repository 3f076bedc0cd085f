import assert from "node:assert/strict";
import { test } from "node:test";
import { apiFixture } from "../testing/api.ts";

const MAPS = "/api/v1/namespaces/ns/configmaps";
const map = (metadata: object = {}) => ({
  kind: "ConfigMap",
  apiVersion: "v1",
  metadata: { name: "a", namespace: "ns", ...metadata },
});

test("a dry run reports AlreadyExists, and creates nothing", async () => {
  const { request: send } = apiFixture();
  assert.equal((await send("POST", `${MAPS}?dryRun=All`, map())).metadata.name, "a");
  assert.equal((await send("POST", MAPS, map())).metadata.name, "a");
  assert.match(
    await send("POST", `${MAPS}?dryRun=All`, map()),
    /^AlreadyExists: configmaps "a" already exists/,
  );
});

test("a create must not have a resourceVersion; an unparsable one is ignored, except in an update", async () => {
  const { request: send } = apiFixture();
  assert.equal(
    await send("POST", MAPS, map({ resourceVersion: "5" })),
    "500: resourceVersion should not be set on objects to be created",
  );
  const created = await send("POST", MAPS, map({ resourceVersion: "x" }));
  assert.match(created.metadata.resourceVersion, /^\d+$/);
  assert.equal(
    await send("PUT", `${MAPS}/a`, map({ resourceVersion: "x" })),
    '500: strconv.ParseUint: parsing "x": invalid syntax',
  );
});

test("fields that are dropped on create have no field manager", async () => {
  const { request: send } = apiFixture();
  const { metadata } = await send(
    "POST",
    MAPS,
    map({ deletionTimestamp: "2026-01-01T00:00:00Z", deletionGracePeriodSeconds: 5 }),
  );
  assert.equal(metadata.deletionTimestamp, undefined);
  assert.doesNotMatch(JSON.stringify(metadata.managedFields ?? []), /deletion/);
});
