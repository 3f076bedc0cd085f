import { existsSync, lstatSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import type { NodeLayout } from "@flotilla/cluster-spec";
import { getNodeAddresses, NODE_PATHS } from "@flotilla/cluster-spec";
import {
  createAddonKubeconfigs,
  createCertificates,
  createControlPlaneKubeconfigs,
  createKubeletKubeconfig,
  getNodeEndpoint,
  KUBELET_CERTIFICATE,
  listCertificateNames,
  listSharedFiles,
  type NodeFile,
  type PhaseInput,
  SECRET_MODE,
  toKeyPairFiles,
} from "@flotilla/cluster-spec/phases/index.ts";
import { CONTROL_PLANE_KEY_PAIRS, issueKubelet, type KeyPair } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import { makeNodeDirectory } from "@flotilla/supervisor";

/** The first target of `KUBELET_CERTIFICATE`. Upstream's kubelet can only rotate a symlink. */
const INITIAL_CERTIFICATE = "kubelet-client-initial.pem";

/** Returns the paths of all files that `writeNodeCredentials` may write. */
export function credentialFiles({ pki, kubelet, kubernetes }: NodeLayout): string[] {
  const pairs = ["ca", "etcd/ca", "front-proxy-ca", ...CONTROL_PLANE_KEY_PAIRS];
  const users = [
    "kubelet",
    "kube-proxy",
    "dns",
    "scheduler",
    "controller-manager",
    "cloud-controller-manager",
    "federation",
    "admin",
    "super-admin",
  ];

  return [
    ...pairs.flatMap((name) => [join(pki, `${name}.crt`), join(pki, `${name}.key`)]),
    join(pki, "sa.pub"),
    join(pki, "sa.key"),
    join(kubelet, "pki"),
    ...users.map((name) => join(kubernetes, `${name}.conf`)),
  ];
}

/**
 * Writes a node's missing certificates and kubeconfigs, with the same names as kubeadm. A
 * certificate and its key are only written together.
 * @param options.restore whether to do so on a node that has had them all
 */
export function writeNodeCredentials(
  layout: NodeLayout,
  input: PhaseInput,
  { restore }: { restore: boolean },
): void {
  const { spec, node, cas, env } = input;
  if (!restore && existsSync(join(layout.kubernetes, "kubelet.conf"))) return;

  // The CAs never change, so each of their files can be restored alone.
  for (const file of listSharedFiles(input).flatMap(({ files }) => files)) {
    ensureFiles(layout, [file]);
  }

  const endpoint = getNodeEndpoint(input);
  if (node.role === "control-plane") {
    for (const { files } of createCertificates(input, listCertificateNames(spec, node))) {
      ensureFiles(layout, files);
    }
    for (const file of createControlPlaneKubeconfigs(input, endpoint)) ensureFiles(layout, [file]);
  }

  for (const file of createAddonKubeconfigs(input)) ensureFiles(layout, [file]);

  // With these certificates, a kubelet needs no TLS bootstrapping, so all nodes can start at once.
  const addresses = getNodeAddresses(spec.network, node.address);
  const kubelet = issueKubelet(cas, { name: node.name, addresses }, env);
  ensureFiles(layout, toKeyPairFiles(join(NODE_PATHS.kubelet, "pki/kubelet"), kubelet.serving));
  ensureKubeletClient(layout, kubelet.client);

  // This file must be written last: it marks the set as complete for the next start.
  ensureFiles(layout, [createKubeletKubeconfig(input)]);
}

/** Writes all of these files if any of them is missing. They must be in the same directory. */
function ensureFiles(layout: NodeLayout, files: readonly NodeFile[]): void {
  if (!files.some(({ path }) => isMissing(layout, path))) return;
  for (const { path, text, mode } of files) replaceFile(join(layout.root, path), text, mode);
}

/**
 * Creates the directory of a node's file, and returns whether the file is missing. A symlink counts
 * as present, because its target is a path on the node.
 */
function isMissing({ root }: NodeLayout, path: string): boolean {
  const onHost = join(root, path);
  makeNodeDirectory(root, dirname(onHost));
  return !lstatSync(onHost, { throwIfNoEntry: false });
}

function ensureKubeletClient(layout: NodeLayout, { cert, key }: KeyPair): void {
  const target = join(dirname(KUBELET_CERTIFICATE), INITIAL_CERTIFICATE);
  if (isMissing(layout, KUBELET_CERTIFICATE)) {
    symlinkSync(INITIAL_CERTIFICATE, join(layout.root, KUBELET_CERTIFICATE));
  } else if (!isMissing(layout, target)) {
    return;
  }

  // This also syncs the link's directory.
  replaceFile(join(layout.root, target), cert + key, SECRET_MODE);
}
