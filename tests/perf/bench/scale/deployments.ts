// Creates Deployments with a Service each on a thousand nodes, and measures how soon all their pods
// are running.
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "@flotilla/testing";
import { percentile, round, timedSeconds } from "../measure.ts";
import { Client, firstString, watchUntil } from "./client.ts";
import type { ControlPlane } from "./control-plane.ts";
import { createLeases, createNodes, nodeName, renewLeases, startPod } from "./fake-kubelets.ts";

export const DEPLOYMENT_NODES = 1000;
const APPS = 100;
const REPLICAS = 100;
const PODS = APPS * REPLICAS;
const CAPACITY = { cpu: "32", memory: "256Gi", pods: "110" };
const NAMESPACE = "scale";
const SETUP_TIMEOUT_MS = 180_000;
const PROBE_INTERVAL_MS = 100;

/**
 * @param spread whether each Deployment's pods must be spread over the zones, and must not share a
 *   node
 */
export async function runDeployments(plane: ControlPlane, spread: boolean) {
  const { server } = plane;
  const open = (connections: number) => Client.open(server, connections);
  const [user, kubelets, heartbeats, prober] = await Promise.all([
    open(1),
    open(32),
    open(32),
    open(1),
  ]);
  const done = new AbortController();
  try {
    await createNodes(kubelets, DEPLOYMENT_NODES, CAPACITY);
    await createLeases(kubelets, DEPLOYMENT_NODES);
    const renewals = renewLeases(heartbeats, DEPLOYMENT_NODES, done.signal);
    plane.startControllers(["kube-controller-manager", "kube-scheduler"]);
    await Promise.race([untilSchedulable(user), renewals]);

    const usedCpu = plane.countCpu();
    const startedMs = performance.now();
    const elapsedSeconds = () => round((performance.now() - startedMs) / 1000, 1);
    const probes = probe(prober, done.signal);
    const running = runPods(plane, kubelets).then((watchesClosed) => ({
      runningSeconds: elapsedSeconds(),
      watchesClosed,
    }));
    const available = untilAvailable(plane).then(elapsedSeconds);
    const finished = Promise.all([running, available, createApps(user, spread)]).finally(() =>
      done.abort(),
    );
    const [[{ runningSeconds, watchesClosed }, availableSeconds], getMs] = await Promise.all([
      finished,
      probes,
      renewals,
    ]);
    return {
      podsPerSecond: round(PODS / runningSeconds, 0),
      runningSeconds,
      availableSeconds,
      getP99Ms: round(percentile(getMs, 0.99), 0),
      watchesClosed,
      cpuSeconds: usedCpu(),
      memoryMb: plane.memoryMb(),
    };
  } finally {
    done.abort();
    for (const client of [user, kubelets, heartbeats, prober]) client.close();
  }
}

/**
 * Waits until the controller manager has created the namespace's service account, and removed the
 * taints of all new nodes.
 */
async function untilSchedulable(client: Client): Promise<void> {
  await client.send("POST", "/api/v1/namespaces", { metadata: { name: NAMESPACE } });
  const account = `/api/v1/namespaces/${NAMESPACE}/serviceaccounts/default`;
  await eventually(
    "the service account exists",
    () => client.send("GET", account).then(Boolean),
    SETUP_TIMEOUT_MS,
    200,
  );
  const isUntainted = async () =>
    !(await client.send("GET", "/api/v1/nodes")).body().includes("node.kubernetes.io/not-ready");
  await eventually("no node is tainted", isUntainted, SETUP_TIMEOUT_MS, 1000);
}

async function createApps(client: Client, spread: boolean): Promise<void> {
  for (let i = 0; i < APPS; i++) {
    const metadata = { name: `app-${i}` };
    const labels = { app: metadata.name };
    const selector = { matchLabels: labels };
    const containers = [
      { name: "app", image: "app", resources: { requests: { cpu: "100m", memory: "100Mi" } } },
    ];
    const template = {
      metadata: { labels },
      spec: { containers, ...(spread && spreading(selector)) },
    };
    await client.send("POST", `/api/v1/namespaces/${NAMESPACE}/services`, {
      metadata,
      spec: { selector: labels, ports: [{ port: 80 }] },
    });
    await client.send("POST", `/apis/apps/v1/namespaces/${NAMESPACE}/deployments`, {
      metadata,
      spec: { replicas: REPLICAS, selector, template },
    });
  }
}

const spreading = (labelSelector: object) => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: "topology.kubernetes.io/zone",
      whenUnsatisfiable: "DoNotSchedule",
      labelSelector,
    },
  ],
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: "kubernetes.io/hostname", labelSelector },
      ],
    },
  },
});

/**
 * Starts each pod as soon as it is bound. Resolves when all are running, to how often the server
 * closed the watch.
 */
async function runPods({ server }: ControlPlane, kubelets: Client): Promise<number> {
  const selector = encodeURIComponent("spec.nodeName!=,status.phase=Pending");
  const starts: Promise<void>[] = [];
  const failure = Promise.withResolvers<never>();
  const watch = watchUntil(
    server,
    `/api/v1/namespaces/${NAMESPACE}/pods?watch=true&fieldSelector=${selector}`,
    (line) => {
      if (!line.startsWith('{"type":"ADDED"')) return false;
      const name = firstString(line, "name", firstString(line, "generateName"))!;
      return (
        starts.push(
          startPod(kubelets, NAMESPACE, name, starts.length + 1).catch(failure.reject),
        ) === PODS
      );
    },
  );
  const allStarted = watch.then(() => Promise.all(starts));
  await Promise.race([failure.promise, allStarted]);
  return watch;
}

/** Waits until the controllers have caught up: each Deployment's status counts all of its pods. */
async function untilAvailable({ server }: ControlPlane): Promise<void> {
  const available = new Set<string>();
  await watchUntil(
    server,
    `/apis/apps/v1/namespaces/${NAMESPACE}/deployments?watch=true`,
    (line) => {
      if (line.includes(`"availableReplicas":${REPLICAS}`)) {
        available.add(firstString(line, "name")!);
      }
      return available.size === APPS;
    },
  );
}

/**
 * Reads a node ten times a second until the signal aborts, and resolves to the latencies in
 * milliseconds.
 */
async function probe(client: Client, signal: AbortSignal): Promise<number[]> {
  const tookMs: number[] = [];
  for (; !signal.aborted; await sleep(PROBE_INTERVAL_MS)) {
    tookMs.push(
      1000 * (await timedSeconds(() => client.send("GET", `/api/v1/nodes/${nodeName(0)}`))),
    );
  }
  return tookMs;
}
