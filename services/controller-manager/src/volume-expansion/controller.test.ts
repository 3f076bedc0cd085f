import assert from "node:assert/strict";
import { test } from "node:test";
import { Events, PersistentVolumeClaims, PersistentVolumes, PROVISIONED_BY } from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { startVolumeExpander } from "./controller.ts";

test("each expansion of a claim is reported, and the claim is left to the external resizer", async () => {
  const c = startControllers([startVolumeExpander]);
  c.api.seed(PersistentVolumes, {
    metadata: { name: "v", annotations: { [PROVISIONED_BY]: "example.com/disks" } },
    spec: {},
  });
  c.api.seed(PersistentVolumeClaims, {
    metadata: { name: "data", namespace: "n" },
    spec: {
      accessModes: ["ReadWriteOnce"],
      volumeName: "v",
      resources: { requests: { storage: "1Gi" } },
    },
    status: { phase: "Bound", capacity: { storage: "1Gi" } },
  });
  await c.run();

  for (const storage of ["2Gi", "3Gi"]) {
    const body = { spec: { resources: { requests: { storage } } } };
    await c.api.patch(PersistentVolumeClaims, "data", { type: "merge", body }, { namespace: "n" });
    await c.run(5_000);
  }

  assert.deepEqual(
    c.api.all(Events).map(({ reason, count }) => [reason, count]),
    [["ExternalExpanding", 2]],
  );
  assert.equal(c.api.all(PersistentVolumeClaims)[0]!.metadata.annotations, undefined);
  c.stop.abort();
});
