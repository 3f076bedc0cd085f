import { lstatSync, symlinkSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { type Random, unlessErrorCode } from "@flotilla/base";
import { NODE_PATHS } from "@flotilla/cluster-spec";
import { createHostAccessPolicy } from "@flotilla/cluster-spec/addons/index.ts";
import { makeNodeDirectory } from "@flotilla/supervisor";
import { CNI_BIN } from "./cni-plugins.ts";
import { getPodRuntimeSocket, HOST_ACCESS_POLICY, type NodeContext } from "./components.ts";
import { formatDockerFiles } from "./docker-engine.ts";
import { formatKubeletDropIn } from "./kubeadm.ts";
import { KUBELET_UNIT_FILES } from "./kubelet-config.ts";
import { nodeResolvConf } from "./resolv-conf.ts";
import { writeIfChanged } from "./write-file.ts";

/**
 * Where kubeadm's nodes usually have the CRI socket. Here it is a symlink to the socket of the
 * runtime that runs the node's pods.
 */
const CRI_SOCKET = "/run/containerd/containerd.sock";

const DROP_IN = "/etc/systemd/system/kubelet.service.d/11-flotilla.conf";

const DIRECTORIES = [CNI_BIN, "/var/log/containers", dirname(CRI_SOCKET)];

/** The files that are the same on all nodes until a user edits them. */
export const DEFAULT_FILES: Record<string, string> = {
  ...KUBELET_UNIT_FILES,
  "/etc/passwd": "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/usr/sbin/nologin\n",
  "/etc/group": "root:x:0:\ntty:x:5:\nnogroup:x:65534:\n",
  "/etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files dns\n",
  // A node's only user is root, but tutorials put sudo before their commands.
  "/etc/sudoers": "Defaults !secure_path\nroot ALL=(ALL:ALL) ALL\n",
  "/etc/pam.d/sudo": "account required pam_permit.so\nsession required pam_permit.so\n",
};

/** Writes the files that a node's operating system would provide. Those that exist are kept. */
export function writeSystemFiles(context: NodeContext, random: Random): void {
  const { spec, node, layout } = context;
  const { root } = layout.node(node.name);
  const socket = getPodRuntimeSocket(spec, NODE_PATHS);
  const dropIn = formatKubeletDropIn(context);

  const files = {
    ...DEFAULT_FILES,
    ...(spec.dockerInNodes && formatDockerFiles(context)),
    ...(dropIn && { [DROP_IN]: dropIn }),
    "/etc/crictl.yaml": `runtime-endpoint: unix://${socket}\n`,
    "/etc/hostname": `${node.name}\n`,
    "/etc/hosts": `127.0.0.1\tlocalhost\n::1\tlocalhost\n${node.address}\t${node.name}\n`,
    "/etc/machine-id": `${Buffer.from(random.bytes(16)).toString("hex")}\n`,
    // In an isolated cluster, any name would resolve in the host's first search domain.
    "/etc/resolv.conf": spec.isolation
      ? `nameserver ${spec.loadBalancer}\n`
      : nodeResolvConf(spec.loadBalancer),
  };
  for (const path of [...DIRECTORIES, ...Object.keys(files).map(dirname)]) {
    makeNodeDirectory(root, root + path);
  }
  for (const [path, text] of Object.entries(files)) {
    if (!lstatSync(root + path, { throwIfNoEntry: false })) writeIfChanged(root + path, text);
  }
  unlessErrorCode(["EEXIST"], () =>
    symlinkSync(relative(dirname(CRI_SOCKET), socket), root + CRI_SOCKET),
  );

  if (spec.deniesHostAccess) {
    writeIfChanged(
      join(layout.nodeTools(node.name), HOST_ACCESS_POLICY),
      JSON.stringify(createHostAccessPolicy(spec, node.name)),
    );
  }
}
