// Compares what reports say about a workload with what its database has really done. Throughout,
// the API says that all pods are Ready.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Pods } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import type { Invocation, ModelName } from "@flotilla/checkers";
import { summary } from "../report/text.ts";
import { SimulatedCluster } from "../testing/simulated-cluster.ts";
import type { ProcessOutput } from "../workloads/client.ts";

const MODELS: ModelName[] = ["set", "register", "counter", "queue"];
const FAULT_MS = 5000;
/** The time between two operations of a client. */
const PERIOD_MS = 200;
const REPLICAS = { replicas: { labelSelector: "app=db" } };

type Request = Invocation & { index: number; replica?: string };
type Lists = Map<string, number[]>;

/**
 * Three servers. Each key is a list, of which a register shows the last element and a counter the
 * length.
 */
class Database {
  readonly cluster = new SimulatedCluster();
  readonly data: Lists = new Map();
  /** The data of db-2 while it doesn't replicate. */
  frozen: Lists | undefined;
  /** Whether client 1 makes its final reads from db-2. */
  isPinned = false;
  /** Returns a completion to print instead of performing the request. */
  intercept: (request: Request) => object | "crash" | undefined = () => undefined;
  /** The time until which requests wait. */
  pausedUntilMs = 0;
  readonly writes = { ok: 0, fail: 0, info: 0 };
  private readonly model: ModelName;

  constructor(model: ModelName) {
    this.model = model;
    for (const i of [0, 1, 2]) {
      const status = {
        phase: "Running",
        podIP: `10.0.0.${i}`,
        conditions: [{ type: "Ready", status: "True" }],
      };
      this.cluster.seed(Pods, {
        metadata: { name: `db-${i}`, namespace: "default", labels: { app: "db" } },
        status,
      });
    }
  }

  async run(workload: object = {}, spec: object = {}) {
    const { cluster, model } = this;
    const spawnOnNode = async (node: string, _command: string[], output: ProcessOutput) => ({
      write: (line: string) =>
        cluster.later(Math.max(1, this.pausedUntilMs - cluster.clock.monotonic()), () =>
          this.respond(JSON.parse(line), node, output),
        ),
      close: () => {},
    });
    const podChaos = {
      action: "pod-pause",
      mode: "all",
      selector: { pods: { default: ["web-1"] } },
    };
    const faults = {
      entry: "f",
      templates: [{ name: "f", templateType: "PodChaos", deadline: `${FAULT_MS}ms`, podChaos }],
    };
    const workloads = [
      {
        name: "w",
        model,
        perSecond: 10,
        nodes: ["cp1", "worker1"],
        image: "c",
        command: ["c"],
        ...workload,
      },
    ];

    const outcome = await cluster.run(
      { workloads, faults, expect: { recovery: "30s" }, ...spec },
      { workloadHost: { ...cluster.database.host(), spawnOnNode } },
    );
    return { text: summary(outcome), ...(outcome.runs[0] ?? assert.fail()) };
  }

  apply({ f, key, value }: Request, lists = this.data): unknown {
    const list = lists.get(key) ?? [];
    lists.set(key, list);
    if (f === "dequeue") return list.shift() ?? null;
    if (f !== "read") return list.push(Number(value));
    return { set: list, queue: list, counter: list.length, register: list.at(-1) ?? null }[
      this.model
    ];
  }

  private respond(request: Request, node: string, output: ProcessOutput): void {
    const { index, replica, final, value } = request;
    const isOnFrozen = replica === "10.0.0.2" || (this.isPinned && final && node === "worker1");
    const result = this.intercept(request) ?? {
      value: this.apply(request, isOnFrozen ? this.frozen : this.data),
    };
    if (result === "crash") {
      output.stderr("ReferenceError: db is not defined\n");
      output.closed("exit code 1");
      return;
    }

    const completion = { type: "ok" as keyof Database["writes"], index, node: replica, ...result };
    if (value !== null) this.writes[completion.type]++;
    output.stdout(`${JSON.stringify(completion)}\n`);
  }
}

const assertNear = (actualMs: number | undefined, expectedMs: number, toleranceMs = PERIOD_MS) =>
  assert.ok(
    Math.abs(Number(actualMs) - expectedMs) <= toleranceMs,
    `${actualMs} ms instead of ${expectedMs} ms`,
  );

