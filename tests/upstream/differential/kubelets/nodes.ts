// A cluster of Flotilla with containerd, in which upstream's kubelet takes over one of the two
// workers.
import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { silentLogger } from "@flotilla/base";
import { unmountAll } from "@flotilla/supervisor";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../../support/cluster.ts";
import { BUSYBOX, buildBusybox } from "../../../support/images.ts";
import { rememberKernel } from "../../../support/kernel-settings.ts";
import { ok } from "../../../support/run.ts";

/** The nodes of both kubelets. */
export const NODE_OF = { ours: "worker1", upstream: "worker2" } as const;

/** Port of upstream's kubelet. The paused one keeps the usual port. */
const PORT = 10350;
const MAX_READY_MS = 60_000;

export class Nodes {
  readonly cluster: TestCluster;
  private kubelet: ChildProcess | undefined;
  private readonly restoreKernel = rememberKernel();

  private constructor(cluster: TestCluster) {
    this.cluster = cluster;
  }

  static async start(binary: string): Promise<Nodes> {
    const nodes = new Nodes(new TestCluster("kubelets"));
    try {
      await nodes.boot(binary);
      return nodes;
    } catch (error) {
      await nodes.stop();
      throw error;
    }
  }

  private async boot(binary: string): Promise<void> {
    const { cluster } = this;
    await buildBusybox();
    const archive = join(cluster.home, "busybox.tar");
    await ok("docker", ["save", BUSYBOX, "-o", archive]);
    await cluster.flotilla([
      "up",
      "--runtime",
      "containerd",
      "--control-planes",
      "1",
      "--workers",
      "2",
    ]);
    await cluster.flotilla(["image", "load", archive]);
    rmSync(archive);
    await this.replace(NODE_OF.upstream, binary);
  }

  /**
   * Pauses a node's kubelet and starts upstream's instead, with the same settings and credentials.
   */
  private async replace(node: string, binary: string): Promise<void> {
    const { cluster } = this;
    const getPid = async (name: string) =>
      (await cluster.status()).components.find((each) => each.name === `${name}-${node}`)!.pid;
    const argv = readFileSync(`/proc/${await getPid("kubelet")}/cmdline`, "utf8").split("\0");
    const flag = (name: string) =>
      argv.find((arg) => arg.startsWith(`--${name}=`))!.slice(name.length + 3);

    const dir = join(cluster.home, "upstream-kubelet");
    mkdirSync(dir);
    const config = join(dir, "config.json");
    writeFileSync(config, JSON.stringify(configuration(dir, flag)));

    await cluster.flotilla(["pause", `kubelet@${node}`]);
    // containerd hangs when an event subscriber stops reading. A restart drops the paused kubelet's
    // subscription.
    await cluster.flotilla(["restart", `containerd@${node}`]);
    const containerd = await eventually("the new containerd", () => getPid("containerd"));

    const log = openSync(join(dir, "log"), "a");
    const flags = ["kubeconfig", "hostname-override", "node-ip"].map(
      (name) => `--${name}=${flag(name)}`,
    );
    // What the kubelet mounts must be visible to containerd, so both are in the same namespaces.
    const inside = ["--target", String(containerd), "--net", "--uts", "--mount", "--"];
    const args = [
      ...inside,
      binary,
      `--config=${config}`,
      `--root-dir=${join(dir, "root")}`,
      `--cert-dir=${dir}`,
      ...flags,
    ];
    this.kubelet = spawn("nsenter", args, { stdio: ["ignore", log, log] });

    await eventually(
      "upstream's kubelet has registered its node",
      async () => {
        if (this.kubelet!.exitCode !== null) {
          throw new Error(
            `upstream's kubelet exited:\n${readFileSync(join(dir, "log"), "utf8").slice(-3_000)}`,
          );
        }
        const { status } = await cluster.json("get", "node", node);
        const ready = status.conditions.find(({ type }: { type: string }) => type === "Ready");
        return status.daemonEndpoints.kubeletEndpoint.Port === PORT && ready.status === "True";
      },
      MAX_READY_MS,
    );
  }

  async stop(): Promise<void> {
    if (this.kubelet?.exitCode === null) {
      const exited = new Promise((resolve) => this.kubelet!.once("exit", resolve));
      this.kubelet.kill("SIGKILL");
      await exited;
    }
    await this.cluster.flotilla(["down"]).catch((error: Error) => console.error(error.message));
    // The volumes of upstream's pods are still mounted.
    await unmountAll(this.cluster.home, silentLogger);
    await this.cluster.destroy();
    await this.restoreKernel();
  }
}

/** Returns a configuration for upstream's kubelet with the values that ours has as flags. */
function configuration(dir: string, flag: (name: string) => string): object {
  return {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    containerRuntimeEndpoint: flag("container-runtime-endpoint"),
    cgroupDriver: "cgroupfs",
    failCgroupV1: false,
    failSwapOn: false,
    volumePluginDir: `${dir}/plugins`,
    enforceNodeAllocatable: [],
    port: PORT,
    healthzPort: PORT - 2,
    authentication: { x509: { clientCAFile: flag("client-ca-file") } },
    clusterDNS: [flag("cluster-dns")],
    clusterDomain: flag("cluster-domain"),
    resolvConf: flag("resolv-conf"),
    podLogsDir: `${flag("pod-logs-dir")}-upstream`,
    evictionHard: { "memory.available": "100Mi", "nodefs.available": "50Mi" },
    imageGCHighThresholdPercent: 95,
    imageGCLowThresholdPercent: 90,
  };
}
