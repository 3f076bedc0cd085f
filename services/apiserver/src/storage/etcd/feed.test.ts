import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { RangeResponse, WatchResponse } from "@flotilla/rpc/gen/etcd/rpc.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { Feed, type FeedClient } from "./feed.ts";

const WAIT_MS = 5_000;

/** Starts a feed on a store at revision 10. Its watches deliver only what the test tells them to. */
async function started(t: TestContext) {
  const clock = new FakeClock();
  const store = { revision: 10, watches: [] as ((response: WatchResponse) => void)[] };
  const client: FeedClient = {
    range: async () => RangeResponse.create({ header: { revision: store.revision } }),
    watch(_, data) {
      store.watches.push(data);
      return { address: `member ${store.watches.length}`, cancel() {} };
    },
    failOver() {},
  };
  const feed = new Feed(client, clock, silentLogger, { load() {}, put() {}, remove() {}, reached() {} });
  await feed.start();
  t.after(() => feed.stop());
  const deliver = (modRevision: number) => store.watches.at(-1)!(WatchResponse.create({ events: [{ kv: { modRevision } }] }));
  const catchUp = () => feed.catchUp((revision) => feed.waitFor(revision, WAIT_MS));
  return { clock, store, feed, deliver, catchUp };
}

test("a client that waits for an invented revision doesn't disturb the watch", async (t) => {
  const { clock, store, feed } = await started(t);
  const reached = feed.waitFor(1_000_000, WAIT_MS);
  await clock.advanceAsync(WAIT_MS);
  assert.equal(await reached, false);
  assert.equal(store.watches.length, 1);
});

test("a watch that is behind is kept as long as it makes progress", async (t) => {
  const { clock, store, deliver, catchUp } = await started(t);
  store.revision = 15;
  const done = catchUp();
  for (let revision = 11; revision <= 15; revision++) {
    await clock.advanceAsync(250);
    deliver(revision);
  }
  await done;
  assert.equal(store.watches.length, 1);
});

test("a watch that stands still is opened again, and each further member gets more time", async (t) => {
  const { clock, store, feed, deliver, catchUp } = await started(t);
  store.revision = 11;
  const done = catchUp();
  await clock.advanceAsync(400);
  assert.equal(store.watches.length, 2);
  await clock.advanceAsync(500);
  assert.equal(store.watches.length, 2);
  await clock.advanceAsync(300);
  assert.equal(store.watches.length, 3);
  deliver(11);
  await done;
  assert.equal(feed.revision, 11);
});
