// Compares what an experiment's HTTP load reports with what k6 (constant arrival rate) measures
// from a pod at the same time.
// Usage: npm run bench -- http-load [SCENARIO...]. It needs root, and k6 on the PATH.
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { ok, run } from "../../support/run.ts";
import { round } from "./measure.ts";

/** For each kind of connection. */
const REQUESTS_PER_SECOND = 40;
/** k6 has a connection for each virtual user, and drops a request if all of them are busy. */
const CONNECTIONS = 60;
const KINDS = ["new", "keep-alive"] as const;

const SERVER = `
const server = require("http").createServer({ keepAliveTimeout: 120000 }, (request, response) => response.end("ok"));
setTimeout(() => server.listen(8080), 5000);
process.on("SIGTERM", () => server.close(() => process.exit(0)));`;

const K6_SCRIPT = `
import http from "k6/http";
const load = { executor: "constant-arrival-rate", rate: ${REQUESTS_PER_SECOND}, duration: "5m", preAllocatedVUs: ${CONNECTIONS} };
export const options = { noConnectionReuse: __ENV.KIND === "new", scenarios: { load } };
export default function () {
  const startMs = Date.now();
  const { status } = http.get(__ENV.URL, { timeout: "2s" });
  console.log("sample", startMs, Date.now() - startMs, status);
}`;

const APPLICATION = `
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "load:1", command: [/bin/node, /server.js]}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}`;

const victim = { mode: "all", selector: { labelSelectors: { app: "web" }, nodes: ["worker3"] } };
const SCENARIOS: Record<string, object> = {
  "unready-pod": {
    templateType: "PodChaos",
    podChaos: { action: "pod-kill", gracePeriod: 30, ...victim },
  },
  "slow-pod": {
    templateType: "NetworkChaos",
    networkChaos: { action: "delay", delay: { latency: "1200ms" }, ...victim },
  },
  "lost-node": {
    templateType: "PhysicalMachineChaos",
    physicalmachineChaos: { action: "power-off", mode: "all", address: ["worker3"] },
  },
};

interface Summary {
  count: number;
  failed: number;
  p90: number;
  p99: number;
}

export default async function compareWithK6(args: string[]): Promise<Record<string, unknown>> {
  const unknown = args.find((name) => !SCENARIOS[name]);
  if (unknown) {
    throw new Error(
      `there is no scenario ${unknown}; choose from ${Object.keys(SCENARIOS).join(", ")}`,
    );
  }

  const cluster = new TestCluster("bench-http-load");
  const rootfs = busyboxRootfs();
  try {
    await copyProgram("node", rootfs);
    await copyProgram("k6", rootfs);
    writeFileSync(join(rootfs, "server.js"), SERVER);
    writeFileSync(join(rootfs, "k6.js"), K6_SCRIPT);

    await cluster.flotilla([
      "up",
      "--runtime",
      "process",
      "--control-planes",
      "1",
      "--workers",
      "3",
    ]);
    await cluster.flotilla(["image", "add", "load:1", "--path", rootfs]);
    await cluster.apply(APPLICATION);

    const results: Record<string, unknown> = {};
    for (const [name, fault] of Object.entries(SCENARIOS)) {
      if (args.length === 0 || args.includes(name)) {
        results[name] = await runScenario(cluster, fault);
      }
    }
    return results;
  } finally {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true });
  }
}

async function copyProgram(name: string, rootfs: string): Promise<void> {
  const path = realpathSync((await ok("which", [name])).trim());
  cpSync(path, join(rootfs, "bin", name));

  const libraries = (await run("ldd", [path])).stdout.match(/\/\S+/g) ?? [];
  for (const library of libraries) cpSync(realpathSync(library), join(rootfs, library));
}

