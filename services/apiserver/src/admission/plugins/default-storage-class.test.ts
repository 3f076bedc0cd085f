import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, MemoryStore } from "../testing/fixture.ts";
import { defaultStorageClass } from "./default-storage-class.ts";

test("a PVC without a class gets the default one, and an empty class name is preserved", async () => {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const store = new MemoryStore().seed(
    "storageclasses",
    { metadata: { name: "slow" } },
    { metadata: { name: "standard", annotations } },
  );
  const classFor = async (spec: { storageClassName?: string }) => {
    assert.equal(
      await admit(
        defaultStorageClass({ store }),
        { resource: "persistentvolumeclaims" },
        { metadata: {}, spec },
      ),
      "",
    );
    return spec.storageClassName;
  };
  assert.deepEqual(
    [await classFor({}), await classFor({ storageClassName: "" })],
    ["standard", ""],
  );
});
