import assert from "node:assert/strict";
import { test } from "node:test";
import { Events, PersistentVolumeClaims, type Pod, Pods } from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { startEphemeralVolumeController } from "./controller.ts";

const namespace = "default";
const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const volume = (name: string) => ({
  name,
  ephemeral: { volumeClaimTemplate: { metadata: { labels: { of: name } }, spec } },
});
const pod = {
  metadata: { name: "p", namespace },
  spec: { containers: [], volumes: [volume("a"), volume("b"), volume("c")] },
} as Pod;

test("each ephemeral volume gets a claim owned by its pod, and an event reports a name conflict", async () => {
  const c = startControllers([startEphemeralVolumeController]);
  c.api.seed(PersistentVolumeClaims, { metadata: { name: "p-b", namespace }, spec });
  const [{ metadata }] = c.api.seed(Pods, pod) as [Pod];
  await c.run();

  const claims = () =>
    c.api
      .all(PersistentVolumeClaims)
      .map((claim) => [claim.metadata.name, claim.metadata.ownerReferences?.[0]?.uid]);
  assert.deepEqual(claims(), [
    ["p-b", undefined],
    ["p-a", metadata.uid],
  ]);
  const [event] = c.api.all(Events);
  const why =
    "ephemeral volume b: PVC default/p-b was not created for pod default/p (pod is not owner)";
  assert.deepEqual([event?.reason, event?.message], ["FailedBinding", why]);

  await c.api.delete(PersistentVolumeClaims, "p-b", { namespace });
  await c.run(60_000);
  assert.deepEqual(
    claims().map(([name, owner]) => [name, owner === metadata.uid]),
    [
      ["p-a", true],
      ["p-b", true],
      ["p-c", true],
    ],
  );
  c.stop.abort();
});
