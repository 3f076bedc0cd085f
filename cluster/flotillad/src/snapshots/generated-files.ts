import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { nodeLayout, tracingFile } from "@flotilla/cluster-spec";
import { auditPolicyFile } from "@flotilla/cluster-spec/manifests/index.ts";
import { credentialFiles } from "../certificates/index.ts";
import {
  KUBELET_DEFAULTS,
  KUBELET_DEFAULTS_TEXT,
  kubeletConfigWriter,
  manifestWriter,
  SHELL_TOOLS,
} from "../nodes/index.ts";

/** They have the host's names and addresses, so a clone gets its own even if they were edited. */
const SYSTEM_FILES = [
  "etc/hostname",
  "etc/hosts",
  "etc/resolv.conf",
  "etc/crictl.yaml",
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
  const defaults = unlessErrorCode(["ENOENT"], () => readFileSync(root + KUBELET_DEFAULTS, "utf8"));
  const files = [
    ...credentialFiles(paths),
    auditPolicyFile(paths),
    tracingFile(paths),
    manifests.record,
    config.record,
    ...manifests.unedited(manifestNames),
    ...config.unedited(["config.yaml"]),
    ...(defaults === KUBELET_DEFAULTS_TEXT ? [root + KUBELET_DEFAULTS] : []),
  ];
  return [
    ...SYSTEM_FILES,
    ...SHELL_TOOLS.map((name) => join("usr/local/bin", name)),
    ...files.map((file) => relative(root, file)),
  ];
}
