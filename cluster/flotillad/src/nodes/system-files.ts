import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { createHostAccessPolicy } from "@flotilla/cluster-spec/addons/index.ts";
import { getNodeView, hostAccessPolicyFile, type NodeContext } from "./components.ts";
import { containerdPaths } from "./containerd.ts";
import { KUBELET_DEFAULTS, KUBELET_DEFAULTS_TEXT } from "./kubelet-config.ts";
import { linkIfMissing, writeIfChanged, writeNodeView } from "./node-view.ts";

/**
 * Where kubeadm's nodes usually have the CRI socket. Here it is a symlink to the socket of the
 * runtime that runs the node's pods.
 */
const CRI_SOCKET = "/run/containerd/containerd.sock";

/**
 * Writes the files that a node's operating system would provide. Users' edits of
 * /etc/default/kubelet and /etc/crictl.yaml are kept.
 */
export function writeSystemFiles(context: NodeContext): void {
  const { spec, node, layout } = context;
  const paths = layout.node(node.name);
  const { root } = paths;
  const create = (path: string, text: string) =>
    existsSync(root + path) || writeIfChanged(root + path, text);

  writeNodeView(getNodeView(context));
  if (spec.deniesHostAccess) {
    writeIfChanged(
      hostAccessPolicyFile(context),
      JSON.stringify(createHostAccessPolicy(spec, layout, context.install, node.name)),
    );
  }

  for (const directory of ["var/log/containers", "run/containerd"])
    mkdirSync(join(root, directory), { recursive: true });
  const socket = spec.runtime === "containerd" ? containerdPaths(paths).socket : paths.criSocket;
  linkIfMissing(relative(join(root, "run/containerd"), socket), root + CRI_SOCKET);

  create("/etc/crictl.yaml", `runtime-endpoint: unix:///run/${basename(socket)}\n`);
  create(KUBELET_DEFAULTS, KUBELET_DEFAULTS_TEXT);
  create("/etc/hostname", `${node.name}\n`);
  create("/etc/resolv.conf", readFileSync(layout.resolvConf, "utf8"));
  const hosts =
    unlessErrorCode(["ENOENT"], () => readFileSync("/etc/hosts", "utf8")) ??
    "127.0.0.1\tlocalhost\n";
  create("/etc/hosts", `${node.address}\t${node.name}\n${hosts}`);
}
