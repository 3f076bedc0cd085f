// Measures a whole cluster with thousands of hollow nodes: its start, its idle cost, and the start
// of pods on each node. Upstream's kubemark needs a process for each node, so there is nothing
// to compare with on one host.

import { setTimeout as sleep } from "node:timers/promises";
import type { Node } from "@flotilla/api";
import { HOLLOW_LABEL } from "@flotilla/api/hollow.ts";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../../support/cluster.ts";
import { isAlive } from "../../../support/run.ts";
import { ApiAccess } from "../api-access.ts";
import { leaders } from "../herd-watch.ts";
import { percentile, round, timedSeconds } from "../measure.ts";
import { clusterUsage, total, type Usage } from "../usage.ts";
import { HIGH_QPS_FLAGS } from "./control-plane.ts";

const REPLICAS = 500;
const SETTLE_POLL_MS = 10_000;
const IDLE_MS = 30_000;
const PODS_TIMEOUT_MS = 30 * 60_000;
const PROBE_INTERVAL_MS = 100;
const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";

/** Runs a cluster without real workers and with raised rate limits, with ten pods on each node. */
export function runHollow(nodes: number, controlPlanes: number) {
  const limits = ["--controller-manager-flag", "--scheduler-flag"].flatMap((option) =>
    HIGH_QPS_FLAGS.flatMap((flag) => [option, flag.slice(2)]),
  );
  return measure(nodes, 10 * nodes, [
    `--control-planes=${controlPlanes}`,
    "--workers=0",
    ...limits,
  ]);
}

/** Runs what a user gets from `flotilla up --hollow-nodes 1000`. */
export const runPlain = () => measure(1000, 2000, []);

async function measure(nodes: number, pods: number, flags: string[]) {
  const cluster = new TestCluster("bench-scale");

  try {
    const readySeconds = await timedSeconds(() =>
      cluster.flotilla(["up", `--hollow-nodes=${nodes}`, ...flags], { timeoutMs: PODS_TIMEOUT_MS }),
    );
    const usage = used([], clusterUsage(cluster));
    const start = {
      readySeconds: round(readySeconds, 1),
      settledSeconds: round(readySeconds + (await timedSeconds(() => untilSettled(cluster))), 0),
      ...usage,
    };

    const { cpuSeconds, memoryMb } = await usedDuring(cluster, () => sleep(IDLE_MS));
    const idle = { cores: round((cpuSeconds["total"]! * 1000) / IDLE_MS), cpuSeconds, memoryMb };
    console.error(`hollow: ${JSON.stringify({ start, idle })}`);

    return { nodes, flags, start, idle, pods: await startPods(cluster, pods) };
  } finally {
    await cluster.destroy();
  }
}

/**
 * Waits until the controllers have written each new node twice: to remove its taint, and to
 * annotate it with a TTL.
 */
async function untilSettled(cluster: TestCluster): Promise<void> {
  const api = new ApiAccess(cluster.superAdminKubeconfig, { timeoutMs: 60_000 });
  const isSettled = ({ metadata, spec }: Node) =>
    metadata.annotations?.["node.alpha.kubernetes.io/ttl"] !== undefined &&
    !spec?.taints?.some(({ key }) => key.endsWith("/not-ready"));
  const areSettled = async () => (await call(api, "GET", "/api/v1/nodes")).items.every(isSettled);
  await eventually("the nodes are settled", areSettled, PODS_TIMEOUT_MS, SETTLE_POLL_MS).finally(
    () => api.close(),
  );
}

