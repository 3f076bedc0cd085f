import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import * as cri from "@flotilla/rpc/cri";
import { FakeClock } from "@flotilla/testing";
import { FakeRuntime } from "../testing/fake-runtime.ts";
import { LABEL } from "./labels.ts";
import { runPleg } from "./pleg.ts";
import { PodCache } from "./pod-cache.ts";

const nextTick = () => new Promise((resolve) => setImmediate(resolve));

/** Runs the generator with one pod whose only container runs. */
async function setUp(hasEvents: boolean) {
  const clock = new FakeClock();
  const runtime = new FakeRuntime();
  runtime.hasEvents = hasEvents;
  const podCache = new PodCache(runtime, clock);

  const labels = { [LABEL.podUid]: "u" };
  const sandbox = await runtime.runPodSandbox(
    cri.PodSandboxConfig.create({ metadata: { name: "web", uid: "u" }, labels }),
    "",
  );
  const id = await runtime.createContainer(
    sandbox,
    cri.ContainerConfig.create({ metadata: { name: "c" }, labels }),
  );
  await runtime.startContainer(id);

  const changes: string[] = [];
  let lists = 0;
  const end = new AbortController();
  const done = runPleg(
    { clock, log: silentLogger, podCache, runtime },
    (uid) => changes.push(uid),
    () => lists++,
    end.signal,
  );

  const pass = async (seconds: number) => {
    const before = lists;
    for (let i = 0; i < seconds * 10; i++) {
      clock.advance(100);
      await nextTick();
    }
    return lists - before;
  };

  const stop = async () => {
    end.abort();
    await done;
  };

  await pass(3);
  changes.length = 0;
  return { runtime, changes, id, pass, stop };
}

test("with runtime events, relists are rare, but immediate when a container exits", async () => {
  const { runtime, changes, id, pass, stop } = await setUp(true);
  assert.ok((await pass(30)) <= 3);
  runtime.exit(id, 1);
  await nextTick();
  assert.deepEqual(changes, ["u"]);
  await stop();
});

test("without events the pods are listed once a second", async () => {
  const { runtime, changes, id, pass, stop } = await setUp(false);
  assert.equal(await pass(10), 10);
  runtime.exit(id, 1);
  await pass(1);
  assert.deepEqual(changes, ["u"]);
  await stop();
});

test("when the stream of events breaks, the pods are listed immediately and every second until it is reliable again", async () => {
  const { runtime, changes, id, pass, stop } = await setUp(true);
  runtime.breakEvents();
  runtime.exit(id, 1); // no event is delivered
  await nextTick();
  assert.deepEqual(changes, ["u"]);
  const lists = await pass(20);
  assert.ok(lists >= 2 && lists <= 4, `${lists} lists`);
  await stop();
});
