// Starts single-node upstream Kubernetes 1.20: etcd, API server, controller manager, scheduler,
// kubelet with containerd, and kube-proxy. The components start in parallel, which is faster than
// `kubeadm init`, where the kubelet starts them sequentially.
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isConditionTrue, type Node as KubeNode } from "@flotilla/api";
import { rememberKernel } from "../../support/kernel-settings.ts";
import { ok, run } from "../../support/run.ts";

const NODE = "10.99.0.2";
const SERVICES = "10.96.0.0/12";
const PODS = "10.244.0.0/16";
const READY_TIMEOUT_MS = 120_000;

/**
 * Sets up the node's network namespace and sleeps until killed. There is no default route, so the
 * kubelet's requests for cloud provider metadata fail fast.
 */
const NETNS_SCRIPT = `set -e
ip link set lo up
ip link add eth0 type veth peer name other
ip link set other up
ip address add ${NODE}/24 dev eth0
ip link set eth0 up
echo ready
exec sleep infinity`;

/**
 * Returns the prerequisites for an upstream node that the host lacks, apart from the Kubernetes
 * binaries.
 */
export async function missingForNode(): Promise<string[]> {
  const names = ["etcd", "containerd", "runc", "curl"];
  const found = await Promise.all(names.map((name) => run("which", [name])));
  return [
    ...names.filter((_, i) => found[i]!.code !== 0),
    ...(process.getuid?.() === 0 ? [] : ["root's rights"]),
  ];
}

/**
 * Starts a cluster and resolves to the seconds until its node is Ready. Restores the host
 * afterwards.
 */
