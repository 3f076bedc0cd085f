/**
 * Starts this version with the data of a cluster that the version for Kubernetes 1.33 has stored in
 * testdata.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { builtinDefinitions, type KubeObject } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import { systemClock } from "@flotilla/process";
import { DeleteRangeRequest, PutRequest, TxnRequest } from "@flotilla/rpc/etcd";
import { EtcdClient } from "../storage/etcd/client.ts";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";

const STORED: [key: string, object: KubeObject][] = JSON.parse(
  readFileSync(new URL("../../testdata/stored-by-1.33.json", import.meta.url), "utf8"),
);
const definitions = builtinDefinitions();

function pathOf({ apiVersion = "", kind = "", metadata }: KubeObject): string {
  const [version, group = ""] = apiVersion.split("/").reverse() as [string, string?];
  const { resource, namespaced } = definitions.findKind(group, version, kind)!;
  return `/${group === "" ? "api" : "apis"}/${apiVersion}/${namespaced ? `namespaces/${metadata.namespace}/` : ""}${resource}/${metadata.name}`;
}

const withoutVersion = (object: KubeObject) => ({
  ...object,
  metadata: { ...object.metadata, resourceVersion: "" },
});

describe("objects stored by the version for Kubernetes 1.33", () => {
  const harness = new Harness();
  let admin: Caller;
  before(async () => {
    await harness.start(1);
    await harness.kill(0);
    const store = new EtcdClient(systemClock, silentLogger, {
      servers: [harness.etcdUrl],
      tls: {},
    });
    const puts = STORED.map(([key, object]) =>
      PutRequest.create({ key: Buffer.from(key), value: Buffer.from(JSON.stringify(object)) }),
    );
    const deleteMarker = DeleteRangeRequest.create({
      key: Buffer.from("/flotilla/objects-version"),
    });
    const success = [
      { request: { $case: "requestDeleteRange", value: deleteMarker } as const },
      ...puts.map((value) => ({ request: { $case: "requestPut", value } as const })),
    ];
    await store.txn(TxnRequest.create({ success }));
    store.close();
    harness.startReplica(0);
    await harness.ready(0);
    admin = Caller.admin(harness);
  });
  after(() => harness.stop());

  for (const [key, object] of STORED.filter(
    ([key]) => !key.endsWith("/workload-leader-election"),
  )) {
    test(`${key} can be read, and is written back unchanged`, async () => {
      const read = await admin.request(pathOf(object));
      assert.equal(read.json.metadata.uid, object.metadata.uid);
      const written = await admin.put(pathOf(object), read.json);
      // The first update of some kinds is stored even if it is a no-op, as in upstream. So only the
      // second keeps the resourceVersion.
      assert.deepEqual(withoutVersion(written.json), withoutVersion(read.json), written.text);
      const again = await admin.put(pathOf(object), written.json);
      assert.equal(again.json.metadata?.resourceVersion, written.json.metadata.resourceVersion);
    });
  }

  test("fields that newer versions always set are set", async () => {
    assert.deepEqual(
      (await admin.request("/apis/apps/v1/namespaces/default/statefulsets/counted")).json.spec
        .ordinals,
      { start: 0 },
    );
  });

  test("a default flow schema that newer versions don't have is deleted", async () => {
    const { status } = await admin.request(
      "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas/workload-leader-election",
    );
    assert.equal(status, 404);
  });
});
