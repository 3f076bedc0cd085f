// Requires: linux
import assert from "node:assert/strict";
import { test } from "node:test";
import { Nodes, Pods } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { makePod, NODE, startHarness } from "../../testing/harness.ts";

test("a pod's cgroup is updated for a container that was resized while the kubelet was down and before it was created", async (t) => {
  let h = await startHarness();
  t.after(() => h.stop());
  await eventually("the node", () => h.node());
  await h.api.patch(Nodes, NODE, { type: "merge", body: { spec: { podCIDR: "10.244.3.0/24" } } });
  const buildSpec = (cpu: string) => ({
    containers: [
      {
        name: "c",
        image: "absent:v1",
        imagePullPolicy: "Never",
        resources: { requests: { cpu: "10m" }, limits: { cpu } },
      },
    ],
  });
  const quota = () => [...h.runtime.sandboxes.values()][0]?.config.linux?.resources?.cpuQuota;
  await h.api.create(Pods, makePod("a", buildSpec("20m") as never));
  await eventually(
    "the container waits",
    () =>
      h.pod("a")?.status?.containerStatuses?.[0]?.state?.waiting?.reason === "ErrImageNeverPull",
  );
  assert.equal(quota(), 2_000);

  await h.stop(true);
  await h.api.patch(
    Pods,
    "a",
    { type: "merge", body: { spec: buildSpec("40m") } },
    { namespace: "default", subresource: "resize" },
  );
  h = await startHarness({ root: h.root, runtime: h.runtime, api: h.api });
  await eventually("the new quota", () => quota() === 4_000);
});
