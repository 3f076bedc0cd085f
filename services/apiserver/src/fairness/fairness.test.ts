import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import type { Call } from "../request/call.ts";
import { Delivery } from "../request/delivery.ts";
import type { Reply } from "../request/reply.ts";
import { parseRequestInfo } from "../request/request-info.ts";
import { MemoryStore } from "../storage/testing/memory-store.ts";
import { dumpPage } from "./dump.ts";
import { FlowController } from "./fairness.ts";
import { RetryAfter } from "./retry-after.ts";
import { deal } from "./shuffle-shard.ts";
import { WorkEstimator } from "./work-estimator.ts";

const REPLY: Reply = { type: "document", code: 200, contentType: "text/plain", body: "" };
const SEATS = 20;

function setup(seats = SEATS) {
  const clock = new FakeClock();
  const store = new MemoryStore();
  const caches = {
    flowSchemas: store.cache("flowschemas"),
    priorityLevels: store.cache("prioritylevelconfigurations"),
  };
  const estimator = new WorkEstimator(() => ({ size: 1000, bytes: 5_000_000 }));
  const config = { seats, requestTimeoutMs: 4000 };
  return { clock, store, fairness: new FlowController({ clock, ...caches, estimator }, config) };
}

const createLevel = (name: string, limited: object) => ({
  metadata: { name },
  spec: { type: "Limited", limited },
});
const queueing = (queues: number, handSize = 1, queueLengthLimit = 50) => ({
  nominalConcurrencyShares: 10,
  limitResponse: { type: "Queue", queuing: { queues, handSize, queueLengthLimit } },
});
const createFlowSchema = (name: string, level: string, rules: object[] = EVERYTHING) => ({
  metadata: { name },
  spec: {
    priorityLevelConfiguration: { name: level },
    matchingPrecedence: 50,
    distinguisherMethod: { type: "ByUser" },
    rules,
  },
});
const EVERYTHING = [
  {
    subjects: [{ kind: "Group", group: { name: "*" } }],
    resourceRules: [
      { verbs: ["*"], apiGroups: ["*"], resources: ["*"], clusterScope: true, namespaces: ["*"] },
    ],
  },
];

function createCall(
  user: string,
  path = "/api/v1/namespaces/a/pods/x",
  groups = ["system:authenticated"],
  query = "",
): Call {
  const search = new URLSearchParams(query);
  return {
    info: parseRequestInfo("GET", path, search),
    query: search,
    user: { name: user, groups },
    responseHeaders: {},
    signal: new AbortController().signal,
  } as unknown as Call;
}

/** Sends requests that block until the test releases them. */
class BlockingRequests {
  readonly started: string[] = [];
  readonly failed: string[] = [];
  private readonly ends: (() => void)[] = [];
  private readonly fairness: FlowController;

  constructor(fairness: FlowController) {
    this.fairness = fairness;
  }

  send(user: string, call = createCall(user)): void {
    const work = () =>
      new Promise<Reply>((resolve) => {
        this.started.push(user);
        this.ends.push(() => resolve(REPLY));
      });
    this.fairness
      .run(call, work)
      .catch((error: Error) => this.failed.push(`${user}: ${error.message}`));
  }

  async finish(count: number): Promise<void> {
    for (const end of this.ends.splice(0, count)) end();
    await nextTick();
  }
}

const nextTick = () => new Promise((resolve) => setImmediate(resolve));
const count = (users: string[], user: string) => users.filter((one) => one === user).length;

test("a client that sends too many requests doesn't starve another client of the same level", async () => {
  const { fairness } = setup(150);
  const blocking = new BlockingRequests(fairness);
  for (let i = 0; i < 400; i++) blocking.send("flood");
  await nextTick();
  const running = blocking.started.length;
  assert.ok(running < SEATS + 1, `${running} run at once`);
  assert.ok(blocking.failed.length > 0, "the flood's own queues overflow");
  for (let i = 0; i < 5; i++) blocking.send("calm");
  await nextTick();
  assert.equal(
    blocking.failed.filter((line) => line.startsWith("calm")).length,
    0,
    "calm is never rejected",
  );
  await blocking.finish(running);
  await blocking.finish(running);
  assert.equal(count(blocking.started, "calm"), 5, "calm is dispatched within two rounds");
});

test("each level keeps seats that no other level may use", async () => {
  const { fairness } = setup(100);
  const blocking = new BlockingRequests(fairness);
  for (let i = 0; i < 300; i++) blocking.send("flood");
  blocking.send(
    "node",
    createCall("system:node:a", "/api/v1/nodes/a", ["system:nodes", "system:authenticated"]),
  );
  blocking.send("admin", createCall("admin", "/api/v1/nodes/a", ["system:masters"]));
  await nextTick();
  assert.deepEqual([count(blocking.started, "node"), count(blocking.started, "admin")], [1, 1]);
  const seats = [...fairness.levels.values()].reduce((sum, level) => sum + level.seatsRunning, 0);
  assert.ok(seats <= 100, `${seats} seats are taken`);
});