async function startPods(cluster: TestCluster, pods: number) {
  const api = new ApiAccess(cluster.superAdminKubeconfig, { connections: 3, timeoutMs: 60_000 });
  const done = new AbortController();
  const before = { leaders: await leaders(cluster), pids: componentPids(cluster) };

  try {
    await api.write("probe");
    const probes = Promise.all([
      probe(() => call(api, "GET", "/api/v1/nodes/hollow-1"), done.signal),
      probe(
        (n) =>
          call(api, "PATCH", "/api/v1/namespaces/default/configmaps/probe", {
            data: { n: String(n) },
          }),
        done.signal,
      ),
    ]);

    let availableSeconds = 0;
    const usage = await usedDuring(cluster, async () => {
      availableSeconds = await timedSeconds(() => deploy(api, pods));
    });
    done.abort();

    const [get, patch] = await probes;
    const after = await leaders(cluster);
    return {
      pods,
      availableSeconds: round(availableSeconds, 1),
      podsPerSecond: round(pods / availableSeconds, 0),
      get,
      patch,
      restarts: before.pids.filter((pid) => !isAlive(Number(pid))).length,
      leaderChanges:
        after.transitions -
        before.leaders.transitions +
        Number(after.store !== before.leaders.store),
      not_ready: after.notReady - before.leaders.notReady,
      statusSeconds: round(await timedSeconds(() => cluster.flotilla(["status"]))),
      whySeconds: round(await timedSeconds(() => cluster.flotilla(["why", "deployment/app-0"]))),
      ...usage,
    };
  } finally {
    done.abort();
    api.close();
  }
}

/** Creates Deployments with a Service each, and waits until all their pods are available. */
async function deploy(api: ApiAccess, pods: number): Promise<void> {
  for (let i = 0; i * REPLICAS < pods; i++) {
    const metadata = { name: `app-${i}` };
    const labels = { app: metadata.name };
    const pod = {
      nodeSelector: { [HOLLOW_LABEL]: "true" },
      tolerations: [{ key: HOLLOW_LABEL, operator: "Exists" }],
      containers: [
        { name: "app", image: "app:1", resources: { requests: { cpu: "100m", memory: "100Mi" } } },
      ],
    };
    const replicas = Math.min(REPLICAS, pods - i * REPLICAS);

    await call(api, "POST", "/api/v1/namespaces/default/services", {
      metadata,
      spec: { selector: labels, ports: [{ port: 80 }] },
    });
    await call(api, "POST", DEPLOYMENTS, {
      metadata,
      spec: {
        replicas,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: pod },
      },
    });
  }

  const isAvailable = async () =>
    (await call(api, "GET", DEPLOYMENTS)).items.every(
      (each: any) => each.status.availableReplicas === each.spec.replicas,
    );
  await eventually("all pods are available", isAvailable, PODS_TIMEOUT_MS, 2_000);
}

/** Resolves to the body of the response. Rejects if the status is not 2xx. */
async function call(api: ApiAccess, method: string, path: string, body?: object) {
  const reply = await api.call(method, path, body);
  if (reply.status >= 300) {
    throw new Error(`${method} ${path}: ${reply.status} ${reply.body?.message}`);
  }
  return reply.body;
}

/** Repeats a call until the signal aborts. A failed call counts with the time that it took. */
async function probe(send: (n: number) => Promise<unknown>, signal: AbortSignal) {
  const tookMs: number[] = [];
  let failed = 0;
  for (; !signal.aborted; await sleep(PROBE_INTERVAL_MS)) {
    tookMs.push(1000 * (await timedSeconds(() => send(tookMs.length).catch(() => failed++))));
  }
  return {
    calls: tookMs.length,
    failed,
    p50Ms: round(percentile(tookMs, 0.5), 0),
    p99Ms: round(percentile(tookMs, 0.99), 0),
  };
}

const componentPids = (cluster: TestCluster): string[] =>
  clusterUsage(cluster).flatMap(({ pid, component }) => (component === "other" ? [] : [pid]));

async function usedDuring(cluster: TestCluster, action: () => Promise<void>) {
  const before = clusterUsage(cluster);
  await action();
  return used(before, clusterUsage(cluster));
}

/** Returns the CPU time that each component has used in between, and its memory at the end. */
function used(before: readonly Usage[], after: readonly Usage[]) {
  const usages = after.map((usage) => ({
    ...usage,
    cpuSeconds: usage.cpuSeconds - (before.find(({ pid }) => pid === usage.pid)?.cpuSeconds ?? 0),
  }));
  const groups = [...Map.groupBy(usages, ({ component }) => component), ["total", usages] as const];
  const totals = (of: "cpuSeconds" | "memoryMb", digits: number) =>
    Object.fromEntries(groups.map(([name, group]) => [name, round(total(group, of), digits)]));
  return { cpuSeconds: totals("cpuSeconds", 1), memoryMb: totals("memoryMb", 0) };
}