async function runScenario(cluster: TestCluster, fault: object): Promise<object> {
  await startK6(cluster);
  const { latencies, fromMs, toMs } = await runExperiment(cluster, fault);

  const results: Record<string, object> = {};
  for (const kind of KINDS) {
    const flotilla = latencies.find(({ load }) => load.includes(`(${kind} `))?.after;
    if (!flotilla) throw new Error(`the report has no requests on ${kind} connections`);

    const k6 = summarizeK6(await cluster.fastKubectl("logs", `k6-${kind}`), fromMs, toMs);
    const differencePoints = round(
      100 * (flotilla.failed / flotilla.count - k6.failed / k6.count),
      1,
    );
    results[kind] = { flotilla, k6, differencePoints };
  }

  await cluster.fastKubectl("delete", "pods", "-l", "app=k6");
  return results;
}

/** Starts k6 once all servers listen, so that its connections are spread over all of them. */
async function startK6(cluster: TestCluster): Promise<void> {
  await eventually("all servers listen", async () => {
    const { items } = await cluster.json<{ items: { metadata: { name: string } }[] }>(
      "get",
      "pods",
      "-l",
      "app=web",
    );
    const results = await Promise.all(
      items.map(({ metadata }) =>
        cluster.exec(metadata.name, "/bin/wget", "-qO-", "127.0.0.1:8080"),
      ),
    );
    return results.filter(({ code }) => code === 0).length === 3;
  });

  const { spec } = await cluster.json("get", "service", "web");
  for (const [i, kind] of KINDS.entries()) {
    await cluster.apply(`
apiVersion: v1
kind: Pod
metadata: {name: k6-${kind}, labels: {app: k6}}
spec:
  nodeName: worker${i + 1}
  terminationGracePeriodSeconds: 0
  containers:
    - name: k6
      image: load:1
      command: [/bin/k6, run, --quiet, --no-usage-report, -e, KIND=${kind}, -e, "URL=http://${spec.clusterIP}/", /k6.js]`);
    await eventually("k6 sends requests", async () =>
      (await cluster.fastKubectl("logs", `k6-${kind}`)).includes("sample"),
    );
  }
}

/**
 * Resolves to the report's requests, and to the Unix times of the fault and of the end of the load.
 */
async function runExperiment(cluster: TestCluster, fault: object) {
  const directory = mkdtempSync(join(cluster.home, "experiment-"));
  const markTime = (name: string) => [{ name, command: ["touch", join(directory, name)] }];
  const readTime = (name: string) => statSync(join(directory, name)).mtimeMs;
  const spec = {
    load: [
      {
        name: "web",
        perSecond: KINDS.length * REQUESTS_PER_SECOND,
        clients: CONNECTIONS,
        http: { service: { name: "web" } },
      },
    ],
    beforeFaults: markTime("start"),
    faults: { entry: "fault", templates: [{ name: "fault", deadline: "15s", ...fault }] },
    checks: markTime("end"),
  };
  const file = join(directory, "experiment.yaml");
  writeFileSync(
    file,
    JSON.stringify({
      apiVersion: "flotilla.dev/v1alpha1",
      kind: "Experiment",
      metadata: { name: "load" },
      spec,
    }),
  );

  const { stdout, stderr } = await cluster.tryFlotilla(
    ["chaos", "run", file, "--allow-host-commands", "--report", directory],
    {
      timeoutMs: 300_000,
    },
  );
  console.error(stdout + stderr);

  const report = readdirSync(directory).find((name) => name.endsWith(".json"));
  if (!report) throw new Error("the experiment wrote no report");
  const latencies: { load: string; after?: Summary }[] = JSON.parse(
    readFileSync(join(directory, report), "utf8"),
  ).runs[0].latencies;
  return { latencies, fromMs: readTime("start"), toMs: readTime("end") };
}

function summarizeK6(log: string, fromMs: number, toMs: number): Summary {
  const samples = [...log.matchAll(/sample (\d+) (\d+) (\d+)/g)]
    .map(([, start, duration, status]) => ({
      startMs: Number(start),
      durationMs: Number(duration),
      status,
    }))
    .filter(({ startMs }) => startMs >= fromMs && startMs <= toMs)
    .sort((a, b) => a.durationMs - b.durationMs);

  const at = (quantile: number) =>
    samples[Math.ceil(quantile * samples.length) - 1]?.durationMs ?? Number.NaN;
  return {
    count: samples.length,
    failed: samples.filter(({ status }) => status !== "200").length,
    p90: at(0.9),
    p99: at(0.99),
  };
}
