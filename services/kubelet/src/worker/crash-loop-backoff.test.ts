// Requires: linux
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Nodes, Pods } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { BACKOFF_INITIAL_MS } from "../actions/backoff.ts";
import { makePod, NODE, startHarness } from "../testing/harness.ts";

let h: Awaited<ReturnType<typeof startHarness>>;
before(async () => {
  h = await startHarness({ config: { syncFrequencyMs: 60_000 } });
  await eventually("the node", () => h.node());
  await h.api.patch(Nodes, NODE, { type: "merge", body: { spec: { podCIDR: "10.244.3.0/24" } } });
});
after(() => h.stop());

const getContainerStatus = (name: string) => h.pod(name)?.status?.containerStatuses?.[0];

test("a container that fails its liveness probe is restarted twice before it has to wait", async () => {
  h.runtime.execCode = () => 1;
  const livenessProbe = { exec: { command: ["alive"] }, periodSeconds: 1, failureThreshold: 1 };
  const container = {
    name: "dead",
    image: "app:v1",
    imagePullPolicy: "IfNotPresent",
    livenessProbe,
  };
  await h.api.create(Pods, makePod("dead", { containers: [container] } as never));
  await eventually(
    "the back-off",
    () => getContainerStatus("dead")?.state?.waiting?.reason === "CrashLoopBackOff",
  );
  assert.equal(getContainerStatus("dead")!.restartCount, 2);
});

test("a container whose new image is missing doesn't begin with a backoff", async () => {
  await h.api.create(
    Pods,
    makePod("changed", {
      containers: [{ name: "changed", image: "app:v1", imagePullPolicy: "Never" }],
    }),
  );
  await eventually("the start", () => getContainerStatus("changed")?.state?.running);
  const body = [{ op: "replace", path: "/spec/containers/0/image", value: "missing:v9" }];
  await h.api.patch(Pods, "changed", { type: "json", body }, { namespace: "default" });
  const attempts = () =>
    h.events("ErrImageNeverPull").reduce((sum, { count = 1 }) => sum + count, 0);
  await eventually("the second attempt", () => attempts() >= 2);
  assert.deepEqual(
    h.events("BackOff").filter(({ involvedObject }) => involvedObject.name === "changed"),
    [],
  );
  assert.equal(getContainerStatus("changed")!.state?.waiting?.reason, "ErrImageNeverPull");
});

test("a resize resets a container's backoff", async () => {
  const containers = (memory: string) => [
    { name: "hungry", image: "app:v1", resources: { limits: { memory }, requests: { memory } } },
  ];
  await h.api.create(Pods, makePod("hungry", { containers: containers("16Mi") }));

  for (const restarts of [0, 1]) {
    await eventually(
      "the start",
      () =>
        getContainerStatus("hungry")?.state?.running &&
        getContainerStatus("hungry")!.restartCount === restarts,
    );
    h.runtime.exit(h.runtime.byName("hungry")!.id, 137);
  }
  await eventually("the back-off", () =>
    h.events("BackOff").some(({ involvedObject }) => involvedObject.name === "hungry"),
  );

  const body = { spec: { containers: containers("64Mi") } };
  await h.api.patch(
    Pods,
    "hungry",
    { type: "strategic", body },
    { namespace: "default", subresource: "resize" },
  );
  const second = await eventually(
    "the restart",
    () => getContainerStatus("hungry")!.restartCount === 2 && getContainerStatus("hungry"),
  );

  const waitedMs =
    Date.parse(second.state!.running!.startedAt!) -
    Date.parse(second.lastState!.terminated!.finishedAt!);
  assert.ok(waitedMs < BACKOFF_INITIAL_MS - 1_000, `it has waited for ${waitedMs} ms`);
});
