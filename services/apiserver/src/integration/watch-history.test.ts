import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { hasRealEtcd } from "./etcd.ts";
import { Harness } from "./harness.ts";
import { Rest } from "./rest.ts";

const PATH = "/api/v1/namespaces/default/configmaps";
const configMap = (
  name: string,
  data: Record<string, string> = {},
  labels: Record<string, string> = {},
) => ({
  metadata: { name, labels },
  data,
});

for (const store of ["ours", "etcd"] as const) {
  describe(`the history of changes, on ${store === "etcd" ? "a real etcd" : "our store"}`, {
    skip: store === "etcd" && !hasRealEtcd() && "needs etcd",
  }, () => {
    const harness = new Harness({ store });
    let rest: Rest;
    before(async () => {
      await harness.start(2);
      rest = new Rest(harness);
    });
    after(() => {
      rest?.close();
      harness.stop();
    });

    test("if a server is killed during a watch, its client only needs to reconnect to another one", async () => {
      const first = await rest.call("POST", PATH, configMap("a"));
      const seen = Number(first.body.metadata.resourceVersion);
      await rest.call("PUT", `${PATH}/a`, configMap("a", { n: "1" }));
      await rest.call("POST", PATH, configMap("b"));
      await rest.call("DELETE", `${PATH}/a`);
      for (const replica of [0, 1]) {
        const { events } = await rest.watch(
          `${PATH}?watch=1&resourceVersion=${seen}`,
          (got) => got.length >= 3,
          replica,
        );
        assert.deepEqual(
          events.map(
            ({ type, object }) => `${type} ${object.metadata.name} ${object.data?.n ?? ""}`,
          ),
          ["MODIFIED a 1", "ADDED b ", "DELETED a 1"],
        );
      }
    });

    test("watchers see the grace period of a forced deletion, so that the kubelet doesn't wait for the spec's", async () => {
      const pods = "/api/v1/namespaces/default/pods";
      await rest.call("POST", "/api/v1/namespaces/default/serviceaccounts", {
        metadata: { name: "forced" },
      });
      const spec = {
        nodeName: "worker1",
        serviceAccountName: "forced",
        containers: [{ name: "app", image: "app" }],
      };
      const { resourceVersion } = (
        await rest.call("POST", pods, { metadata: { name: "forced" }, spec })
      ).body.metadata;
      await rest.call("DELETE", `${pods}/forced?gracePeriodSeconds=0`);
      const { events } = await rest.watch(
        `${pods}?watch=1&resourceVersion=${resourceVersion}`,
        (got) => got.at(-1)?.type === "DELETED",
        0,
      );
      assert.deepEqual(
        events.map(({ type, object }) => `${type} ${object.metadata.deletionGracePeriodSeconds}`),
        ["MODIFIED 0", "DELETED 0"],
      );
    });

    test("changes that the cache has dropped can be watched, and a replica that started later lists earlier revisions", async () => {
      const created = await rest.call("POST", PATH, configMap("old", { n: "0" }, { app: "x" }));
      const at = created.body.metadata.resourceVersion;
      for (let n = 1; n <= 3; n++) {
        await rest.call(
          "PUT",
          `${PATH}/old`,
          configMap("old", { n: String(n) }, n === 2 ? {} : { app: "x" }),
        );
      }
      // The cache keeps at least 2,000 changes, and drops the older ones in batches.
      const flood = "/api/v1/namespaces/kube-public/configmaps";
      for (let n = 0; n < 2_300; n += 50) {
        const names = Array.from({ length: 50 }, (_, i) => `flood-${n + i}`);
        await Promise.all(names.map((name) => rest.call("POST", flood, configMap(name))));
      }

      const { events } = await rest.watch(
        `${PATH}?watch=1&resourceVersion=${at}`,
        (got) => got.length >= 3,
        1,
      );
      assert.deepEqual(
        events.map(({ type, object }) => `${type} ${object.data.n}`),
        ["MODIFIED 1", "MODIFIED 2", "MODIFIED 3"],
      );

      const selected = await rest.watch(
        `${PATH}?watch=1&resourceVersion=${at}&labelSelector=app%3Dx`,
        (got) => got.length >= 3,
        1,
      );
      assert.deepEqual(
        selected.events.map(({ type, object }) => `${type} ${object.data.n}`),
        // If an object no longer matches, DELETED contains its last version that matched.
        ["MODIFIED 1", "DELETED 1", "ADDED 3"],
      );

      await harness.restart(1);
      const list = await rest.call(
        "GET",
        `${PATH}?resourceVersion=${at}&resourceVersionMatch=Exact`,
        undefined,
        { replica: 1 },
      );
      assert.equal(list.body.items.find((item: any) => item.metadata.name === "old").data.n, "0");
      assert.equal(list.body.metadata.resourceVersion, at);
    });
  });
}