export async function bootUpstream(binDir: string): Promise<number> {
  const restore = rememberKernel();
  const dir = mkdtempSync(join(tmpdir(), "flotilla-upstream-"));
  const node = spawn("unshare", ["--net", "--mount", "sh", "-c", NETNS_SCRIPT], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const children: ChildProcess[] = [];

  const inside = (command: string, ...args: string[]) => [
    "-t",
    String(node.pid),
    "-n",
    "-m",
    "--",
    command,
    ...args,
  ];

  const start = (command: string, ...args: string[]) => {
    const log = openSync(join(dir, `${command.split("/").at(-1)}.log`), "a");
    const child = spawn("nsenter", inside(command, ...args), {
      cwd: dir,
      stdio: ["ignore", log, log],
    });
    closeSync(log);
    children.push(child);
  };

  const get = (path: string) => {
    const client = join(dir, "pki/apiserver-kubelet-client");
    const access = [
      "--cacert",
      join(dir, "pki/ca.crt"),
      "--cert",
      `${client}.crt`,
      "--key",
      `${client}.key`,
    ];
    return run("nsenter", inside("curl", "-s", ...access, `https://${NODE}:6443${path}`));
  };

  try {
    await new Promise((resolve) => node.stdout!.once("data", resolve));
    const fromMs = performance.now();
    const file = (name: string) => join(dir, name);
    writeConfigs(dir);
    start("containerd", "-c", file("containerd.toml"));

    const phase = (...args: string[]) =>
      ok(join(binDir, "kubeadm"), [
        "init",
        "phase",
        ...args,
        `--apiserver-advertise-address=${NODE}`,
      ]);
    const common = [`--cert-dir=${file("pki")}`, "--kubernetes-version=v1.20.2"];
    await phase("certs", "all", ...common);
    await phase("kubeconfig", "all", ...common, `--kubeconfig-dir=${dir}`, "--node-name=node");

    start("etcd", `--data-dir=${file("etcd")}`);
    start(join(binDir, "kube-apiserver"), ...apiServerFlags(file("pki")));
    await until("the API server", async () => (await get("/readyz")).stdout === "ok");

    for (const name of ["controller-manager", "scheduler"]) {
      const config = file(`${name}.conf`);
      const access = ["kubeconfig", "authentication-kubeconfig", "authorization-kubeconfig"].map(
        (flag) => `--${flag}=${config}`,
      );
      start(
        join(binDir, `kube-${name}`),
        ...access,
        ...(name === "scheduler" ? [] : controllerFlags(file("pki"))),
      );
    }

    start(
      join(binDir, "kube-proxy"),
      `--kubeconfig=${file("admin.conf")}`,
      `--cluster-cidr=${PODS}`,
      "--conntrack-max-per-core=0",
    );
    start(
      join(binDir, "kubelet"),
      `--kubeconfig=${file("kubelet.conf")}`,
      `--config=${file("kubelet.yaml")}`,
      `--root-dir=${file("kubelet")}`,
      `--cert-dir=${file("kubelet-pki")}`,
      "--container-runtime=remote",
      `--container-runtime-endpoint=unix://${file("containerd.sock")}`,
      "--hostname-override=node",
      `--node-ip=${NODE}`,
    );

    await until("the node", async () => {
      // This version crashes with newer releases of Go when it indents JSON, which it does for
      // curl.
      const { stdout } = await get("/api/v1/nodes/node?pretty=false");
      const { status } = JSON.parse(stdout) as KubeNode;
      return isConditionTrue(status?.conditions, "Ready");
    });
    return (performance.now() - fromMs) / 1000;
  } finally {
    for (const child of [...children.reverse(), node]) await terminate(child);
    rmSync(dir, { recursive: true, force: true });
    await restore();
  }
}

function writeConfigs(dir: string): void {
  mkdirSync(join(dir, "cni"));
  const bridge = {
    type: "bridge",
    bridge: "cni0",
    isGateway: true,
    ipam: { type: "host-local", subnet: "10.244.0.0/24" },
  };
  writeFileSync(
    join(dir, "cni/10-bridge.conflist"),
    JSON.stringify({ cniVersion: "0.4.0", name: "pods", plugins: [bridge] }),
  );

  const toml = [
    "version = 2",
    `root = "${dir}/containerd"`,
    `state = "${dir}/containerd-state"`,
    "[grpc]",
    `address = "${dir}/containerd.sock"`,
    '[plugins."io.containerd.grpc.v1.cri".cni]',
    'bin_dir = "/usr/lib/cni"',
    `conf_dir = "${dir}/cni"`,
  ];
  writeFileSync(join(dir, "containerd.toml"), toml.join("\n"));

  const kubelet = {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    authentication: { x509: { clientCAFile: join(dir, "pki/ca.crt") } },
    failSwapOn: false,
  };
  writeFileSync(join(dir, "kubelet.yaml"), JSON.stringify(kubelet));
}

const apiServerFlags = (pki: string): string[] => [
  "--etcd-servers=http://127.0.0.1:2379",
  `--advertise-address=${NODE}`,
  `--client-ca-file=${pki}/ca.crt`,
  `--tls-cert-file=${pki}/apiserver.crt`,
  `--tls-private-key-file=${pki}/apiserver.key`,
  `--kubelet-client-certificate=${pki}/apiserver-kubelet-client.crt`,
  `--kubelet-client-key=${pki}/apiserver-kubelet-client.key`,
  "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
  `--service-account-key-file=${pki}/sa.pub`,
  `--service-account-signing-key-file=${pki}/sa.key`,
  `--service-cluster-ip-range=${SERVICES}`,
  "--authorization-mode=Node,RBAC",
  "--enable-admission-plugins=NodeRestriction",
  "--allow-privileged",
];

const controllerFlags = (pki: string): string[] => [
  `--cluster-cidr=${PODS}`,
  "--allocate-node-cidrs",
  `--service-cluster-ip-range=${SERVICES}`,
  `--root-ca-file=${pki}/ca.crt`,
  `--service-account-private-key-file=${pki}/sa.key`,
  "--use-service-account-credentials",
];

async function until(what: string, check: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + READY_TIMEOUT_MS;
  while (!(await check())) {
    if (performance.now() > endMs)
      throw new Error(
        `${what} of upstream's cluster isn't ready after ${READY_TIMEOUT_MS / 1000} s`,
      );
    await new Promise((resolve) => setTimeout(resolve, 250));
  }
}

/** Sends SIGTERM, then SIGKILL after two seconds. */
async function terminate(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = new Promise((resolve) => child.once("exit", resolve));
  child.kill();
  const timer = setTimeout(() => child.kill("SIGKILL"), 2_000);
  await exited;
  clearTimeout(timer);
}
