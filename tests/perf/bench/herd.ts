// Measures how long a cluster needs for many pods that are created at the same moment, compared to
// the same pods created one after another, and what users notice meanwhile. The arguments are the
// runtime, the number of pods, and how many other clusters start the same number of pods
// concurrently. All further arguments are passed on to `flotilla up`:
//   npm run bench -- herd process 300
//   npm run bench -- herd docker 100 1 --kubelet-flag parallel-starts=8
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX, buildBusybox, busyboxRootfs } from "../../support/images.ts";
import { ok } from "../../support/run.ts";
import { ApiAccess } from "./api-access.ts";
import { HerdWatch, type Seen } from "./herd-watch.ts";
import { round } from "./measure.ts";
import { clusterUsage } from "./usage.ts";

const RUNTIMES = ["process", "docker", "containerd"];
const PODS = "/api/v1/namespaces/default/pods";
const TIMEOUT_MS = 1_800_000;
const WARM_UP = 6;

/**
 * Each pod serves HTTP and has a liveness probe with the default times, so that a probe that is
 * late would restart it.
 */
const pod = (name: string) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { bench: "herd" } },
  spec: {
    terminationGracePeriodSeconds: 1,
    containers: [
      {
        name: "c",
        image: BUSYBOX,
        command: ["httpd", "-f", "-p", "80", "-h", "/www"],
        livenessProbe: { tcpSocket: { port: 80 } },
      },
    ],
  },
});

/** Starts pods and waits until all of them are Running. */
class Herd {
  private readonly api: ApiAccess;
  private readonly cluster: TestCluster;

  constructor(cluster: TestCluster) {
    this.cluster = cluster;
    this.api = new ApiAccess(cluster.superAdminKubeconfig);
  }

  async oneByOne(count: number): Promise<number> {
    return this.timed(async () => {
      for (let i = 0; i < count; i++) {
        await this.create(`one-${i}`);
        await eventually(
          `one-${i} runs`,
          async () => (await this.running(`&fieldSelector=metadata.name%3Done-${i}`)) === 1,
          TIMEOUT_MS,
          20,
        );
      }
    });
  }

  async atOnce(count: number): Promise<number> {
    return this.timed(async () => {
      for (let i = 0; i < count; i++) await this.create(`herd-${i}`);
      await eventually("all run", () => this.allRun(), TIMEOUT_MS, 250);
    });
  }

  /** Deletes the pods, and waits until they are gone. */
  async clear(): Promise<number> {
    return this.timed(async () => {
      await this.call("DELETE", `${PODS}?labelSelector=bench%3Dherd`);
      const left = async () =>
        (await this.call("GET", `${PODS}?labelSelector=bench%3Dherd`)).items.length;
      await eventually("all are gone", async () => (await left()) === 0, TIMEOUT_MS, 250);
    });
  }

  async restarts(): Promise<number> {
    const { items } = await this.call("GET", PODS);
    const counts = items
      .flatMap((item: any) => item.status?.containerStatuses ?? [])
      .map((status: any) => status.restartCount as number);
    return counts.reduce((sum: number, count: number) => sum + count, 0);
  }

  close(): void {
    this.api.close();
  }

  private async timed(run: () => Promise<void>): Promise<number> {
    const at = performance.now();
    await run();
    return (performance.now() - at) / 1000;
  }

  /**
   * Requests at most one pod that isn't running yet. Listing all pods four times a second would add
   * significant load.
   */
  private async allRun(): Promise<boolean> {
    const { items } = await this.call(
      "GET",
      `${PODS}?labelSelector=bench%3Dherd&fieldSelector=status.phase%21%3DRunning&limit=1`,
    );
    return items.length === 0;
  }

  private async running(more = ""): Promise<number> {
    const { items } = await this.call("GET", `${PODS}?labelSelector=bench%3Dherd${more}`);
    return items.filter((item: any) => item.status?.phase === "Running").length;
  }

  private async create(name: string): Promise<void> {
    await this.call("POST", PODS, pod(name));
  }

