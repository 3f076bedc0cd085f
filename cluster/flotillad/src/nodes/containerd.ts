import { accessSync, chmodSync, constants, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { joinHostPort, shellQuote, unlessErrorCode } from "@flotilla/base";
import type { MachineLayout } from "@flotilla/cluster-spec";
import { gatewayOf, type Install, type Network, nodeCommand } from "@flotilla/cluster-spec";
import { lowestOomScoreAdj } from "@flotilla/process";

/** Address at which machines reach the registry that passes their requests on to all others (`serveMirror`). */
export const mirrorOf = (network: Network): string => joinHostPort(gatewayOf(network), 5000);
/** The image of the pods' pause containers. Only our own registry has it. */
export const PAUSE = { repository: "flotilla.dev/pause", tag: "0.1.0" };

const PROGRAMS = ["containerd", "containerd-shim-runc-v2", "runc", "ctr"] as const;
type Program = (typeof PROGRAMS)[number];

/** Where containerd keeps the sockets of its shims, and the CNI library its results. Neither can be configured. */
const SHIM_SOCKETS = "/run/containerd/s";
const CNI_RESULTS = "/var/lib/cni/results";

/** Paths of a machine's containerd. */
export const containerdPaths = ({ root, run }: Pick<MachineLayout, "root" | "run">) => ({
  config: join(root, "etc/containerd/config.toml"),
  registries: join(root, "etc/containerd/certs.d"),
  cniConf: join(root, "etc/containerd/cni"),
  cniBin: join(root, "opt/cni/bin"),
  data: join(root, "var/lib/containerd"),
  state: join(run, "containerd"),
  socket: join(run, "containerd.sock"),
});

/** Returns the path of a program of containerd, or undefined if it isn't installed. */
export function findProgram(name: Program, path: string): string | undefined {
  return path
    .split(":")
    .map((folder) => join(folder, name))
    .find((file) => {
      try {
        accessSync(file, constants.X_OK);
        return true;
      } catch {
        return false; // the check is the test: any failure means that it can't be run
      }
    });
}

/** Returns why no containerd can be started on this host, or undefined if it can. */
export function containerdProblem(path: string, isRoot: boolean): string | undefined {
  if (!isRoot) return "containerd needs root; run flotilla as root, or use --runtime process";
  const missing = PROGRAMS.filter((name) => !findProgram(name, path));
  if (missing.length === 0) return undefined;
  return `this host has no ${missing.join(", ")}; install containerd (on Debian and Ubuntu: apt-get install containerd), or use --runtime process`;
}

/** Writes the configuration of a machine's containerd, and the CNI plug-ins that it runs. */
export function writeContainerdFiles(folder: MachineLayout, install: Install, cniBinDir: string, network: Network): void {
  const paths = containerdPaths(folder);
  const write = (file: string, text: string) => {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  };
  write(paths.config, config(paths, findProgram("runc", install.path) ?? "runc"));
  write(join(paths.registries, "_default/hosts.toml"), `server = "http://${mirrorOf(network)}"\n\n[host]\n`);
  const plugin = { type: "flotilla", capabilities: { portMappings: true }, confDir: folder.cniConf, binDirs: cniBinDir.split(":") };
  write(join(paths.cniConf, "flotilla.conflist"), JSON.stringify({ cniVersion: "1.0.0", name: "flotilla", plugins: [plugin] }));
  const quoted = nodeCommand(install, "cni").map(shellQuote);
  write(join(paths.cniBin, "flotilla"), `#!/bin/sh\nexec ${quoted.join(" ")}\n`);
  write(join(paths.cniBin, "loopback"), LOOPBACK);
  for (const name of ["flotilla", "loopback"]) chmodSync(join(paths.cniBin, name), 0o755);
}

/** Containerd calls this plug-in for every pod, in addition to those of the configuration. */
const LOOPBACK = `#!/bin/sh
cat > /dev/null
[ "$CNI_COMMAND" = ADD ] || exit 0
nsenter --net="$CNI_NETNS" ip link set lo up || exit 1
printf '{"cniVersion":"0.3.1","interfaces":[{"name":"lo","sandbox":"%s"}]}\\n' "$(printf %s "$CNI_NETNS" | sed 's/"/\\\\"/g')"
`;

function config(paths: ReturnType<typeof containerdPaths>, runc: string): string {
  const text = JSON.stringify; // the strings of TOML are written like those of JSON
  return `version = 2
root = ${text(paths.data)}
state = ${text(paths.state)}
# These plug-ins need other file systems, or write to folders that all containerds of a host share.
disabled_plugins = [
  "io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.btrfs",
  "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.zfs"
]

[grpc]
address = ${text(paths.socket)}

# Since containerd 2, its interface for plug-ins (NRI) is on by default. All nodes of a host would share one socket for it.
[plugins."io.containerd.nri.v1.nri"]
disable = true

[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${PAUSE.repository}:${PAUSE.tag}"
netns_mounts_under_state_dir = true
tolerate_missing_hugetlb_controller = true
restrict_oom_score_adj = ${lowestOomScoreAdj() > -1000}

[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = ${text(paths.cniBin)}
conf_dir = ${text(paths.cniConf)}

[plugins."io.containerd.grpc.v1.cri".registry]
config_path = ${text(paths.registries)}

[plugins."io.containerd.grpc.v1.cri".containerd]
snapshotter = "overlayfs"
default_runtime_name = "containerd"

[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.containerd]
runtime_type = "io.containerd.runc.v2"

[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.containerd.options]
BinaryName = ${text(runc)}
Root = ${text(join(paths.state, "runc"))}
SystemdCgroup = false
`;
}

/** Removes what a machine's containerd has left outside of the machine's folder. Its processes must have ended. */
export function removeContainerdTraces(folder: MachineLayout): void {
  const tasks = join(containerdPaths(folder).state, "io.containerd.runtime.v2.task/k8s.io");
  for (const id of listed(tasks)) {
    const address = read(join(tasks, id, "address")).replace("unix://", "");
    if (address.startsWith(`${SHIM_SOCKETS}/`)) rmSync(address, { force: true });
  }
  for (const name of listed(CNI_RESULTS)) {
    const file = join(CNI_RESULTS, name);
    if (read(file).includes(JSON.stringify(`${folder.run}/`).slice(0, -1))) rmSync(file, { force: true });
  }
  for (const shared of [SHIM_SOCKETS, dirname(SHIM_SOCKETS), CNI_RESULTS, dirname(CNI_RESULTS)]) {
    // It may not be there, or somebody else may have files in it.
    unlessErrorCode([...NOT_OURS, "ENOTEMPTY", "EEXIST", "EBUSY", "EROFS"], () => rmdirSync(shared));
  }
}

/** Why a path can't be one that our containerd has left. */
const NOT_OURS = ["ENOENT", "ENOTDIR", "EISDIR", "EACCES", "EPERM"];

const listed = (folder: string): string[] => unlessErrorCode(NOT_OURS, () => readdirSync(folder)) ?? [];
const read = (file: string): string => unlessErrorCode(NOT_OURS, () => readFileSync(file, "utf8")) ?? "";
