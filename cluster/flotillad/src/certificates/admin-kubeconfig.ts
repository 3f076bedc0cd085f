import { existsSync, readFileSync } from "node:fs";
import type { ClusterSpec, Layout } from "@flotilla/cluster-spec";
import { type ClusterCas, type IssueEnv, issuePrivilegedUser, kubeconfigYaml } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";

/**
 * Writes the admin kubeconfig for users on the host, with the context `flotilla-<name>`. Returns
 * its content.
 */
export function adminKubeconfig(
  layout: Layout,
  spec: ClusterSpec,
  cas: ClusterCas,
  env: IssueEnv,
): string {
  const file = layout.adminKubeconfig;
  const server = `https://127.0.0.1:${spec.apiPort}`;
  const before = existsSync(file) ? readFileSync(file, "utf8") : "";
  const hasCa = before.includes(Buffer.from(cas.ca.cert).toString("base64"));
  if (hasCa && before.includes(`server: ${server}\n`)) return before;

  const name = contextName(spec.name);
  const text = kubeconfigYaml({
    clusterName: name,
    server,
    // Upstream's kubeadm doesn't add 127.0.0.1 to the certificate.
    serverName: spec.blank && "kubernetes",
    caCert: cas.ca.cert,
    user: name,
    contextName: name,
    credentials: issuePrivilegedUser(cas, env),
  });
  replaceFile(file, text, 0o600);
  return text;
}

export const contextName = (cluster: string): string => `flotilla-${cluster}`;
