import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, Events, Pods, Secrets } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { toHtml } from "../report/html.ts";
import { toJson, toJUnit } from "../report/machine-readable.ts";
import { toMarkdown } from "../report/markdown.ts";
import { summary } from "../report/text.ts";
import { SimulatedCluster } from "../testing/simulated-cluster.ts";
import { excerpt, type LogEntry } from "./excerpt.ts";
import { Redactor } from "./redactor.ts";

const PASSWORD = "s3cr3t/p@ss";
const physicalmachineChaos = { action: "pause", mode: "one", address: ["worker1"] };
const spec = {
  load: [],
  steadyState: [{ name: "web", interval: "1s", http: { url: "http://web/" } }],
  roles: [{ name: "primary", labelSelector: "app=web", command: ["true"] }],
  faults: {
    entry: "a",
    templates: [
      { name: "a", templateType: "PhysicalMachineChaos", deadline: "5s", physicalmachineChaos },
    ],
  },
  expect: { recovery: "2s" },
};

/**
 * A cluster whose pod web-1 has logs like a kubelet's: of the current container and of the one
 * before, until the pod is deleted.
 */
function clusterWithLogs() {
  const cluster = new SimulatedCluster();
  const instances: string[] = [];

  const restart = () => {
    const status = {
      containerStatuses: [
        {
          name: "web",
          containerID: `process://${instances.length}`,
          restartCount: instances.length,
        },
      ],
    };
    instances.push("");
    return cluster.api.patch(
      Pods,
      "web-1",
      { type: "merge", body: { status } },
      { namespace: "default", subresource: "status" },
    );
  };

  const print = (text: string) => {
    instances.push(
      `${instances.pop()}${new Date(cluster.clock.now()).toISOString().replace("Z", "000000Z")} ${text}\n`,
    );
  };

  cluster.log = ({ pod, previous }) => {
    if (!cluster.api.all(Pods).some(({ metadata }) => metadata.name === pod)) {
      throw new Error("HTTP 404");
    }
    return instances.at(previous ? -2 : -1) ?? "";
  };
  cluster.seed(Secrets, {
    metadata: { name: "db", namespace: "default" },
    data: { password: Buffer.from(PASSWORD).toString("base64") },
  });
  return { cluster, restart, print };
}

const listTexts = (entries: readonly LogEntry[] = []) => entries.map(({ text }) => text);

test("logs outlive the container and the pod, each line is there once, and events are between them", async () => {
  const { cluster, restart, print } = clusterWithLogs();
  await restart();

  cluster.onFault = () => {
    for (const text of ["twice", "twice"]) print(text);
    cluster.later(1000, async () => {
      const involvedObject = { kind: "Pod", namespace: "default", name: "web-1" };
      const event = {
        involvedObject,
        type: "Warning",
        reason: "Unhealthy",
        message: "refused",
        lastTimestamp: rfc3339(cluster.clock.now()),
      };
      await cluster.api.create(Events, { metadata: { name: "e", namespace: "default" }, ...event });
      await restart();
    });
    cluster.later(2000, () => print("second"));
    cluster.later(3000, restart);
    cluster.later(4000, () =>
      cluster.api.delete(Pods, "web-1", { namespace: "default", gracePeriodSeconds: 0 }),
    );
    cluster.onFault = () => {};
  };

  const { runs } = await cluster.run(spec);
  assert.deepEqual(listTexts(runs[0]?.logs.entries), [
    "twice",
    "twice",
    "Unhealthy: refused",
    "second",
  ]);
  assert.deepEqual(runs[0]?.logs.gaps, []);
});

test("no report has a Secret's value or markup, whether a pod or a probe has printed it", async () => {
  const { cluster, restart, print } = clusterWithLogs();
  await restart();
  cluster.onFault = () =>
    print(
      `<img src=x> postgres://app:${encodeURIComponent(PASSWORD)}@db ${"x".repeat(455)}${PASSWORD}`,
    );
  cluster.serve = () =>
    cluster.state === "untouched"
      ? { status: 200 }
      : { status: 500, body: `wrong password ${PASSWORD}` };

  let printed = "";
  const outcome = await cluster.run(spec, { print: (text) => (printed += text) });
  const files = [{ name: "test.yaml", text: `# ${PASSWORD}` }];
  const html = toHtml(outcome, files, "");

  assert.match(html, /&lt;img src=x&gt; postgres:\/\/app:\[redacted\]@db/);
  for (const report of [
    html,
    printed + summary(outcome),
    toMarkdown(outcome, files),
    toJson(outcome, ""),
    toJUnit(outcome),
  ]) {
    assert.match(report, /wrong password \\?\[redacted/);
    assert.doesNotMatch(report, /s3cr/);
  }
});

test("logs that can't be redacted are omitted", async () => {
  const { cluster, restart, print } = clusterWithLogs();
  await restart();
  cluster.onFault = () => print(PASSWORD);
  cluster.api.react("list", Secrets.resource, () => {
    throw apiError("Forbidden", "no");
  });
  const { verdict, runs } = await cluster.run(spec);
  assert.deepEqual([verdict, runs[0]?.logs.entries], ["passed", []]);
  assert.match(runs[0]?.logs.gaps.join() ?? "", /Secrets couldn't be read/);
});

test("credentials in the experiment itself are redacted, but not references to them", () => {
  const redactor = new Redactor();
  const env = [
    { name: "API_TOKEN", value: "tok-12345" },
    { name: "PASSWORD", valueFrom: { secretKeyRef: { name: "redis", key: "password" } } },
  ];
  const http = { url: "http://me:inurl@host", headers: { Authorization: "Bearer abcdefgh" } };
  redactor.addSecretsFrom({
    env,
    http,
    redis: { password: "$(PASSWORD)", sentinel: { password: "hush" } },
  });
  assert.equal(
    redactor.redact("tok-12345 inurl abcdefgh hush"),
    Array(4).fill("[redacted]").join(" "),
  );
  assert.equal(
    redactor.redact("redis password $(PASSWORD) hushed"),
    "redis password $(PASSWORD) hushed",
  );
});

test("paths of the host are shortened, the longest value wins, and a pod's name stays", () => {
  const redactor = new Redactor();
  redactor.addDirectory("/home/me", "~");
  for (const value of ["postgres", "first-half", "first-half-and-more"]) redactor.addSecret(value);
  redactor.addPublicName("db-postgres-0");
  assert.equal(
    redactor.redact("postgres-0: /home/me/a, /mnt/home/me/a, first-half-and-more"),
    "postgres-0: ~/a, /mnt/home/me/a, [redacted]",
  );
});

test("an excerpt has what is closest to the moments, and a chatty container doesn't displace a quiet one", () => {
  const line = (source: string, atMs: number): LogEntry => ({
    atMs,
    source,
    kind: "log",
    text: `${source}${atMs}`,
  });
  const entries = [
    ...Array.from({ length: 1000 }, (_, i) => line("chatty", i)),
    line("quiet", 900),
  ];
  assert.deepEqual(listTexts(excerpt(entries, [500], 4)), [
    "chatty499",
    "chatty500",
    "chatty501",
    "quiet900",
  ]);
});
