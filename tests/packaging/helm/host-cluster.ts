// The host clusters into which the chart is installed: Flotilla itself, and upstream Kubernetes.
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { eventually } from "@flotilla/testing";
import { launchBrowser } from "@flotilla/testing/browser.ts";
import { helm, kubectl } from "@flotilla/testing/clients.ts";
import type { Browser } from "playwright-core";
import { type Host, Lan } from "../../e2e/hosts/lan.ts";
import {
  importImages,
  kubeadm,
  prepareUpstreamNode,
  rootfsWith,
  success,
  UPSTREAM,
} from "../../e2e/hosts/upstream-node.ts";
import { TestCluster } from "../../support/cluster.ts";
import { ok, type Result, ROOT, type RunOptions, run } from "../../support/run.ts";

/**
 * A cluster as the chart's user sees it: with kubectl, Helm, and a way to load images onto its
 * nodes.
 */
export interface HostCluster {
  start(): Promise<void>;
  /** Loads the images of a `docker save` archive onto the nodes. */
  load(archive: string): Promise<void>;
  /**
   * Runs a shell script where kubectl and helm use this cluster.
   * @throws Error with its output if it fails
   */
  sh(script: string, options?: RunOptions): Promise<string>;
  /** Like `sh`, but it doesn't throw. */
  try(script: string, options?: RunOptions): Promise<Result>;
  /** Launches a browser in the network namespace in which kubectl forwards ports. */
  browser(): Promise<Browser>;
  stop(): Promise<void>;
}

const PATH = () =>
  `${dirname(kubectl())}:${dirname(helm())}:${process.env["PATH"]}:/usr/sbin:/sbin`;

/** A Flotilla cluster, in which the chart creates a nested one. */
export class FlotillaHost implements HostCluster {
  /** Created by `start`, because a skipped test wouldn't remove its directory. */
  private cluster!: TestCluster;

  async start(): Promise<void> {
    this.cluster = new TestCluster("helm");
    await this.cluster.flotilla([
      "up",
      "--runtime",
      "process",
      "--control-planes",
      "1",
      "--workers",
      "1",
    ]);
  }
  async load(archive: string): Promise<void> {
    await this.cluster.flotilla(["image", "load", archive]);
  }
  sh(script: string, options: RunOptions = {}): Promise<string> {
    return this.try(script, options).then((result) => success(result, script));
  }
  try(script: string, options: RunOptions = {}): Promise<Result> {
    return run("sh", ["-ec", script], {
      ...options,
      env: { ...this.cluster.environment, PATH: PATH(), ...options.env },
    });
  }
  browser(): Promise<Browser> {
    return launchBrowser();
  }
  stop(): Promise<void> {
    return this.cluster.destroy();
  }
}

const CONTROL_PLANE = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"];
/** What has to be in KUBERNETES_BIN besides kubeadm and kubelet. */
export const UPSTREAM_BINARIES = [...CONTROL_PLANE, "kube-proxy"];
const ADMIN = "/etc/kubernetes/admin.conf";

/** The CNI configuration of a single-node cluster, using the reference plugins. */
const NETWORK = {
  cniVersion: "1.0.0",
  name: "pods",
  plugins: [
    {
      type: "bridge",
      bridge: "cni0",
      isGateway: true,
      ipMasq: true,
      hairpinMode: true,
      ipam: {
        type: "host-local",
        ranges: [[{ subnet: "10.244.0.0/24" }]],
        routes: [{ dst: "0.0.0.0/0" }],
      },
    },
    { type: "portmap", capabilities: { portMappings: true } },
  ],
};

/**
 * A single-node upstream Kubernetes cluster with containerd, created by kubeadm on a simulated
 * host.
 */
export class UpstreamHost implements HostCluster {
  private lan!: Lan;
  private host!: Host;

