// Requires: linux
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Nodes, Pods } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { makePod, NODE, startHarness } from "../testing/harness.ts";

let h: Awaited<ReturnType<typeof startHarness>>;
before(async () => {
  h = await startHarness();
  await eventually("the node", () => h.node());
  await h.api.patch(Nodes, NODE, { type: "merge", body: { spec: { podCIDR: "10.244.3.0/24" } } });
});
after(() => h.stop());

const run = (name: string, reference: string) => {
  const volumeMounts = [{ name: "data", mountPath: "/data", subPath: "a" }];
  const container = { name, image: "app:v1", imagePullPolicy: "IfNotPresent", volumeMounts };
  return h.api.create(
    Pods,
    makePod(name, { containers: [container], volumes: [{ name: "data", image: { reference } }] }),
  );
};

test("the image of a volume is pulled before the container is created, and the runtime mounts it", async () => {
  await run("reads", "data:v1");
  await eventually("Running", () => h.pod("reads")?.status?.phase === "Running");
  const calls = h.runtime.calls.filter((call) => /^(pull|create)/.test(call));
  assert.deepEqual(calls, ["pull data:v1", "create reads"]);
  const mount = h.runtime.byName("reads")!.config.mounts.find((m) => m.containerPath === "/data")!;
  assert.deepEqual(
    [mount.image!.image, mount.imageSubPath, mount.hostPath, mount.readonly],
    ["data:v1", "a", "", true],
  );
});

test("a container waits with an image error if the image of a volume can't be pulled", async () => {
  await run("waits", "missing:v1");
  const reason = () => h.pod("waits")?.status?.containerStatuses?.[0]?.state?.waiting?.reason;
  await eventually("ErrImagePull", () => reason() === "ErrImagePull");
  assert.equal(h.runtime.byName("waits"), undefined);
});
