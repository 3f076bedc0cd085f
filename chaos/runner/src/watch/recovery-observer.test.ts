import assert from "node:assert/strict";
import { test } from "node:test";
import { type Pod, Pods } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { ClusterView } from "./cluster-view.ts";
import { RecoveryObserver } from "./recovery-observer.ts";

test("pods of a node that recovers before they are replaced count as replaced", async (t) => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const view = new ClusterView({ clock, random: seededRandom(1), log: silentLogger, api });
  const abortController = new AbortController();
  t.after(() => abortController.abort());

  const owner = {
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    name: "web",
    uid: "1",
    controller: true,
  };
  const metadata = { name: "web-1", namespace: "default", ownerReferences: [owner] };
  const spec = { nodeName: "worker1", containers: [{ name: "web", image: "web" }] };
  await api.create(Pods, { metadata, spec } as Pod);
  const ready = { conditions: [{ type: "Ready", status: "True" }] };
  await api.patch(
    Pods,
    "web-1",
    { type: "merge", body: { status: ready } },
    { namespace: "default", subresource: "status" },
  );

  await view.start(abortController.signal);
  const observer = new RecoveryObserver({
    clock,
    log: silentLogger,
    view,
    etcdLeader: async () => "",
    progress: () => {},
    over: abortController.signal,
  });
  const hits = { leaders: [], nodes: ["worker1"], pods: [] };
  const watched = await observer.expect({
    id: "worker1",
    what: "worker1",
    hits,
    kind: "once",
    run: async () => ({ message: "", atMs: 0 }),
  });

  watched.injected(clock.now());
  clock.advance(5000);
  watched.healed();

  const { rescheduledMs } = await observer.results();
  assert.equal(rescheduledMs, clock.monotonic());
});