test("a level without queues rejects requests that find no free seat", async () => {
  const { fairness } = setup(10);
  const blocking = new BlockingRequests(fairness);
  for (let i = 0; i < 20; i++) blocking.send("nobody", createCall("nobody", undefined, []));
  await nextTick();
  assert.ok(blocking.started.length < 10);
  assert.equal(blocking.started.length + blocking.failed.length, 20);
  assert.match(blocking.failed[0]!, /Too many requests, please try again later\./);
});

test("a request that waits too long is rejected, and a canceled request leaves its queue", async () => {
  const { clock, fairness } = setup(10);
  const blocking = new BlockingRequests(fairness);
  for (let i = 0; i < 20; i++) blocking.send("a");
  await nextTick();
  const running = blocking.started.length;
  clock.advance(1001);
  await nextTick();
  assert.equal(blocking.failed.length, 20 - running);
  await blocking.finish(running);
  for (const level of fairness.levels.values()) {
    assert.deepEqual([level.seatsRunning, level.waitingCount], [0, 0]);
  }
});

test("a list takes a seat for each 100 kB that it holds in memory", async () => {
  const { fairness } = setup(600);
  const taken = async (query: string) => {
    let seats = 0;
    const groups = ["system:authenticated", "system:serviceaccounts"];
    await fairness.run(createCall("a", "/api/v1/pods", groups, query), async () => {
      seats = [...fairness.levels.values()].reduce((sum, level) => sum + level.seatsRunning, 0);
      return REPLY;
    });
    return seats;
  };
  assert.deepEqual(
    [
      await taken(""),
      await taken("limit=50"),
      await taken("fieldSelector=metadata.name%3Da"),
      await taken("limit=500&continue=a"),
      await taken("limit=50&continue=a&labelSelector=a"),
      await taken("watch=1"),
      await taken("watch=1&resourceVersion=7"),
    ],
    [10, 3, 1, 25, 25, 10, 1],
  );
});

test("a request keeps its seats until its response has been sent", async () => {
  const { fairness } = setup();
  const delivery = new Delivery();
  await fairness.run({ ...createCall("a"), delivery }, async () => REPLY);
  const level = fairness.levels.get("global-default")!;
  assert.equal(level.seatsRunning, 1);
  delivery.finish();
  assert.equal(level.seatsRunning, 0);
});

test("wide requests that hang starve the other clients of their level, as upstream", async () => {
  const { clock, fairness } = setup(600);
  const blocking = new BlockingRequests(fairness);
  for (let i = 0; i < 100; i++) blocking.send("agent", createCall("agent", "/api/v1/pods"));
  await clock.advanceAsync(100);
  const level = fairness.levels.get("global-default")!;
  level.currentLimit = level.seatsRunning + 1;

  blocking.send("neighbor");
  await clock.advanceAsync(100);
  assert.equal(count(blocking.started, "neighbor"), 0);
});

test("a write takes seats for the watches that get its event", () => {
  const estimator = new WorkEstimator(() => undefined);
  const closing = new AbortController();
  const watch = (count: number, path: string, query = "") => {
    const call = { ...createCall("a", path, [], `watch=1&${query}`), signal: closing.signal };
    for (let i = 0; i < count; i++) estimator.addWatch(call);
  };
  watch(150, "/api/v1/pods");
  watch(50, "/api/v1/namespaces/a/pods", "fieldSelector=metadata.name%3Dx");
  watch(500, "/api/v1/namespaces/b/pods");
  watch(500, "/api/v1/pods", "fieldSelector=spec.nodeName%3Dworker1");

  const call = createCall("a");
  const write = { ...call, info: { ...call.info, verb: "update" } };
  const estimate = () => Object.values(estimator.estimate(write, 30));
  assert.deepEqual(estimate(), [1, 10, 10]);
  closing.abort();
  assert.deepEqual(estimate(), [1, 0, 0]);
});

