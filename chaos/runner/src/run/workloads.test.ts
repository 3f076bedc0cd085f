// Whole experiments with workloads and checks, in virtual time. tests/e2e/databases runs them
// against real servers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Jobs, Pods, Secrets } from "@flotilla/api";
import { toHtml } from "../report/html.ts";
import { toJson, toJUnit } from "../report/machine-readable.ts";
import { toMarkdown } from "../report/markdown.ts";
import { summary } from "../report/text.ts";
import { SimulatedCluster } from "../testing/simulated-cluster.ts";
import type { Behavior } from "../testing/simulated-database.ts";

const workload = { name: "writes", perSecond: 4, image: "client", command: ["client"] };
const physicalmachineChaos = { action: "power-off", mode: "one", address: ["worker1"] };
const faults = {
  entry: "off",
  templates: [
    { name: "off", templateType: "PhysicalMachineChaos", deadline: "5s", physicalmachineChaos },
  ],
};

const run = (cluster: SimulatedCluster, spec: object = {}) =>
  cluster.run({ workloads: [workload], faults, expect: { recovery: "30s" }, ...spec });

/** A cluster whose database behaves like this while the fault lasts. */
function duringFault(behavior: Behavior): SimulatedCluster {
  const cluster = new SimulatedCluster();
  cluster.database.behavior = () => (cluster.state === "faulty" ? behavior : "work");
  return cluster;
}

const renderReports = (outcome: Awaited<ReturnType<typeof run>>) => ({
  text: summary(outcome),
  html: toHtml(outcome, [], ""),
  markdown: toMarkdown(outcome, []),
  junit: toJUnit(outcome),
  json: toJson(outcome, ""),
});

test("lost writes are the headline of every report, followed by the operations, however busy the host is", async () => {
  const cluster = Object.assign(duringFault("lose"), { runnable: 100 });
  const outcome = await run(cluster);
  assert.ok(outcome.runs[0]?.load.isBusy);
  const headline = "20 of \\d+ acknowledged writes were lost when worker1 lost power";
  const { text, html, markdown, junit, json } = renderReports(outcome);
  assert.match(
    text,
    new RegExp(`^FAILED: ${headline}\n.*client \\d +add \\d+ +ok, but lost\n.*… 14 more`, "s"),
  );
  assert.match(html, new RegExp(`<h1 class="">${headline}</h1>.*<td>add \\d+</td>`, "s"));
  assert.match(
    markdown,
    new RegExp(
      `^## FAILED: ${headline}\n.*window of lost data \\(RPO\\) \\| 4\\.5 s.*add \\d+`,
      "s",
    ),
  );
  assert.match(junit, new RegExp(`<failure message="failed">${headline}.*add \\d+`, "s"));
  assert.equal(JSON.parse(json).runs[0].workloads[0].anomalies[0].operations.length, 20);
});

for (const behavior of ["hang", "crash"] as const) {
  test(`the writes of a client that is lost (${behavior}) have an unknown outcome, and a new process takes over`, async () => {
    const { verdict, reasons, runs } = await run(duringFault(behavior));
    assert.deepEqual([verdict, reasons], ["passed", []]);
    assert.ok((runs[0]?.workloads[0]?.writes.info ?? 0) >= 2);
  });
}

test("a client's pod that a fault deletes is created again, and nothing is left in the end", async () => {
  const cluster = duringFault("crash");
  const clients = () =>
    cluster.api.all(Pods).filter(({ metadata }) => metadata.name?.startsWith("flotilla-"));
  cluster.onFault = () => {
    for (const { metadata } of clients()) {
      void cluster.api.delete(Pods, metadata.name ?? "", {
        namespace: "default",
        gracePeriodSeconds: 0,
      });
    }
  };
  assert.equal((await run(cluster)).verdict, "passed");
  assert.deepEqual([clients(), cluster.api.all(Secrets)], [[], []]);
});

test("inconclusive: a client answers another invocation", async () => {
  const { verdict, reasons } = await run(duringFault("misnumber"));
  assert.match(
    reasons.join(),
    /workload writes: its client violated the protocol: expected the index \d+/,
  );
  assert.equal(verdict, "inconclusive");
});

test("inconclusive: the final read fails", async () => {
  const cluster = new SimulatedCluster();
  cluster.database.behavior = (f) => (f === "read" ? "refuse" : "lose");
  const { verdict, reasons } = await run(cluster);
  assert.match(reasons.join(), /no final read succeeded.*read failed: read-only/);
  assert.equal(verdict, "inconclusive");
});

test("inconclusive: a database loses everything, in a run that is shorter than the limit for dataLoss", async () => {
  const cluster = new SimulatedCluster();
  cluster.database.behavior = () => (cluster.state === "untouched" ? "lose" : "work");
  const { verdict, reasons } = await run(cluster, { expect: { recovery: "30s", dataLoss: "10s" } });
  assert.match(reasons.join(), /including its first, so older data may be lost too/);
  assert.equal(verdict, "inconclusive");
});

