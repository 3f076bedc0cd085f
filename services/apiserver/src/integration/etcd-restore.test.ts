import assert from "node:assert/strict";
import { cpSync, renameSync, rmSync } from "node:fs";
import { test } from "node:test";
import { until } from "@flotilla/testing";
import { Harness } from "./harness.ts";
import { Rest } from "./rest.ts";

const PATH = "/api/v1/namespaces/default/configmaps";
const MAX_WAIT_MS = 200_000;

test("after etcd is restored without a revision bump, lists are stale until the API server restarts", async (t) => {
  const harness = new Harness();
  t.after(() => harness.stop());
  await harness.start(1);
  const rest = new Rest(harness);
  t.after(() => rest.close());
  const waitFor = (name: string) =>
    until(async () => (await rest.call("GET", `${PATH}/${name}`)).status === 200, MAX_WAIT_MS);
  const list = async () =>
    (await rest.call("GET", PATH)).body.items.map(
      ({ metadata }: { metadata: { name: string } }) => metadata.name,
    );
  await rest.call("POST", PATH, { metadata: { name: "before" } });

  await harness.restartEtcd((dataDir) => cpSync(dataDir, `${dataDir}.backup`, { recursive: true }));
  await waitFor("before");
  await rest.call("DELETE", `${PATH}/before`);
  await rest.call("POST", PATH, { metadata: { name: "after" } });
  assert.deepEqual(await list(), ["after"]);

  await harness.restartEtcd((dataDir) => {
    rmSync(dataDir, { recursive: true });
    renameSync(`${dataDir}.backup`, dataDir);
  });
  await waitFor("before");
  assert.equal((await rest.call("GET", `${PATH}/after`)).status, 404);
  assert.deepEqual(await list(), ["after"]);

  await harness.restart(0);
  assert.deepEqual(await list(), ["before"]);
});
