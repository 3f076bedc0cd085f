import assert from "node:assert/strict";
import { cpSync, renameSync, rmSync } from "node:fs";
import { test } from "node:test";
import { until } from "@flotilla/testing";
import { Harness } from "./harness.ts";
import { Rest } from "./rest.ts";

const PATH = "/api/v1/namespaces/default/configmaps";
const MAX_WAIT_MS = 200_000;

test("after etcd is restored, watches expire and the API server exits, but not after an ordinary restart", async (t) => {
  const harness = new Harness();
  t.after(() => harness.stop());
  await harness.start(1);
  const rest = new Rest(harness);
  t.after(() => rest.close());
  await rest.call("POST", PATH, { metadata: { name: "before" } });

  await harness.restartEtcd((dataDir) => cpSync(dataDir, `${dataDir}.backup`, { recursive: true }));
  await until(
    async () => (await rest.call("GET", `${PATH}/before`)).body.kind === "ConfigMap",
    MAX_WAIT_MS,
  );
  await rest.call("DELETE", `${PATH}/before`);
  await rest.call("POST", PATH, { metadata: { name: "after" } });

  const opened = Promise.withResolvers<void>();
  const watch = rest.watch(`${PATH}?watch=1&fieldSelector=metadata.name%3Dafter`, (events) => {
    if (events.length > 0) opened.resolve();
    return events.length >= 2;
  });
  await Promise.race([opened.promise, watch]);
  await harness.restartEtcd((dataDir) => {
    rmSync(dataDir, { recursive: true });
    renameSync(`${dataDir}.backup`, dataDir);
  });
  const { events } = await watch;
  assert.deepEqual(
    events.map(({ type, object }) => `${type} ${object.code ?? object.metadata.name}`),
    ["ADDED after", "ERROR 410"],
  );
  await until(async () => harness.exitCode(0) === 1, MAX_WAIT_MS);

  harness.startReplica(0);
  await harness.ready(0);
  const { body } = await rest.call("GET", PATH);
  assert.deepEqual(
    body.items.map(({ metadata }: { metadata: { name: string } }) => metadata.name),
    ["before"],
  );
});
