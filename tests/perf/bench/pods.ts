// Measures the time until one pod, and twenty at once, are Running with each of the two runtimes,
// compared to Docker starting the same containers.
import { rmSync } from "node:fs";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX, buildBusybox, busyboxRootfs } from "../../support/images.ts";
import { ok } from "../../support/run.ts";
import { ApiAccess } from "./api-access.ts";
import { median, round, timedSeconds } from "./measure.ts";

const pod = (name: string, runtimeClassName: string) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { bench: "pods" } },
  spec: {
    runtimeClassName,
    terminationGracePeriodSeconds: 0,
    containers: [{ name: "c", image: BUSYBOX, command: ["sleep", "3600"] }],
  },
});
const PODS = "/api/v1/namespaces/default/pods";

/**
 * Starts two containers for each pod: one that holds the namespaces, and one that runs the command.
 */
async function rawDocker(count: number): Promise<number> {
  const names = Array.from({ length: count }, (_, i) => `flotilla-bench-${process.pid}-${i}`);

  try {
    return await timedSeconds(() =>
      Promise.all(
        names.map(async (name) => {
          await ok("docker", [
            "run",
            "-d",
            "--network",
            "none",
            "--name",
            `${name}-p`,
            BUSYBOX,
            "sleep",
            "3600",
          ]);
          await ok("docker", [
            "run",
            "-d",
            "--network",
            `container:${name}-p`,
            "--name",
            name,
            BUSYBOX,
            "sleep",
            "3600",
          ]);
        }),
      ),
    );
  } finally {
    await ok("docker", ["rm", "-f", ...names.flatMap((name) => [name, `${name}-p`])]);
  }
}

/**
 * Measures the time from the first POST until the last pod is Running. The client checks every 20
 * ms.
 */
async function pods(cluster: TestCluster, count: number, runtimeClass: string): Promise<number> {
  const api = new ApiAccess(cluster.superAdminKubeconfig);
  await api.call("GET", PODS);
  const took = await timedSeconds(async () => {
    for (let i = 0; i < count; i++) await api.call("POST", PODS, pod(`bench-${i}`, runtimeClass));
    const running = async () => {
      const { body } = await api.call("GET", `${PODS}?labelSelector=bench%3Dpods`);
      return (
        body.items.filter((item: any) => item.status?.containerStatuses?.[0]?.state?.running)
          .length === count
      );
    };
    await eventually("all run", running, 120_000, 20);
  });
  api.close();
  await cluster.kubectl("delete", "pods", "-l", "bench=pods", "--now");
  return took;
}

export default async function bench(args: string[]): Promise<Record<string, unknown>> {
  const runs = Number(args[0] ?? 3);
  await buildBusybox();
  const cluster = new TestCluster("bench-pods");
  const rootfs = busyboxRootfs();

  try {
    await cluster.flotilla(["up", "--runtime", "docker"]);
    await cluster.flotilla(["image", "add", BUSYBOX, "--path", rootfs, "--env", "PATH=/bin"]);

    const metrics: Record<string, unknown> = { runs };
    for (const count of [1, 20]) {
      const ours: number[] = [];
      const process: number[] = [];
      const raw: number[] = [];
      for (let i = 0; i < runs; i++) {
        raw.push(await rawDocker(count));
        ours.push(await pods(cluster, count, "docker"));
        process.push(await pods(cluster, count, "process"));
      }

      metrics[`pods${count}Seconds`] = round(median(ours));
      metrics[`docker${count}Seconds`] = round(median(raw));
      metrics[`ratio${count}`] = round(median(ours.map((s, i) => s / raw[i]!)));
      metrics[`process${count}Seconds`] = round(median(process));
      metrics[`process_ratio${count}`] = round(median(process.map((s, i) => s / raw[i]!)));
    }

    return metrics;
  } finally {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  }
}
