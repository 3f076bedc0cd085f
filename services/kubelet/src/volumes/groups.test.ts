// Requires: linux
import assert from "node:assert/strict";
import { test } from "node:test";
import { PersistentVolumeClaims, PersistentVolumes, Pods } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { makePodWithClaim, startHarness } from "../testing/harness.ts";

test("the group of a PersistentVolume is added to the sandbox and to all containers, also those that don't mount it", async (t) => {
  const k = await startHarness({ config: { podCIDRs: ["10.244.3.0/24"] } });
  t.after(() => k.stop());
  const metadata = { name: "data", namespace: "default" };
  const [claim] = k.api.seed(PersistentVolumeClaims, {
    metadata,
    spec: { volumeName: "v" },
    status: { phase: "Bound" },
  });
  k.api.seed(PersistentVolumes, {
    metadata: { name: "v", annotations: { "pv.beta.kubernetes.io/gid": "1234" } },
    spec: { hostPath: { path: k.root }, claimRef: { ...metadata, uid: claim!.metadata.uid } },
  });
  const pod = makePodWithClaim("a", "data");
  pod.spec!.securityContext = { supplementalGroups: [5] };
  pod.spec!.containers.push({ name: "side", image: "side:v1", imagePullPolicy: "IfNotPresent" });
  await k.api.create(Pods, pod);
  await eventually("the pod to run", () => k.pod("a")?.status?.phase === "Running");
  const all = [...k.runtime.sandboxes.values(), ...k.runtime.containers.values()];
  const groups = all.map(({ config }) => config.linux?.securityContext?.supplementalGroups.join());
  assert.deepEqual(groups, ["5,1234", "5,1234", "5,1234"]);
});