test("a busy level borrows idle seats after ten seconds, and returns them as they are needed", async (t) => {
  const { clock, fairness } = setup(600);
  fairness.start();
  t.after(() => fairness.stop());
  const blocking = new BlockingRequests(fairness);
  const flood = async (user: string, groups: string[]) => {
    await clock.advanceAsync(9500);
    for (let i = 0; i < 300; i++) blocking.send(user, createCall(user, undefined, groups));
    await clock.advanceAsync(500);
  };
  const level = (name: string) => fairness.levels.get(name)!;

  await flood("a", ["system:authenticated"]);
  const busy = level("global-default");
  assert.ok(busy.currentLimit > busy.limits.nominal, `${busy.currentLimit}`);
  assert.ok(level("workload-low").currentLimit < level("workload-low").limits.nominal);

  await flood("b", ["system:authenticated", "system:serviceaccounts"]);
  assert.ok(level("workload-low").currentLimit >= level("workload-low").limits.nominal);
  for (const { currentLimit, limits } of fairness.levels.values()) {
    assert.ok(currentLimit >= limits.lower);
  }
});

test("Retry-After doubles while many requests are rejected, and then shrinks", () => {
  const retryAfter = new RetryAfter();
  const rejectMany = (second: number) =>
    Array.from({ length: 10 }, () => retryAfter.next(1000 * second))[0];
  assert.deepEqual([0, 1, 2, 3, 4, 5, 6, 7].map(rejectMany), [1, 2, 2, 4, 4, 4, 4, 8]);
  assert.deepEqual([retryAfter.next(60_000), retryAfter.next(70_000)], [7, 6]);
});

test("a hand consists of different queues, and two flows rarely have the same hand", () => {
  const hands = Array.from({ length: 200 }, (_, i) => deal(`flow-${i}`, 64, 6));
  for (const hand of hands) {
    assert.equal(new Set(hand).size, 6);
    assert.ok(hand.every((card) => card >= 0 && card < 64));
  }
  const used = new Set(hands.flat());
  assert.ok(used.size > 60, `${used.size} of 64 queues are used`);
  const same = hands.slice(1).filter((hand) => hand.every((card) => hands[0]!.includes(card)));
  assert.deepEqual(same, []);
});

test("a level's queues may change while requests wait in them", async () => {
  for (const [what, changed] of [
    ["fewer queues", queueing(1)],
    ["more queues", queueing(512)],
    ["none at all", { nominalConcurrencyShares: 10, limitResponse: { type: "Reject" } }],
  ] as const) {
    const { fairness, store } = setup(10);
    store.seed("prioritylevelconfigurations", createLevel("mine", queueing(64)));
    store.seed("flowschemas", createFlowSchema("all", "mine"));
    const blocking = new BlockingRequests(fairness);
    for (let i = 0; i < 60; i++) blocking.send(`user-${i}`);
    await nextTick();
    const running = blocking.started.length;
    assert.ok(running > 0 && running < 60, what);
    store.seed("prioritylevelconfigurations", createLevel("mine", changed));
    for (let i = 0; i < 60; i++) await blocking.finish(1);
    assert.deepEqual([blocking.started.length, blocking.failed], [60, []], what);
  }
});

test("a deleted level finishes its requests and then disappears", async () => {
  const { fairness, store } = setup(10);
  store.seed("prioritylevelconfigurations", createLevel("mine", queueing(8)));
  store.seed("flowschemas", createFlowSchema("all", "mine"));
  const blocking = new BlockingRequests(fairness);
  for (let i = 0; i < 20; i++) blocking.send("a");
  await nextTick();
  store.unseed("prioritylevelconfigurations", "mine");
  blocking.send("b");
  assert.equal(fairness.levels.get("mine")!.quiescing, true);
  for (let i = 0; i < 21; i++) await blocking.finish(1);
  assert.equal(blocking.started.length, 21);
  assert.equal(fairness.levels.has("mine"), false);
});

test("mandatory objects apply even if they are deleted, and a subject without a name matches no user", async () => {
  const { fairness, store } = setup(10);
  store.seed("prioritylevelconfigurations", createLevel("mine", queueing(8)));
  const subjects = [{ kind: "User" }, { kind: "Group" }, { kind: "ServiceAccount" }];
  store.seed(
    "flowschemas",
    createFlowSchema("broken", "mine", [{ ...EVERYTHING[0], subjects }, {}]),
    createFlowSchema("dangling", "nowhere"),
  );
  const blocking = new BlockingRequests(fairness);
  for (let i = 0; i < 30; i++) {
    blocking.send("admin", createCall("admin", undefined, ["system:masters"]));
  }
  blocking.send("jane");
  await nextTick();
  assert.deepEqual([count(blocking.started, "admin"), count(blocking.started, "jane")], [30, 1]);
  assert.equal(fairness.levels.get("catch-all")!.running, 1);
});

