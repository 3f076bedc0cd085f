import assert from "node:assert/strict";
import { test } from "node:test";
import type { EndpointSlice, Pod, Service } from "@flotilla/api";
import { LiveTable, listEntries } from "@flotilla/recording";
import { takeCensus } from "./census.ts";
import type { Sources } from "./collector.ts";
import { pods } from "./objects/pods.ts";
import { services } from "./objects/services.ts";
import { UnlistedPods } from "./unlisted-pods.ts";

const pod = (owner: string, n: number, nodeName: string, ready = "True"): Pod =>
  ({
    metadata: {
      namespace: "default",
      name: `${owner}-${n}`,
      ownerReferences: [{ kind: "StatefulSet", name: owner, controller: true }],
    },
    spec: { nodeName, containers: [] },
    status: { phase: "Running", conditions: [{ type: "Ready", status: ready }] },
  }) as unknown as Pod; // only the fields that the entry uses

/** A cluster with 1,200 pods on a hollow node. */
function largeCluster() {
  const live = new LiveTable(() => {});
  const nodes = new Map([
    ["hollow-1", { address: "", ready: true, pool: "hollow", zone: "a" }],
    ["hollow-2", { address: "", ready: false, pool: "hollow", zone: "b" }],
    ["hollow-3", { address: "", ready: false, pool: "hollow", zone: "b" }],
  ]);
  const sources = { live, nodes, unlisted: new UnlistedPods(live) } as unknown as Sources;
  live.set("node/worker1", { role: "worker", address: "", state: "running" });
  const view = pods(sources);
  for (let n = 0; n < 1200; n++) view.set(pod("web", n, "hollow-1"), 0, false);
  live.take(0);
  return { sources, live, view };
}

test("beyond 1,000 pods, those on hollow nodes are only counted, and cause no events", () => {
  const { live, view } = largeCluster();
  assert.equal([...listEntries(live.table, "pod")].length, 1000);
  const unready = pod("web", 1100, "hollow-1", "False");
  view.set(unready, 1, false);
  assert.deepEqual(live.take(1), {
    at: 1,
    entries: { "unlisted/hollow-1": { ready: 199, waiting: 1 } },
    events: [],
  });
  assert.equal(view.getKey?.(unready), undefined);
  for (let n = 1000; n < 1200; n++) view.delete("default", `web-${n}`, 2);
  assert.deepEqual(live.take(2), { at: 2, entries: { "unlisted/hollow-1": null }, events: [] });
});

test("pods on real nodes and the first pods of each workload are always listed", () => {
  const { live, view } = largeCluster();
  view.set(pod("web", 2000, ""), 1, false);
  assert.deepEqual(live.get("unlisted/"), { ready: 1 });
  view.set(pod("web", 2000, "worker1"), 1, false);
  view.set(pod("db", 0, "hollow-1"), 1, false);
  assert.ok(
    live.get("pod/default/web-2000") && live.get("pod/default/db-0") && !live.get("unlisted/"),
  );
});

test("the census counts listed and unlisted pods, and has one example of each problem", () => {
  const { sources, view } = largeCluster();
  for (const n of [5, 1100, 1101]) view.set(pod("web", n, "hollow-2", "False"), 1, false);

  const [serviceView, sliceView] = services(sources);
  for (const name of ["web", "typo"]) {
    serviceView.set(
      { metadata: { namespace: "default", name }, spec: { selector: { app: name } } } as Service,
      1,
      false,
    );
  }
  const metadata = {
    namespace: "default",
    name: "web-x",
    labels: { "kubernetes.io/service-name": "web" },
  };
  const endpoints = [
    { addresses: [], targetRef: { kind: "Pod", namespace: "default", name: "web-1199" } },
  ];
  sliceView.set({ metadata, addressType: "IPv4", endpoints } as EndpointSlice, 1, false);

  assert.deepEqual(takeCensus(sources), {
    groups: [
      { pool: "hollow", zone: "a", nodes: 1, ready: 1, pods: 1197 },
      { pool: "hollow", zone: "b", nodes: 2, ready: 0, pods: 3 },
    ],
    unhealthyNodes: ["hollow-2"],
    unreadyPods: ["default/web-5"],
    unreadyPodCount: 3,
    servicesWithoutEndpoints: ["default/typo"],
  });
});
