import { readdirSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { nodeLayout, tracingFile } from "@flotilla/cluster-spec";
import { auditPolicyFile } from "@flotilla/cluster-spec/manifests/index.ts";
import { credentialFiles } from "../certificates/index.ts";
import { DEFAULT_FILES, kubeletConfigWriter, manifestWriter } from "../nodes/index.ts";

/**
 * They have the node's identity, or the host's names and addresses, so a clone gets its own even if
 * they were edited.
 */
const SYSTEM_FILES = [
  "etc/hostname",
  "etc/hosts",
  "etc/machine-id",
  "etc/resolv.conf",
  "etc/crictl.yaml",
  "etc/containerd/config.toml",
  "etc/docker/daemon.json",
  "etc/docker/key.json", // a private key that Docker before version 23 creates at its first start
  "etc/cni/net.d/10-flotilla.conflist",
];

/**
 * Returns the files of a node that Flotilla has written, and writes again for a clone. They include
 * all of its keys and certificates.
 * @param root has the node's files. The result is relative to it
 */
export function generatedFiles(root: string): string[] {
  const paths = nodeLayout(root);
  const manifests = manifestWriter(paths);
  const config = kubeletConfigWriter(paths);
  const manifestNames = unlessErrorCode(["ENOENT"], () => readdirSync(paths.manifests)) ?? [];
  const defaults = Object.entries(DEFAULT_FILES).filter(
    ([path, text]) => unlessErrorCode(["ENOENT"], () => readFileSync(root + path, "utf8")) === text,
  );
  const files = [
    ...credentialFiles(paths),
    auditPolicyFile(paths),
    tracingFile(paths),
    manifests.record,
    config.record,
    ...manifests.unedited(manifestNames),
    ...config.unedited(["config.yaml", "kubeadm-flags.env"]),
    ...defaults.map(([path]) => root + path),
  ];
  return [...SYSTEM_FILES, ...files.map((file) => relative(root, file))];
}
