// Measures the latency of injecting and recovering faults, and the CPU time of an experiment that
// only observes.
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { median, round } from "./measure.ts";
import { clusterUsage, total, type Usage } from "./usage.ts";

const PODS = `
apiVersion: v1
kind: Pod
metadata: {name: server, labels: {app: server}}
spec:
  containers: [{name: c, image: "busybox:1", command: [httpd, -f, -p, "80", -h, /etc]}]
---
apiVersion: v1
kind: Service
metadata: {name: server}
spec: {selector: {app: server}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Pod
metadata: {name: asker, labels: {app: asker}}
spec:
  containers: [{name: c, image: "busybox:1", command: [sh, -c, "while true; do wget -qO /dev/null http://server/hosts; sleep 0.2; done"]}]
`;

const pod = (app: string) => ({
  mode: "all",
  selector: { namespaces: ["default"], labelSelectors: { app } },
});
const component = (name: string) => ({
  mode: "one",
  selector: { namespaces: ["kube-system"], labelSelectors: { component: name } },
});
const between = { ...pod("asker"), target: pod("server") };

/** A fault of each kind. */
const FAULTS: Record<string, { templateType: string; [field: string]: unknown }> = {
  kill: {
    templateType: "PodChaos",
    podChaos: { action: "pod-kill", ...component("kube-scheduler") },
  },
  freeze: { templateType: "PodChaos", podChaos: { action: "pod-pause", ...pod("server") } },
  partition: {
    templateType: "PhysicalMachineChaos",
    physicalmachineChaos: {
      action: "network-partition",
      mode: "one",
      address: ["worker1"],
      "network-partition": { address: ["worker2"] },
    },
  },
  delay: {
    templateType: "NetworkChaos",
    networkChaos: { action: "delay", delay: { latency: "100ms" }, ...between },
  },
  http: {
    templateType: "HTTPChaos",
    httpChaos: { target: "Request", port: 80, delay: "100ms", ...pod("server") },
  },
  dns: { templateType: "DNSChaos", dnsChaos: { action: "error", ...pod("asker") } },
  load: {
    templateType: "StressChaos",
    stressChaos: { stressors: { cpu: { workers: 1, load: 10 } }, ...pod("server") },
  },
  clock: { templateType: "TimeChaos", timeChaos: { timeOffset: "-10m", ...pod("server") } },
  disk: {
    templateType: "IOChaos",
    ioChaos: {
      action: "latency",
      delay: "10ms",
      volumePath: "/var/lib/etcd",
      ...component("etcd"),
    },
  },
  "stale-reads": {
    templateType: "PhysicalMachineChaos",
    physicalmachineChaos: { action: "stale-reads", mode: "one", address: ["cp1"] },
  },
};
const DURATION_SECONDS = 2;
/** After this time an experiment only observes the cluster, even on a busy host. */
const START_SECONDS = 20;

export default async function chaos(args: string[]): Promise<Record<string, unknown>> {
  const rounds = Number(args[0] ?? 3);
  const watchedSeconds = Number(args[1] ?? 30);
  const cluster = new TestCluster("bench-chaos");
  const rootfs = busyboxRootfs();

  try {
    await cluster.flotilla([
      "up",
      "--runtime",
      "process",
      "--control-planes",
      "1",
      "--workers",
      "2",
    ]);
    await cluster.flotilla(["image", "add", "busybox:1", "--path", rootfs]);
    await cluster.apply(PODS);
    await cluster.kubectl(
      "wait",
      "--for=condition=Ready",
      "pod/server",
      "pod/asker",
      "--timeout=60s",
    );

    const usage = await watching(cluster, watchedSeconds);
    const delays: Record<string, Delay>[] = [];
    for (let i = 0; i < rounds; i++) delays.push(await measureDelays(cluster));

    const medians = (of: "delayMs" | "healMs") =>
      Object.fromEntries(
        Object.keys(FAULTS).map((name) => [
          name,
          round(median(delays.map((each) => each[name]![of] ?? 0)), 0),
        ]),
      );
    return {
      onMs: medians("delayMs"),
      offMs: medians("healMs"),
      ...usage,
    };
  } finally {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true });
  }
}

/** Runs an experiment without loads and probes. Resolves to its report. */
async function run(
  cluster: TestCluster,
  name: string,
  templates: readonly object[],
): Promise<Report> {
  const entry = {
    name: "all",
    templateType: "Serial",
    children: templates.map((_, i) => `step-${i}`),
  };
  const faults = {
    entry: "all",
    templates: [entry, ...templates.map((template, i) => ({ name: `step-${i}`, ...template }))],
  };
  const experiment = {
    apiVersion: "flotilla.dev/v1alpha1",
    kind: "Experiment",
    metadata: { name },
    spec: { steadyState: [], load: [], faults },
  };

  const file = join(cluster.home, `${name}.yaml`);
  writeFileSync(file, JSON.stringify(experiment));
  const result = await cluster.tryFlotilla(["chaos", "run", file, "--report", cluster.home], {
    timeoutMs: 300_000,
  });

  const report = readdirSync(cluster.home).findLast(
    (file) => file.startsWith(name) && file.endsWith(".json"),
  );
  if (!report) throw new Error(result.stdout + result.stderr);
  return JSON.parse(readFileSync(join(cluster.home, report), "utf8"));
}

interface Report {
  reasons: string[];
  runs: { proofs: Delay[] }[];
}

interface Delay {
  delayMs: number;
  healMs?: number;
}

async function measureDelays(cluster: TestCluster): Promise<Record<string, Delay>> {
  const steps = Object.values(FAULTS).map((fault) =>
    fault === FAULTS["kill"] ? fault : { ...fault, deadline: `${DURATION_SECONDS}s` },
  );
  const { runs, reasons } = await run(cluster, "faults", steps);
  if (runs[0]!.proofs.length < steps.length) throw new Error(reasons.join("; "));
  return Object.fromEntries(Object.keys(FAULTS).map((name, i) => [name, runs[0]!.proofs[i]!]));
}

/** The CPU time of an idle experiment. */
async function watching(cluster: TestCluster, seconds: number): Promise<Record<string, unknown>> {
  const running = run(cluster, "watching", [
    { templateType: "Suspend", deadline: `${seconds + START_SECONDS}s` },
  ]);
  await pause(START_SECONDS);
  const busy = await usageFor(cluster, seconds);
  await running;

  const engine = busy.filter(({ component }) => ["chaos", "fault-agent"].includes(component));
  return { engineCores: round(total(engine, "cpuSeconds") / seconds, 4) };
}

async function usageFor(cluster: TestCluster, seconds: number): Promise<Usage[]> {
  const before = new Map(clusterUsage(cluster).map(({ pid, cpuSeconds }) => [pid, cpuSeconds]));
  await pause(seconds);
  return clusterUsage(cluster).map((usage) => ({
    ...usage,
    cpuSeconds: usage.cpuSeconds - (before.get(usage.pid) ?? 0),
  }));
}

const pause = (seconds: number) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));