for (const model of MODELS) {
  test(`${model}: a Ready replica that lacks writes fails the experiment by name, even on a busy host`, async () => {
    const db = Object.assign(new Database(model), { frozen: new Map() });
    db.cluster.runnable = 100;
    let backlog = 0;
    db.intercept = ({ replica, key }) =>
      void (backlog = replica ? (db.data.get(key)?.length ?? 0) : backlog);

    const { text, metrics } = await db.run(REPLICAS);
    assert.match(
      text,
      new RegExp(
        `^FAILED: db-2 did not converge \\(${backlog} acknowledged writes behind db-[01]\\)`,
      ),
    );
    assert.equal(metrics.dataLoss, undefined);
  });

  test(`${model}: a replica may catch up within the time for recovery`, async () => {
    const db = new Database(model);
    db.frozen = new Map();
    db.cluster.onFault = () => db.cluster.later(FAULT_MS + 25_000, () => (db.frozen = undefined));

    const { text, workloads } = await db.run(REPLICAS);
    assert.match(text, /^PASSED.*read back through 2 clients and from db-0, db-1, db-2/s);
    assert.equal(workloads[0]?.history.filter(({ replica }) => replica).length, 3);
  });

  test(`${model}: a client whose server lacks writes fails the experiment by name`, async () => {
    const db = Object.assign(new Database(model), { frozen: new Map(), isPinned: true });
    assert.match((await db.run()).text, /^FAILED: client 1 did not converge/);
  });

  test(`${model}: downtime is as long as the server was frozen, whichever operation the client waits for`, async () => {
    const db = new Database(model);
    db.cluster.onFault = () => (db.pausedUntilMs = db.cluster.clock.monotonic() + 4000);
    for (const seed of [1, 2, 3, 4]) {
      assertNear((await db.run({ clients: 1 }, { seed })).metrics.downtime, 4000);
    }
  });
}

test("a replica that can't be read or found, or a client that ignores which one to read, is no evidence", async () => {
  const db = new Database("set");
  db.intercept = ({ replica }) =>
    replica === "10.0.0.1" ? { type: "fail", error: "refused" } : undefined;
  assert.match(
    (await db.run(REPLICAS)).text,
    /^INCONCLUSIVE: workload w: the final read of db-1 did not succeed: read failed: refused/,
  );

  db.intercept = (request) => ({ value: db.apply(request), node: undefined });
  assert.match(
    (await db.run(REPLICAS)).text,
    /^INCONCLUSIVE: .*violated the protocol: expected the node 10\.0\.0\.\d/,
  );
  assert.match(
    (await db.run({ replicas: { labelSelector: "app=typo" } })).text,
    /^INCONCLUSIVE: .*no pod was found/,
  );
});

test("the numbers of writes, their anomalies and the window of lost data are the database's own", async () => {
  const db = new Database("set");
  const lostAtMs: number[] = [];
  const planted = { duplicated: 0, resurrected: 0 };
  db.intercept = (request) => {
    if (db.cluster.state !== "faulty") return undefined;
    const fate = Number(request.value) % 7;
    if (fate === 0) return { type: "info" };
    if (fate > 3) {
      lostAtMs.push(db.cluster.clock.monotonic());
      return {};
    }

    db.apply(request);
    planted[fate === 1 ? "resurrected" : "duplicated"]++;
    return fate === 1 ? { type: "fail" } : undefined;
  };

  const { text, metrics, workloads } = await db.run(REPLICAS);
  assert.match(
    text,
    new RegExp(`^FAILED: ${lostAtMs.length} of ${db.writes.ok} acknowledged writes were lost`),
  );
  assert.match(
    text,
    new RegExp(
      ` ${planted.resurrected} writes were reported as failed.* ${planted.duplicated} writes were applied`,
      "s",
    ),
  );
  assert.deepEqual(workloads[0]?.writes, db.writes);
  assert.equal(metrics.failedRequests, db.writes.fail + db.writes.info);
  assert.equal(metrics.dataLoss, Math.max(...lostAtMs) - Math.min(...lostAtMs));
});

test("the time with two primaries is the database's own", async () => {
  const db = new Database("set");
  db.intercept = (request) => {
    const server = { untouched: 0, faulty: Number(request.value) % 2, healed: 1 }[db.cluster.state];
    return { value: db.apply(request), node: `10.0.0.${server}`, term: `${server}` };
  };

  const [{ summary, period } = assert.fail()] =
    (await db.run({ singlePrimary: true })).workloads[0]?.anomalies ?? [];
  assert.match(summary, /^db-0 and db-1 both acknowledged/);
  assertNear(period && period.toMs - period.fromMs, FAULT_MS);
});

