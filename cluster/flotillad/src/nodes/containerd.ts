import { accessSync, constants, lstatSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { joinHostPort, type Random, shellQuote, unlessErrorCode } from "@flotilla/base";
import type { Layout, NodeLayout } from "@flotilla/cluster-spec";
import {
  getGateway,
  type Network,
  NODE_INSTALL,
  NODE_PATHS,
  nodeCommand,
} from "@flotilla/cluster-spec";
import { listKernelSettings } from "@flotilla/linux/kernel-settings.ts";
import { MIRROR_TOKEN_HEADER } from "@flotilla/oci";
import { lowestOomScoreAdj, replaceFile } from "@flotilla/process";
import { makeNodeDirectory } from "@flotilla/supervisor";
import { CNI_BIN } from "./cni-plugins.ts";

/** Returns the address of the registry mirror (`serveMirror`) in the node network. */
export const getMirrorAddress = (network: Network): string =>
  joinHostPort(getGateway(network), 5000);
/** The pause image. Only our mirror serves it. */
export const PAUSE = { repository: "flotilla.dev/pause", tag: "0.1.0" };

/** Returns the paths of a node's containerd. */
export const containerdPaths = ({ root, run }: Pick<NodeLayout, "root" | "run">) => ({
  config: join(root, "etc/containerd/config.toml"),
  registries: join(root, "etc/containerd/certs.d"),
  cniConf: join(root, "etc/containerd/cni"),
  runc: join(root, "etc/containerd/runc"),
  cniBin: join(root, CNI_BIN),
  data: join(root, "var/lib/containerd"),
  state: join(run, "containerd"),
  socket: join(run, "containerd.sock"),
});

/** Looks up a binary in `path`. Returns undefined if it isn't installed. */
export function findBinary(name: string, path: string): string | undefined {
  return path
    .split(":")
    .map((dir) => join(dir, name))
    .find((file) => {
      try {
        accessSync(file, constants.X_OK);
        return true;
      } catch {
        return false; // any failure means that it isn't executable
      }
    });
}

/**
 * Returns the token with which containerd authenticates to the mirror, generating it on the first
 * call.
 */
export function ensureMirrorToken(layout: Layout, random: Random): string {
  const stored = unlessErrorCode(["ENOENT"], () => readFileSync(layout.mirrorToken, "utf8"));
  if (stored) return stored;

  const token = Buffer.from(random.bytes(24)).toString("base64url");
  replaceFile(layout.mirrorToken, token, 0o600);
  return token;
}

/**
 * Writes a node's containerd configuration and CNI plugins. It keeps what users commonly replace.
 */
export function writeContainerdFiles(
  layout: NodeLayout,
  hostCniPath: string,
  network: Network,
  mirrorToken: string,
): void {
  const paths = containerdPaths(NODE_PATHS);

  const write = (file: string, text: string) => {
    makeNodeDirectory(layout.root, dirname(layout.root + file));
    replaceFile(layout.root + file, text, text.startsWith("#!") ? 0o755 : 0o600);
  };

  const writeDefault = (file: string, text: string) => {
    if (!lstatSync(layout.root + file, { throwIfNoEntry: false })) write(file, text);
  };

  writeDefault(paths.config, config(paths));
  write(paths.runc, wrapRunc(["/sys", ...listKernelSettings()]));
  const header = `${MIRROR_TOKEN_HEADER} = "${mirrorToken}"`;
  write(
    join(paths.registries, "_default/hosts.toml"),
    `server = "http://${getMirrorAddress(network)}"\n\n[header]\n${header}\n\n[host]\n`,
  );

  const plugin = {
    type: "flotilla",
    capabilities: { portMappings: true },
    confDir: NODE_PATHS.cniConf,
    binDirs: [CNI_BIN],
  };
  write(
    join(paths.cniConf, "flotilla.conflist"),
    JSON.stringify({ cniVersion: "1.0.0", name: "flotilla", plugins: [plugin] }),
  );

  const quoted = nodeCommand(NODE_INSTALL, "cni").map(shellQuote);
  write(join(paths.cniBin, "flotilla"), `#!/bin/sh\nexec ${quoted.join(" ")}\n`);
  if (!findBinary("loopback", hostCniPath)) {
    writeDefault(join(paths.cniBin, "loopback"), LOOPBACK);
  }
}

/**
 * Returns a script that wraps runc. containerd has no setting for the read-only paths of privileged
 * containers, which could change the host's kernel. So this script adds them to their runtime
 * specs.
 */
const wrapRunc = (readonlyPaths: readonly string[]) => `#!/bin/sh
for argument; do
  if [ "$previous" = --bundle ] && ! grep -q '"readonlyPaths":\\[' "$argument/config.json"; then
    sed -i 's|"linux":{|&"readonlyPaths":${JSON.stringify(readonlyPaths)},|' "$argument/config.json" || exit
    break
  fi
  previous=$argument
done
exec runc "$@"
`;

/** A loopback CNI plugin for hosts that have none. containerd calls it for every pod. */
const LOOPBACK = `#!/bin/sh
cat > /dev/null
[ "$CNI_COMMAND" = ADD ] || exit 0
nsenter --net="$CNI_NETNS" ip link set lo up || exit 1
printf '{"cniVersion":"0.3.1","interfaces":[{"name":"lo","sandbox":"%s"}]}\\n' "$(printf %s "$CNI_NETNS" | sed 's/"/\\\\"/g')"
`;

function config(paths: ReturnType<typeof containerdPaths>): string {
  const text = JSON.stringify; // TOML strings are quoted like JSON strings
  return `version = 2
root = ${text(paths.data)}
state = ${text(paths.state)}
# These plugins need other filesystems.
disabled_plugins = [
  "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.btrfs",
  "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.zfs"
]

[grpc]
address = ${text(paths.socket)}

[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${PAUSE.repository}:${PAUSE.tag}"
netns_mounts_under_state_dir = true
tolerate_missing_hugetlb_controller = true
image_pull_with_sync_fs = true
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
BinaryName = ${text(paths.runc)}
Root = ${text(join(paths.state, "runc"))}
SystemdCgroup = false
`;
}
