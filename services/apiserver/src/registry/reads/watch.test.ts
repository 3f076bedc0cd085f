import assert from "node:assert/strict";
import { test } from "node:test";
import { apiFixture, host, serveHosts } from "../testing/api.ts";

const MAPS = "/api/v1/namespaces/ns/configmaps?watch=true";
const HOSTS = "/apis/example.com/v2/namespaces/ns/hosts?watch=true";
const PREFIX = "example.com/hosts";

const map = (name: string, app = "x") => ({
  kind: "ConfigMap",
  apiVersion: "v1",
  metadata: { name, namespace: "ns", labels: { app } },
});
const address = (object: object) => (object as { spec: { address?: string } }).spec.address;
/** Lets the webhook's responses reach the watches. */
const flush = async () => {
  for (let i = 0; i < 5; i++) await new Promise(setImmediate);
};

test("a watch without a resourceVersion begins with the existing objects", async () => {
  const { store, watch } = apiFixture();
  store.seed("configmaps", map("a"));
  const { seen, stop } = await watch(MAPS);
  store.seed("configmaps", map("b"), map("a"));
  store.unseed("configmaps", "b", "ns");
  assert.deepEqual(seen, ["ADDED a", "ADDED b", "MODIFIED a", "DELETED b"]);
  stop();
  store.seed("configmaps", map("c"));
  assert.equal(seen.length, 4, "after its end it gets nothing more");
});

test("a watch from a revision gets only later changes", async () => {
  const { store, watch } = apiFixture();
  store.seed("configmaps", map("a"));
  const { revision } = store;
  store.seed("configmaps", map("b"));
  const { seen } = await watch(`${MAPS}&resourceVersion=${revision}`);
  assert.deepEqual(seen, ["ADDED b"]);
});

test("a watch sees only its namespace, and with a name in its path only that object", async () => {
  const { store, watch } = apiFixture();
  const all = await watch("/api/v1/configmaps?watch=true");
  const one = await watch("/api/v1/watch/namespaces/ns/configmaps/a");
  store.seed("configmaps", map("a"), map("b"), {
    ...map("a"),
    metadata: { name: "a", namespace: "other" },
  });
  assert.deepEqual([all.seen, one.seen], [["ADDED a", "ADDED b", "ADDED a"], ["ADDED a"]]);
});

test("a watch from an expired revision gets an error and is closed, so its client relists", async () => {
  const { store, watch } = apiFixture();
  store.seed("configmaps", map("a"), map("b"));
  store.cache("configmaps").forgetHistory();
  const { seen, sink } = await watch(`${MAPS}&resourceVersion=2`);
  assert.deepEqual(
    [seen, sink.ended],
    [[`ERROR too old resource version: 2 (${store.revision})`], true],
  );
});

test("a streaming list ends with a bookmark, and then continues as a watch", async () => {
  const { store, watch } = apiFixture();
  store.seed("configmaps", map("a"));
  const { revision } = store;
  const { seen } = await watch(
    `${MAPS}&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true`,
  );
  store.seed("configmaps", map("b"));
  assert.deepEqual(seen, ["ADDED a", `BOOKMARK ${revision}`, "ADDED b"]);
});

test("a watch is closed after timeoutSeconds, with a final bookmark", async () => {
  const { store, clock, watch } = apiFixture();
  const { seen, sink } = await watch(
    `${MAPS}&timeoutSeconds=5&allowWatchBookmarks=true&resourceVersion=${store.revision}`,
  );
  await clock.advanceAsync(4_999);
  assert.equal(sink.ended, false);
  await clock.advanceAsync(1);
  assert.deepEqual(
    [seen, sink.ended, store.cache("configmaps").watchers],
    [[`BOOKMARK ${store.revision}`], true, 0],
  );
});

test("with a selector, an object that begins or ceases to match is added or deleted", async () => {
  const { store, watch } = apiFixture();
  store.seed("configmaps", map("a", "other"));
  const { seen } = await watch(`${MAPS}&labelSelector=app%3Dx`);
  store.seed("configmaps", map("a"), map("a"), map("a", "other"), map("a", "other"));
  assert.deepEqual(seen, ["ADDED a", "MODIFIED a", "DELETED a"]);
});

test("while a webhook converts an object, later changes wait and keep their order", async () => {
  const fixture = apiFixture();
  const webhook = serveHosts(fixture);
  fixture.store.seed(PREFIX, host("a"));
  webhook.open = false;
  const { seen } = await fixture.watch(HOSTS, address);
  fixture.store.seed(PREFIX, host("b"), host("a", 81), host("c"));
  fixture.store.unseed(PREFIX, "b", "ns");
  assert.deepEqual(seen, []);
  for (let i = 0; i < 2; i++) {
    webhook.respond();
    await flush();
  }
  assert.deepEqual(seen, [
    "ADDED a:80",
    "ADDED b:80",
    "MODIFIED a:81",
    "ADDED c:80",
    "DELETED b:80",
  ]);
  assert.deepEqual(webhook.sizes, [1, 4], "what came meanwhile is converted together");
});

test("a bookmark never promises events that the client hasn't got yet", async () => {
  const fixture = apiFixture();
  const webhook = serveHosts(fixture);
  const { seen } = await fixture.watch(
    `${HOSTS}&resourceVersion=${fixture.store.revision}&allowWatchBookmarks=true&timeoutSeconds=600`,
    address,
  );
  webhook.open = false;
  fixture.store.seed(PREFIX, host("a"));
  await fixture.clock.advanceAsync(60_000);
  assert.deepEqual(seen, []);
  webhook.respond();
  await flush();
  await fixture.clock.advanceAsync(60_000);
  assert.deepEqual(seen, ["ADDED a:80", `BOOKMARK ${fixture.store.revision}`]);
});

test("a watch whose objects can't be converted is closed", async () => {
  const fixture = apiFixture();
  const webhook = serveHosts(fixture);
  const { seen, sink } = await fixture.watch(HOSTS, address);
  webhook.convert = () => Promise.reject(new Error("no response"));
  fixture.store.seed(PREFIX, host("a"), host("b"));
  await flush();
  assert.deepEqual([seen, sink.ended, fixture.store.cache(PREFIX).watchers], [[], true, 0]);
});

test("a watch leaks nothing if its client is too slow while replaying missed changes", async () => {
  const { store, watch } = apiFixture();
  store.seed("configmaps", map("a"));
  const { revision } = store;
  store.seed("configmaps", map("b"), map("c"));
  const { sink } = await watch(`${MAPS}&resourceVersion=${revision}`, undefined, true);
  assert.deepEqual([sink.ended, store.cache("configmaps").watchers], [true, 0]);
});