  async start(): Promise<void> {
    this.lan = new Lan();
    this.host = await this.lan.addHost("upstream");
    await prepareUpstreamNode(this.host);

    const binary = join(UPSTREAM, "kubeadm");
    const version = (await ok(binary, ["version", "-o", "short"])).trim();
    await this.importControlPlane(version);

    await this.host.sh("mkdir -p /etc/cni/net.d && cat > /etc/cni/net.d/10-pods.conflist", {
      stdin: JSON.stringify(NETWORK),
    });
    const options = [
      `--kubernetes-version=${version}`,
      "--pod-network-cidr=10.244.0.0/16",
      "--skip-phases=addon,preflight",
    ];
    success(await kubeadm(this.host, "init", ...options));

    // The simulated host shares the kernel's conntrack limits with the real one, and may not change
    // them.
    const limits = ["max-per-core", "tcp-timeout-established", "tcp-timeout-close-wait"].map(
      (limit) => `--conntrack-${limit}=0`,
    );
    const proxy = [
      `--kubeconfig=${ADMIN}`,
      "--cluster-cidr=10.244.0.0/16",
      "--proxy-mode=nftables",
      ...limits,
    ];
    await this.host.sh(
      `nohup ${UPSTREAM}/kube-proxy ${proxy.join(" ")} >/var/log/kube-proxy.log 2>&1 </dev/null &`,
    );

    await this.sh("kubectl taint nodes --all node-role.kubernetes.io/control-plane-");
    await this.sh("kubectl wait --for=condition=Ready node --all --timeout=5m");
    await this.startClusterDns();
    for (const name of ["disk-1", "disk-2", "disk-3", "disk-4"]) await this.addVolume(name);
    await eventually("the default service account", () =>
      this.sh("kubectl get serviceaccount default"),
    );
  }

  async load(archive: string): Promise<void> {
    await this.host.sh(`ctr --namespace k8s.io images import --snapshotter overlayfs ${archive}`);
  }

  sh(script: string, options: RunOptions = {}): Promise<string> {
    return this.try(script, options).then((result) => success(result, script));
  }

  try(script: string, options: RunOptions = {}): Promise<Result> {
    return this.host.try("sh", ["-ec", script], {
      ...options,
      env: { KUBECONFIG: ADMIN, PATH: PATH(), ...options.env },
    });
  }

  browser(): Promise<Browser> {
    const file = join(this.host.logs, "browser");
    writeFileSync(
      file,
      `#!/bin/sh\nexec nsenter --target=${this.host.pid} --net /usr/bin/chromium "$@"\n`,
      { mode: 0o755 },
    );
    return launchBrowser(file);
  }

  stop(): Promise<void> {
    return this.lan.destroy();
  }

  /** Imports the images that kubeadm would pull into containerd. */
  private async importControlPlane(version: string): Promise<void> {
    const names = (
      await ok(join(UPSTREAM, "kubeadm"), [
        "config",
        "images",
        "list",
        `--kubernetes-version=${version}`,
      ])
    )
      .trim()
      .split("\n");
    const root = await rootfsWith(CONTROL_PLANE.map((name) => join(UPSTREAM, name)));
    try {
      const images = names.filter((name) =>
        CONTROL_PLANE.some((binary) => name.includes(`/${binary}:`)),
      );
      await importImages(
        this.host,
        root,
        images.map((name) => ({ name, cmd: [], env: { PATH: "/bin" } })),
      );
    } finally {
      rmSync(root, { recursive: true, force: true });
    }
  }

  /**
   * Serves cluster DNS with our own server, since the CoreDNS image would need a registry. It binds
   * only the Service's endpoint address, because responses must come from that address.
   */
  private async startClusterDns(): Promise<void> {
    await this.host.sh(
      `nohup ${process.execPath} ${ROOT}/dist/dns.mjs --kubeconfig=${ADMIN} --bind-address=${this.host.address} >/var/log/dns.log 2>&1 </dev/null &`,
    );

    const ports = ["UDP", "TCP"].map((protocol) => ({
      name: protocol.toLowerCase(),
      protocol,
      port: 53,
    }));
    const named = (name: string) => ({
      name,
      namespace: "kube-system",
      labels: { "kubernetes.io/service-name": "kube-dns" },
    });
    const items = [
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: named("kube-dns"),
        spec: { clusterIP: "10.96.0.10", ports },
      },
      {
        apiVersion: "discovery.k8s.io/v1",
        kind: "EndpointSlice",
        metadata: named("kube-dns-host"),
        addressType: "IPv4",
        endpoints: [{ addresses: [this.host.address], conditions: { ready: true } }],
        ports,
      },
    ];

    await this.sh("kubectl create -f -", {
      stdin: JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    });
  }

  /** There is no dynamic provisioner, so each claim needs a static PersistentVolume. */
  private async addVolume(name: string): Promise<void> {
    mkdirSync(join(this.host.logs, name));
    const volume = {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name },
      spec: {
        capacity: { storage: "10Gi" },
        accessModes: ["ReadWriteOnce"],
        persistentVolumeReclaimPolicy: "Retain",
        hostPath: { path: `/var/log/${name}` },
      },
    };
    await this.sh("kubectl create -f -", { stdin: JSON.stringify(volume) });
  }
}