test("a level with millions of queues keeps only those in use", async () => {
  const { fairness, store } = setup(10);
  store.seed("prioritylevelconfigurations", createLevel("mine", queueing(10_000_000, 2)));
  store.seed("flowschemas", createFlowSchema("all", "mine"));
  const blocking = new BlockingRequests(fairness);
  for (let i = 0; i < 200; i++) blocking.send(`user-${i}`);
  await nextTick();
  const level = fairness.levels.get("mine")!;
  assert.ok(level.queues.size > 150 && level.queues.size <= 200, `${level.queues.size}`);
  for (let i = 0; i < 200; i++) await blocking.finish(1);
  assert.deepEqual([blocking.started.length, level.queues.size], [200, 0]);
});

test("if one user floods a level, the requests of another user still wait only briefly", async () => {
  const { clock, fairness, store } = setup(4);
  store.seed("prioritylevelconfigurations", createLevel("mine", queueing(64, 2, 10)));
  store.seed("flowschemas", createFlowSchema("all", "mine"));

  const waits: number[] = [];
  const serve = (user: string, note?: (ms: number) => void) => {
    const sentMs = clock.monotonic();
    return fairness
      .run(createCall(user), async () => {
        note?.(clock.monotonic() - sentMs);
        await sleep(clock, 10);
        return REPLY;
      })
      .catch(() => REPLY);
  };

  let stop = false;
  // 40 connections of the same user. Each sends its next request as soon as the previous one
  // completes.
  const flood = Array.from({ length: 40 }, async () => {
    while (!stop) {
      await serve("flood");
      await sleep(clock, 1);
    }
  });
  for (let i = 0; i < 10; i++) {
    void serve("calm", (ms) => waits.push(ms));
    await clock.advanceAsync(30);
  }

  stop = true;
  await clock.advanceAsync(200);
  await Promise.all(flood);

  const worst = Math.max(...waits);
  assert.equal(waits.length, 10, "calm is always served");
  assert.ok(worst <= 20, `calm waits ${worst} ms at most, a request takes 10 ms`);
  assert.ok(fairness.levels.get("mine")!.rejected.get("queue-full")! > 0, "the flood is rejected");
});

test("the debug endpoints list levels, queues and waiting requests", async () => {
  const { fairness, store } = setup(10);
  store.seed("prioritylevelconfigurations", createLevel("mine", queueing(2)));
  store.seed("flowschemas", createFlowSchema("all", "mine"));

  const blocking = new BlockingRequests(fairness);
  for (let i = 0; i < 12; i++) blocking.send("jane");
  blocking.send("admin", createCall("admin", undefined, ["system:masters"]));
  await nextTick();
  const running = count(blocking.started, "jane");

  const page = (name: string, query = "") => {
    const path = `/debug/api_priority_and_fairness/${name}`;
    const reply = dumpPage(fairness, createCall("x", path, [], query));
    return reply?.type === "document"
      ? String(reply.body)
          .trimEnd()
          .split("\n")
          .map((line) => line.split(/,\s*/))
      : undefined;
  };

  const levels = page("dump_priority_levels")!;
  assert.deepEqual(levels[0]!.slice(0, 5), [
    "PriorityLevelName",
    "ActiveQueues",
    "IsIdle",
    "IsQuiescing",
    "WaitingRequests",
  ]);
  const line = (name: string) => levels.find(([first]) => first === name)!;
  assert.deepEqual(line("mine").slice(1), [
    "1",
    "false",
    "false",
    `${12 - running}`,
    `${running}`,
    `${running}`,
    "0",
    "0",
    "0",
  ]);
  assert.deepEqual(line("exempt").slice(1), ["0", "false", "false", "0", "1", "1", "0", "0", "0"]);

  const queues = page("dump_queues")!.filter(([name]) => name === "mine");
  assert.equal(queues.length, 2);
  assert.deepEqual(queues.map(([, , pending]) => Number(pending)).sort(), [0, 12 - running]);

  const [, first] = page("dump_requests", "includeRequestDetails=1")!;
  assert.deepEqual(
    [first![0], first![1], first![4], first![9], first![10]],
    ["mine", "all", "jane", "jane", "get"],
  );
  assert.equal(page("dump_nothing"), undefined);
});

test("a request's statistics have its time in the queue, and whether it was rejected", async () => {
  const { clock, fairness } = setup(10);
  const blocking = new BlockingRequests(fairness);
  const calls = Array.from({ length: 20 }, () => ({
    ...createCall("a"),
    stats: { waitedMs: 0, isThrottled: false },
  }));
  for (const call of calls) blocking.send("a", call);
  await nextTick();
  clock.advance(300);
  await blocking.finish(1);
  clock.advance(700);
  await nextTick();
  const outcomes = new Set(calls.map(({ stats }) => `${stats.waitedMs} ${stats.isThrottled}`));
  assert.deepEqual([...outcomes].sort(), ["0 false", "1000 true", "300 false"]);
});
