import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../support/cluster.ts";

/**
 * A cloud-controller-manager built with upstream's k8s.io/cloud-provider framework for our cloud's
 * API.
 */
const MANAGER = process.env["CLOUD_CONTROLLER_MANAGER"];
/** Upstream's cluster-autoscaler, with the cloud provider externalgrpc. */
const AUTOSCALER = process.env["CLUSTER_AUTOSCALER"];

/** A Deployment for the small instances of the node group, of which there are none at first. */
export const needsNewNode = (name: string): object => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name },
  spec: {
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: {
        nodeSelector: { "node.kubernetes.io/instance-type": "small" },
        containers: [{ name: "c", image: "busybox:1", command: ["sleep", "100000"] }],
      },
    },
  },
});

/** Replaces our components with upstream's binaries, which get the same configuration files. */
export function upstreamSuite(cluster: TestCluster): void {
  const dir = () => join(cluster.stateDir, cluster.name);
  /** Runs a binary on the host during a test. Its output goes to the cluster's logs. */
  const start = (executable: string, args: readonly string[]) => {
    const log = openSync(join(dir(), "logs", `upstream-${executable.split("/").at(-1)}.log`), "w");
    const child = spawn(executable, [...args, `--kubeconfig=${join(dir(), "admin.conf")}`], {
      stdio: ["ignore", log, log],
    });
    return async () => {
      const exited = once(child, "exit");
      child.kill("SIGKILL");
      await exited;
    };
  };
  const nodes = async (): Promise<any[]> => (await cluster.json("get", "nodes")).items;

  test("upstream's framework for cloud controllers works with the cloud", {
    skip: !MANAGER && "no CLOUD_CONTROLLER_MANAGER",
  }, async (t) => {
    const kubernetes = join(dir(), "nodes/cp1/etc/kubernetes");
    rmSync(join(kubernetes, "manifests/cloud-controller-manager.yaml"));
    await eventually("our controller manager has exited", async () => {
      const { items } = await cluster.json(
        "get",
        "pods",
        "-n",
        "kube-system",
        "-l",
        "component=cloud-controller-manager",
      );
      return items.length === 0 || undefined;
    });

    // Clusters on the same host have different CIDRs.
    const podCidr = (await nodes())[0].spec.podCIDR.replace(/\.\d+\.\d+\/24$/, ".0.0/16");
    const stop = start(MANAGER!, [
      ...[
        "--cloud-provider=flotilla",
        `--cloud-config=${join(kubernetes, "cloud.json")}`,
        "--leader-elect=false",
      ],
      ...[
        "--allocate-node-cidrs=true",
        `--cluster-cidr=${podCidr}`,
        "--configure-cloud-routes=true",
        "--node-monitor-period=1s",
      ],
    ]);
    t.after(stop);

    await cluster.flotilla(["cloud", "create", "--instance-name", "extra", "--zone", "berlin"]);
    const extra = await eventually("the node is initialized", async () =>
      (await nodes()).find(
        ({ metadata, spec }) => metadata.name === "extra" && spec.providerID && !spec.taints,
      ),
    );
    assert.equal(extra.metadata.labels["topology.kubernetes.io/zone"], "berlin");

    await cluster.kubectl("create", "service", "loadbalancer", "upstream", "--tcp=80:8080");
    await eventually(
      "an address",
      async () =>
        (await cluster.json("get", "service", "upstream")).status.loadBalancer.ingress?.[0]?.ip,
    );
    await cluster.kubectl("delete", "service", "upstream");

    await cluster.flotilla(["cloud", "delete", "extra"]);
    await eventually(
      "the node is gone",
      async () => !(await nodes()).some(({ metadata }) => metadata.name === "extra") || undefined,
    );
  });

  test("upstream's cluster-autoscaler works with the cloud", {
    skip: !AUTOSCALER && "no CLUSTER_AUTOSCALER",
  }, async (t) => {
    await cluster.kubectl(
      "-n",
      "kube-system",
      "scale",
      "deployment",
      "cluster-autoscaler",
      "--replicas=0",
    );
    // A process that has just started may miss SIGTERM, and then runs until its grace period
    // expires.
    await cluster.kubectl(
      "-n",
      "kube-system",
      "wait",
      "pod",
      "--for=delete",
      "--selector=k8s-app=cluster-autoscaler",
      "--timeout=2m",
    );

    const config = join(dir(), "cloud/autoscaler/cloud-config.yaml");
    const stop = start(AUTOSCALER!, [
      "--cloud-provider=externalgrpc",
      `--cloud-config=${config}`,
      "--leader-elect=false",
      "--scan-interval=2s",
      ...[
        "--scale-down-unneeded-time=5s",
        "--scale-down-delay-after-add=5s",
        "--unremovable-node-recheck-timeout=5s",
      ],
    ]);
    t.after(stop);

    const applied = await cluster.tryKubectl(["apply", "-f", "-"], {
      stdin: JSON.stringify(needsNewNode("more")),
    });
    assert.equal(applied.code, 0, applied.stderr);
    await eventually(
      "the pod runs",
      async () => (await cluster.json("get", "deployment", "more")).status.readyReplicas,
    );
    const added = async () =>
      (await nodes()).filter(({ metadata }) => metadata.name.startsWith("pool-")).length;
    assert.ok((await added()) > 0);

    await cluster.kubectl("delete", "deployment", "more");
    await eventually("the node is removed", async () => (await added()) === 0);
  });
}