test("a power failure proves nothing about durability unless it loses unsynced writes, and the report says whether it did", async () => {
  const withEffect = (faultEffect: string) =>
    run(Object.assign(new SimulatedCluster(), { faultEffect }));
  const real = summary(await withEffect("powered off worker1"));
  assert.match(
    real,
    /^PASSED: none of \d+ acknowledged writes was lost when worker1 lost power\n.*Power failure: unsynced writes were lost/s,
  );
  const harmless = summary(
    await withEffect(
      "powered off worker1, but unsynced writes were not lost, because the node has no disk of its own",
    ),
  );
  assert.match(
    harmless,
    /^INCONCLUSIVE: the power failure didn't test durability: unsynced writes were not lost/,
  );
});

test("an interrupt doesn't wait for a client that hangs", async () => {
  const cluster = duringFault("hang");
  let interruptedMs = 0;
  cluster.onFault = () =>
    cluster.later(1000, () => {
      interruptedMs = cluster.clock.monotonic();
      cluster.interrupt.abort();
    });
  assert.equal((await run(cluster)).verdict, "aborted");
  assert.ok(cluster.clock.monotonic() - interruptedMs <= 1000);
});

test("a Secret's value reaches the pods but no report, and a missing key aborts", async () => {
  const withKey = (key: string) => ({
    workloads: [
      { ...workload, env: [{ name: "P", valueFrom: { secretKeyRef: { name: "db", key } } }] },
    ],
  });
  const cluster = new SimulatedCluster();
  const encoded = Buffer.from("hunter2").toString("base64");
  cluster.seed(Secrets, {
    metadata: { name: "db", namespace: "default" },
    data: { password: encoded },
  });
  let values: unknown[] = [];
  cluster.onFault = () => {
    values = cluster.api.all(Secrets).flatMap(({ data }) => Object.values(data ?? {}));
  };
  const reports = Object.values(renderReports(await run(cluster, withKey("password")))).join();
  assert.deepEqual(values, [encoded, encoded]);
  assert.ok(!reports.includes("hunter2") && !reports.includes(encoded));
  const { verdict, reasons } = await run(cluster, withKey("pw"));
  assert.deepEqual(
    [verdict, reasons],
    ["aborted", ["workload writes: couldn't find key pw in Secret default/db"]],
  );
});

/** Runs a Job as a check on a busy host. Its container exits with this code, or never. */
function runJob(exitCode: number | undefined) {
  const cluster = Object.assign(new SimulatedCluster(), {
    runnable: 100,
    task: { exitCode: 0, log: "3 accounts | don't add up ```" },
  });

  cluster.api.react("create", Jobs.resource, ({ name = "" }) =>
    cluster.later(500, () => {
      if (exitCode === undefined) return;
      const metadata = {
        name: "check",
        namespace: "default",
        labels: { "batch.kubernetes.io/job-name": name },
      };
      cluster.seed(Pods, {
        metadata,
        status: { containerStatuses: [{ name: "c", state: { terminated: { exitCode } } }] },
      });
      const status = {
        conditions: [{ type: exitCode === 0 ? "Complete" : "Failed", status: "True" }],
      };
      cluster.api.react("get", Jobs.resource, () => ({ metadata: { name }, status }));
    }),
  );

  const job = { spec: { template: { spec: { containers: [{ name: "c", image: "c" }] } } } };
  return run(cluster, { checks: [{ name: "balance", timeout: "5s", job }] }).finally(() =>
    assert.deepEqual(cluster.api.all(Jobs), []),
  );
}

test("only a check that runs and fails is a correctness failure", async () => {
  assert.deepEqual((await runJob(0)).reasons, []);
  const failed = renderReports(await runJob(1));
  assert.match(failed.text, /^FAILED: check balance failed with exit code 1: 3 accounts/);
  assert.match(
    failed.markdown,
    /^## FAILED: .* 3 accounts \\\| don't add up \\`\\`\\`\n.*\n````\n3 accounts/s,
  );
  for (const exitCode of [127, 137, undefined]) {
    assert.equal((await runJob(exitCode)).verdict, "inconclusive", `exit code ${exitCode}`);
  }
});

test("data that one run has lost outweighs the abort of the next", async () => {
  const cluster = duringFault("lose");
  const { behavior } = cluster.database;
  let isDestroyed = false;
  cluster.database.behavior = (f) => {
    const result = isDestroyed ? "refuse" : behavior(f);
    isDestroyed ||= f === "read";
    return result;
  };
  const { verdict, runs } = await run(cluster, { runs: 2 });
  assert.deepEqual(
    [verdict, runs[1]?.aborted],
    ["failed", "the steady state was not reached before the fault"],
  );
});