test("the number and age of stale reads are the database's own, and a register claims no RPO", async () => {
  const db = new Database("register");
  assert.equal((await db.run()).metrics.dataLoss, undefined);

  let firstWriteMs: number | undefined;
  const agesMs: number[] = [];
  db.intercept = ({ f }) => {
    const nowMs = db.cluster.clock.monotonic();
    if (f === "write") firstWriteMs ??= nowMs;
    if (f === "write" || db.cluster.state !== "faulty") return undefined;
    agesMs.push(nowMs - Number(firstWriteMs));
    return { value: null };
  };
  const age = (await db.run()).text.match(
    new RegExp(`^FAILED: ${agesMs.length} of \\d+ reads returned data that was up to (\\S+) s`),
  );
  assertNear(1000 * Number(age?.[1]), Math.max(...agesMs), 100);
});

test("the steady state isn't restored while a workload fails, although all probes succeed", async () => {
  const db = new Database("set");
  let brokenUntilMs = 0;
  db.cluster.onFault = () => (brokenUntilMs = db.cluster.clock.monotonic() + 12_000);
  db.intercept = () =>
    db.cluster.clock.monotonic() < brokenUntilMs ? { type: "fail" } : undefined;

  const { metrics } = await db.run();
  for (const name of ["recovery", "downtime", "longestGap"] as const) {
    assertNear(metrics[name], 12_000);
  }
});

test("downtime between the steady state and the first fault counts", async () => {
  const db = new Database("set");
  db.intercept = ({ index, final }) =>
    index > 4 && index <= 9 && !final ? { type: "fail" } : undefined;
  assertNear((await db.run()).metrics.downtime, 5 * PERIOD_MS);
});

test("a queue with unknown outcomes only passes if every acknowledged message was delivered", async () => {
  const db = new Database("queue");
  db.intercept = () => (db.cluster.state === "faulty" ? { type: "info" } : undefined);
  assert.match((await db.run()).text, /^PASSED/);

  let lost = 0;
  db.cluster.onFault = () =>
    (lost = [...db.data.values()].flatMap((list) => list.splice(0)).length);
  const { text, metrics } = await db.run({ perSecond: 50 });
  assert.match(
    text,
    new RegExp(
      `^INCONCLUSIVE: workload w: ${lost} acknowledged messages were never delivered; \\d+ dequeues with an unknown`,
    ),
  );
  assert.equal(metrics.dataLoss, undefined);
});

test("a database that only serves reads has not recovered, although its writes often conflicted before", async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const db = new Database("register");
    const random = seededRandom(seed);
    db.intercept = ({ f }) => {
      const rate = db.cluster.state === "untouched" ? 0.5 : 1;
      return f !== "read" && random.next() < rate ? { type: "fail", error: "conflict" } : undefined;
    };

    assert.match(
      (await db.run({ perSecond: 20 }, { seed })).text,
      /^FAILED: workload w still fails/,
      `seed ${seed}`,
    );
  }
});

test("a workload has recovered if it fails no more often and no differently than before the fault", async () => {
  const runWith = async (seed: number, rateAfter: number, errorAfter = "conflict") => {
    const db = new Database("counter");
    const random = seededRandom(seed);
    db.intercept = ({ index }) => {
      const [rate, error] =
        db.cluster.state === "untouched" ? [0.25, "conflict"] : [rateAfter, errorAfter];
      return random.next() < rate
        ? { type: "fail", error: `${error} in transaction ${index}` }
        : undefined;
    };
    return (await db.run({ perSecond: 20 })).text;
  };

  for (const seed of [1, 2, 3]) {
    assert.match(await runWith(seed, 0.25), /^PASSED/);
    assert.match(await runWith(seed, 0.8), /^FAILED: workload w still fails/);
    assert.match(await runWith(seed, 0.25, "disk full"), /^FAILED: workload w still fails/);
  }
});

test("a client's crash is the headline, also on a busy host", async () => {
  for (const state of ["untouched", "healed"]) {
    const db = new Database("set");
    db.cluster.runnable = 100;
    db.intercept = () => (db.cluster.state === state ? "crash" : undefined);
    assert.match(
      (await db.run()).text,
      /^INCONCLUSIVE: workload w: client 0 crashed \(exit code 1\): ReferenceError/,
    );
  }
});
