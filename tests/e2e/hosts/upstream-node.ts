// Sets up kubeadm's prerequisites on a host: containerd, the CNI plugins, and a kubelet that is
// restarted as by an init system.
import { spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { copyBinary } from "@flotilla/oci/copy-binary.ts";
import { type DirectoryImage, packImages } from "@flotilla/oci/pack-directory.ts";
import { eventually } from "@flotilla/testing";
import { busyboxRootfs } from "../../support/images.ts";
import { rememberSysctls } from "../../support/kernel-settings.ts";
import { failure, type Result } from "../../support/run.ts";
import type { Host } from "./lan.ts";

/** The directory with upstream's binaries. From 1.34 on, kubeadm's flags need etcd 3.6. */
export const UPSTREAM = process.env["KUBERNETES_BIN"] ?? "";
/** The directory with the CNI plugins bridge, host-local, loopback and portmap. */
const CNI_BIN = process.env["CNI_BIN"] ?? "/opt/cni/bin";

/** Why the tests with upstream's binaries are skipped, or false. */
export function missingBinaries(...binaries: string[]): string | false {
  if (process.getuid?.() !== 0) return "needs root";
  if (!UPSTREAM) return "KUBERNETES_BIN doesn't name a directory with kubeadm and kubelet";
  const files = [
    ...["kubeadm", "kubelet", ...binaries].map((name) => join(UPSTREAM, name)),
    ...["bridge", "host-local", "loopback", "portmap"].map((name) => join(CNI_BIN, name)),
    ...["containerd", "containerd-shim-runc-v2", "ctr"].map((name) => `/usr/bin/${name}`),
  ];
  const missing = files.filter((file) => !existsSync(file));
  return (
    missing.length > 0 &&
    `${missing.join(", ")} missing (KUBERNETES_BIN and CNI_BIN name the directories)`
  );
}

const SOCKET = "/run/containerd/containerd.sock";
const PAUSE = "registry.k8s.io/pause:3.10.2";
/** The cgroup root of upstream's kubelet. All simulated hosts share one cgroup hierarchy. */
const getCgroupRoot = ({ name }: Host): string => `flotilla-host-${name}-pods`;
const CONTROLLERS = [
  "cpu",
  "cpuacct",
  "cpuset",
  "memory",
  "devices",
  "freezer",
  "blkio",
  "pids",
  "systemd",
  "unified",
];

/** Starts what kubeadm expects on a host. Everything exits when the host is powered off. */
export async function prepareUpstreamNode(host: Host): Promise<void> {
  // With several nodes, the values from before the first one are written last.
  process.prependOnceListener("exit", rememberSysctls());

  // Upstream's kubelet exits unless it can set global sysctls, such as vm.overcommit_memory. For
  // the controller manager, it creates a directory in /usr/libexec, which is read-only here.
  await host.sh(`mount -o remount,bind,rw /proc/sys
mount -t tmpfs tmpfs /usr/libexec
rm -rf /etc/cni/net.d
mkdir -p /etc/containerd /etc/cni/net.d /var/lib/kubelet /run/containerd
cat > /etc/containerd/config.toml <<'END'
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${PAUSE}"
tolerate_missing_hugetlb_controller = true
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "${CNI_BIN}"
END
for controller in ${CONTROLLERS.join(" ")}; do
  dir=/sys/fs/cgroup/$controller/${getCgroupRoot(host)}
  [ -d /sys/fs/cgroup/$controller ] && mkdir -p $dir
  [ $controller = cpuset ] && for file in cpuset.cpus cpuset.mems; do cat /sys/fs/cgroup/cpuset/$file > $dir/$file; done
done
[ -e /sys/fs/cgroup/cgroup.controllers ] && mkdir -p /sys/fs/cgroup/${getCgroupRoot(host)}
true`);

  background(host, "containerd", "exec containerd");
  await eventually("containerd responds", () => host.sh("ctr version"));

  // As in kubeadm's systemd unit for the kubelet.
  background(
    host,
    "kubelet",
    `while :; do
  if [ -e /var/lib/kubelet/config.yaml ]; then
    KUBELET_KUBEADM_ARGS=; . /var/lib/kubelet/kubeadm-flags.env
    ${UPSTREAM}/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf \\
      --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS
  fi
  sleep 1
done`,
  );

  const rootfs = busyboxRootfs();
  try {
    await importImages(host, rootfs, [
      { name: PAUSE, cmd: ["/bin/sleep", "2147483647"], env: { PATH: "/bin" } },
    ]);
  } finally {
    rmSync(rootfs, { recursive: true, force: true });
  }
}

/** Starts a process on the host, with its output in /var/log. */
function background(host: Host, name: string, script: string): void {
  const log = openSync(join(host.logs, `${name}.log`), "a");
  spawn(
    "nsenter",
    [`--target=${host.pid}`, "--mount", "--net", "--uts", "--pid", "--", "sh", "-c", script],
    {
      stdio: ["ignore", log, log],
      env: { PATH: `${process.env["PATH"]}:/usr/sbin:/sbin` },
    },
  );
}

/** Imports images with this root file system into the host's containerd. */
export async function importImages(
  host: Host,
  rootfs: string,
  images: readonly DirectoryImage[],
): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-image-"));
  try {
    const archive = join(dir, "images.tar");
    await packImages(rootfs, images, archive, process.arch);
    await host.sh(`ctr --namespace k8s.io images import --snapshotter overlayfs ${archive}`);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Creates a root file system that contains these binaries. */
export async function rootfsWith(binaries: readonly string[]): Promise<string> {
  const root = mkdtempSync(join(tmpdir(), "flotilla-rootfs-"));
  for (const name of ["bin", "etc", "tmp", "run", "proc", "sys", "dev"]) {
    mkdirSync(join(root, name));
  }
  for (const binary of binaries) await copyBinary(root, binary);
  return root;
}

/** Runs kubeadm on a host. There is no systemd, so the cgroup driver is cgroupfs. */
export async function kubeadm(host: Host, ...args: string[]): Promise<Result> {
  const patches = "/etc/kubeadm-patches";
  const cgroups = {
    cgroupDriver: "cgroupfs",
    cgroupRoot: `/${getCgroupRoot(host)}`,
    failCgroupV1: false,
  };
  // Pods see changes of their ConfigMaps after this time, by default a minute.
  const kubelet = { ...cgroups, failSwapOn: false, syncFrequency: "10s" };
  await host.sh(`mkdir -p ${patches} && cat > ${patches}/kubeletconfiguration+merge.json`, {
    stdin: JSON.stringify(kubelet),
  });
  const extraFlags = [
    `--patches=${patches}`,
    `--cri-socket=unix://${SOCKET}`,
    "--ignore-preflight-errors=SystemVerification,Swap,NumCPU,Mem",
  ];
  return host.try(join(UPSTREAM, "kubeadm"), [...args, ...extraFlags], {
    env: { PATH: `${UPSTREAM}:${process.env["PATH"]}:/usr/sbin:/sbin` },
  });
}

export function success(result: Result, what = "kubeadm"): string {
  if (result.code !== 0) throw failure(what, [], result);
  return result.stdout;
}
