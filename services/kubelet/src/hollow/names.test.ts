import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, Nodes } from "@flotilla/api";
import { HOLLOW_LABEL, hollowPool } from "@flotilla/api/hollow.ts";
import { silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { checkNamesAreFree } from "./names.ts";

test("a pool may take over hollow nodes but no real ones, also if the API server is late", async () => {
  const clock = new FakeClock();
  const client = new FakeApiClient(clock);
  client.seed(
    Nodes,
    { metadata: { name: "worker-1", labels: { [HOLLOW_LABEL]: "true" } } },
    { metadata: { name: "worker-2" } },
  );
  const check = (count: number) =>
    checkNamesAreFree({ client, clock, log: silentLogger }, hollowPool({ name: "worker", count }));
  await check(1);
  const endOutage = client.react("list", "nodes", () => {
    throw apiError("ServiceUnavailable", "down");
  });
  const refused = assert.rejects(check(2), /"worker-2" exists and is not a hollow node/);
  await clock.advanceAsync(2_000);
  endOutage();
  await clock.advanceAsync(1_000);
  await refused;
});