  /** Retries failed requests, since the host may be overloaded. */
  private async call(method: string, path: string, body?: unknown): Promise<any> {
    for (let tries = 0; ; tries++) {
      const reply = await this.api.call(method, path, body).catch((error: Error) => error);
      if (!(reply instanceof Error) && (reply.status < 300 || reply.status === 409)) {
        return reply.body;
      }
      if (tries === 100) {
        throw reply instanceof Error ? reply : new Error(JSON.stringify(reply.body));
      }
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  }

  get name(): string {
    return this.cluster.name;
  }
}

async function up(
  cluster: TestCluster,
  runtime: string,
  archive: string,
  rootfs: string,
  more: string[],
): Promise<void> {
  await cluster.flotilla(["up", "--runtime", runtime, ...more], { timeoutMs: 300_000 });
  if (runtime === "process") {
    await cluster.flotilla(["image", "add", BUSYBOX, "--path", rootfs, "--env", "PATH=/bin"]);
  }
  if (runtime === "containerd") await cluster.flotilla(["image", "load", archive]);
}

/**
 * Returns the CPU time of a cluster's processes. That of a container runtime includes its child
 * processes.
 */
function cpuByComponent(cluster: TestCluster): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const { component, cpuSeconds } of clusterUsage(cluster)) {
    sums[component] = (sums[component] ?? 0) + cpuSeconds;
  }
  return sums;
}

export default async function bench([
  runtime = "process",
  count = "300",
  clusterCount = "0",
  ...more
]: string[]): Promise<Record<string, unknown>> {
  if (!RUNTIMES.includes(runtime)) throw new Error(`the runtimes are ${RUNTIMES.join(", ")}`);
  const pods = Number(count);
  const dir = mkdtempSync(join(tmpdir(), "flotilla-herd-"));
  const archive = join(dir, "busybox.tar");
  const rootfs = busyboxRootfs();
  const clusters: TestCluster[] = [];
  try {
    if (runtime !== "process") await buildBusybox();
    if (runtime === "containerd") await ok("docker", ["save", "-o", archive, BUSYBOX]);
    for (let i = 0; i <= Number(clusterCount); i++) {
      clusters.push(new TestCluster(`bench-herd${i}`));
      await up(clusters[i]!, runtime, archive, rootfs, more);
    }
    const [herd, ...others] = clusters.map((cluster) => new Herd(cluster));
    await herd!.oneByOne(WARM_UP);
    await herd!.clear();

    // `kubectl get` uses CPU too, so it runs in both cases.
    const baseline = await HerdWatch.start(clusters[0]!);
    const oneSeconds = await herd!.oneByOne(pods);
    await baseline.end();
    const oneClearedSeconds = await herd!.clear();

    const watch = await HerdWatch.start(clusters[0]!);
    const before = cpuByComponent(clusters[0]!);
    const concurrent = others.map((other) => other.atOnce(pods));
    const onceSeconds = await herd!.atOnce(pods);
    const after = cpuByComponent(clusters[0]!);
    const concurrentSeconds = await Promise.all(concurrent);
    const seen: Seen = await watch.end();
    const restarts = await herd!.restarts();
    const clearedSeconds = await herd!.clear();
    for (const each of [herd!, ...others]) each.close();
    return {
      runtime,
      pods,
      oneAfterAnotherSeconds: round(oneSeconds, 1),
      atOnceSeconds: round(onceSeconds, 1),
      ratio: round(onceSeconds / oneSeconds),
      ...(others.length > 0 ? { besideSeconds: concurrentSeconds.map((s) => round(s, 1)) } : {}),
      ...seen,
      restarts,
      cpuSeconds: Object.fromEntries(
        Object.entries(after).map(([name, s]) => [name, round(s - (before[name] ?? 0), 1)]),
      ),
      deleteSeconds: [round(oneClearedSeconds, 1), round(clearedSeconds, 1)],
    };
  } finally {
    for (const cluster of clusters) await cluster.destroy();
    for (const path of [dir, rootfs]) rmSync(path, { recursive: true, force: true });
  }
}
