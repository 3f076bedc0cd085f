import assert from "node:assert/strict";
import { test } from "node:test";
import { Leases, Nodes, Pods } from "@flotilla/api";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import type { Sources } from "@flotilla/dashboard-server/core.ts";
import { type ClusterEvent, LiveTable } from "@flotilla/recording";
import { FakeClock } from "@flotilla/testing";
import { MultiHostCluster } from "./cluster.ts";
import { componentCollector } from "./components.ts";
import { logFiles } from "./logs.ts";

const node = (name: string, address: string, labels = {}) => ({
  metadata: { name, labels },
  status: { addresses: [{ type: "InternalIP", address }] },
});
const scheduler = (restartCount: number, startedAt: string, finishedAt?: string) => ({
  metadata: {
    name: "kube-scheduler-berlin",
    namespace: "kube-system",
    labels: { tier: "control-plane", component: "kube-scheduler" },
  },
  spec: { nodeName: "berlin", containers: [] },
  status: {
    containerStatuses: [
      {
        restartCount,
        state: { running: { startedAt } },
        ...(finishedAt && { lastState: { terminated: { finishedAt } } }),
      },
    ],
  },
});

test("hosts and control plane components come from the API, with their exit and start times", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const live = new LiveTable(() => {});
  const events: ClusterEvent[] = [];
  live.report = (event) => void events.push(event);
  const { poll } = componentCollector({
    clock,
    live,
    nodes: new Map([["madrid", { address: "10.0.0.2", ready: false }]]),
  } as unknown as Sources);
  const cluster = new MultiHostCluster(api);
  api.seed(
    Nodes,
    node("berlin", "10.0.0.1", { "node-role.kubernetes.io/control-plane": "" }) as never,
  );
  api.seed(Nodes, node("madrid", "10.0.0.2") as never);
  api.seed(Pods, scheduler(0, "2026-01-01T00:00:00Z") as never);
  await poll(cluster);
  assert.deepEqual(live.get("node/madrid"), {
    role: "worker",
    address: "10.0.0.2",
    state: "running",
    ready: false,
  });
  assert.equal(
    live.get("process/berlin/kube-scheduler")?.startedAt,
    Date.parse("2026-01-01T00:00:00Z"),
  );
  assert.deepEqual(events, []);

  await api.updateStatus(
    Pods,
    scheduler(1, "2026-01-01T00:01:02Z", "2026-01-01T00:01:00Z") as never,
  );
  await api.delete(Nodes, "madrid");
  await poll(cluster);
  assert.deepEqual(
    events.map(({ type, at }) => [type, new Date(at).toISOString().slice(14, 19)]),
    [
      ["process-exited", "01:00"],
      ["process-started", "01:02"],
    ],
  );
  assert.equal(live.get("node/madrid"), undefined);
});

test("a kubelet that stops renewing its Lease is unreachable, regardless of its clock", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const live = new LiveTable(() => {});
  const { poll } = componentCollector({ clock, live, nodes: new Map() } as unknown as Sources);
  const cluster = new MultiHostCluster(api);
  const lease = (name: string, renewTime: string) =>
    ({ metadata: { name, namespace: "kube-node-lease" }, spec: { renewTime } }) as never;
  for (const name of ["berlin", "madrid"]) {
    api.seed(Nodes, node(name, "10.0.0.1") as never);
    api.seed(Leases, lease(name, "2020-01-01T00:00:00.000000Z"));
  }
  const states = () =>
    ["berlin", "madrid"].map((name) => live.get(`process/${name}/kubelet`)?.state);
  await poll(cluster);
  assert.deepEqual(states(), ["running", "running"]);
  await clock.advanceAsync(30_000);
  await api.update(Leases, lease("berlin", "2020-01-01T00:00:10.000000Z"));
  await poll(cluster);
  assert.deepEqual(states(), ["running", "unreachable"]);
});

test("log paths follow the kubelet's layout, and names can't escape it", () => {
  assert.equal(logFiles("process/madrid/kubelet"), "/var/log/flotilla/kubelet.log");
  assert.equal(logFiles("process/berlin/etcd"), "/var/log/pods/kube-system_etcd-berlin_*/*/*.log");
  assert.equal(logFiles("pod/default/web-1", "nginx"), "/var/log/pods/default_web-1_*/nginx/*.log");
  assert.throws(() => logFiles("pod/default/$(reboot)"), /there is no log/);
  assert.throws(() => logFiles("pod/../etc"), /there is no log/);
});
