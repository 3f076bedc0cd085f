import assert from "node:assert/strict";
import { test } from "node:test";
import { type Pod, Pods } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { FakeApiClient } from "./fake/index.ts";
import { createInformerFactory } from "./informer-factory.ts";

const pod = (name: string, nodeName?: string): Pod => ({
  metadata: { name, namespace: "default" },
  spec: { containers: [{ name: "c", image: "i" }], nodeName },
});

function setup() {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const factory = createInformerFactory({
    client: api,
    clock,
    random: seededRandom(1),
    log: silentLogger,
  });
  const stop = new AbortController();
  const seen: string[] = [];
  const informer = factory.informer(Pods, { indexers: { node: (p) => [p.spec?.nodeName ?? ""] } });
  informer.subscribe({
    add: (p) => seen.push(`+${p.metadata.name}`),
    update: (p) => seen.push(`~${p.metadata.name}`),
    delete: (p) => seen.push(`-${p.metadata.name}`),
  });
  return { clock, api, factory, stop, seen, informer };
}

test("an informer lists, watches and keeps its indexes up to date", async () => {
  const { clock, api, factory, stop, seen, informer } = setup();
  api.seed(Pods, pod("a", "n1"));
  factory.start(stop.signal);
  await factory.synced();
  assert.deepEqual(seen, ["+a"]);
  await api.create(Pods, pod("b"));
  await api.createSubresource(
    Pods,
    "b",
    "binding",
    { target: { name: "n2" } },
    { namespace: "default" },
  );
  await api.delete(Pods, "a", { namespace: "default", gracePeriodSeconds: 0 });
  await clock.advanceAsync(0);
  assert.deepEqual(seen, ["+a", "+b", "~b", "-a"]);
  assert.deepEqual(informer.lister.byIndex("node", "n1"), []);
  assert.deepEqual(
    informer.lister.byIndex("node", "n2").map((p) => p.metadata.name),
    ["b"],
  );
  stop.abort();
});

test("a closed watch is resumed without a relist, and an expired one relists without missing a change", async () => {
  const { clock, api, factory, stop, seen } = setup();
  factory.start(stop.signal);
  await factory.synced();
  await clock.advanceAsync(5_000);
  api.disconnectWatches();
  await api.create(Pods, pod("a"));
  await clock.advanceAsync(1_000);
  assert.deepEqual(seen, ["+a"]);
  assert.equal(api.actions.filter((a) => a.verb === "list").length, 1);
  await clock.advanceAsync(5_000);
  api.disconnectWatches();
  await api.delete(Pods, "a", { namespace: "default" });
  await api.create(Pods, pod("b"));
  api.compact();
  await clock.advanceAsync(2_000);
  assert.deepEqual(seen, ["+a", "+b", "-a"]);
  assert.equal(api.actions.filter((a) => a.verb === "list").length, 2);
  stop.abort();
});

test("the initial list may be stale, unless a consistent read is requested", async () => {
  const { api, factory, stop } = setup();
  const versions: (string | undefined)[] = [];
  const list = api.list.bind(api);
  api.list = (type, options) => {
    versions.push(options?.resourceVersion);
    return list(type, options);
  };
  factory.informer(Pods, { fieldSelector: "spec.nodeName=n1", consistentRead: true });
  factory.start(stop.signal);
  await factory.synced();
  assert.deepEqual(versions, ["0", ""]);
  stop.abort();
});
