// Requires: linux
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { type Container, Events, Nodes, Pods } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { FakeRuntime } from "./testing/fake-runtime.ts";
import { makePod, NODE, startHarness } from "./testing/harness.ts";

const PODS = 50;
const RESTARTS = 10;

let h: Awaited<ReturnType<typeof startHarness>>;
after(() => h.stop());

test("ten restarts of a kubelet change nothing while 50 pods run", async () => {
  h = await startHarness();
  await eventually("the node", () => h.node());
  await h.api.patch(Nodes, NODE, { type: "merge", body: { spec: { podCIDR: "10.244.3.0/24" } } });
  const probe = { exec: { command: ["check"] }, periodSeconds: 1 };
  const container = {
    name: "c",
    image: "app:v1",
    startupProbe: probe,
    livenessProbe: probe,
    readinessProbe: probe,
  } as Container;
  const sidecar = { ...container, name: "s", restartPolicy: "Always" } as Container;
  for (let i = 0; i < PODS; i++) {
    await h.api.create(
      Pods,
      makePod(`p${i}`, {
        containers: [container],
        ...(i % 5 === 0 ? { initContainers: [sidecar] } : {}),
      }),
    );
  }
  const ready = () =>
    h.api
      .all(Pods)
      .filter((pod) =>
        pod.status?.conditions?.some((c) => c.type === "Ready" && c.status === "True"),
      );
  await eventually("all pods are ready", () => ready().length === PODS);

  const readySince = () =>
    h.node()!.status!.conditions!.find((c) => c.type === "Ready")!.lastTransitionTime;
  const notReady = () => h.api.all(Events).filter(({ reason }) => reason === "NodeNotReady").length;
  const versions = () =>
    h.api.all(Pods).map(({ metadata }) => `${metadata.name} ${metadata.resourceVersion}`);
  const events = () =>
    h.api.all(Events).filter((event) => event.involvedObject.kind === "Pod").length;
  const before = {
    versions: versions(),
    events: events(),
    calls: h.runtime.calls.length,
    readySince: readySince(),
    notReady: 0,
  };
  for (let i = 0; i < RESTARTS; i++) {
    await h.stop(true);
    h = await startHarness({ root: h.root, runtime: h.runtime, api: h.api });
    await eventually(
      "the kubelet knows its pods",
      () => h.kubelet.kubelet.components.workers.all().length === PODS,
    );
  }
  // By now each probe of the last kubelet has run at least once.
  await new Promise((resolve) => setTimeout(resolve, 2_500));
  const now = {
    versions: versions(),
    events: events(),
    calls: h.runtime.calls.length,
    readySince: readySince(),
    notReady: notReady(),
  };
  assert.deepEqual(now, before);
});

test("a kubelet that restarts while the runtime starts a container doesn't create a second one", async (t) => {
  const runtime = new FakeRuntime();
  const hanging = t.mock.method(runtime, "startContainer", () => new Promise(() => {}));
  const first = await startHarness({ runtime, config: { podCIDRs: ["10.244.3.0/24"] } });
  await first.api.create(Pods, makePod("p"));
  await eventually("the container is starting", () => hanging.mock.callCount() === 1);
  await first.stop(true);
  hanging.mock.restore();

  const second = await startHarness({
    root: first.root,
    runtime,
    api: first.api,
    config: { podCIDRs: ["10.244.3.0/24"] },
  });
  t.after(() => second.stop());
  await eventually("the pod runs", () => second.pod("p")?.status?.phase === "Running");
  assert.equal(runtime.containers.size, 1);
});
