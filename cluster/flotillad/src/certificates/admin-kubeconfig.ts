import { existsSync, readFileSync } from "node:fs";
import type { Layout } from "@flotilla/cluster-spec";
import {
  ADMIN,
  createKubeconfig,
  getLoadBalancerUrl,
  type PhaseInput,
  SUPER_ADMIN,
} from "@flotilla/cluster-spec/phases/index.ts";
import { issueUser, kubeconfigYaml, type Subject } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";

type Input = Omit<PhaseInput, "node">;

/**
 * Writes the host's kubeconfigs, with the context `flotilla-<name>`: admin.conf for users, and
 * super-admin.conf for flotillad. A file that has the cluster's CA and port is left unchanged.
 */
export function writeHostKubeconfigs(layout: Layout, input: Input): void {
  writeHostKubeconfig(layout.superAdminKubeconfig, SUPER_ADMIN, input);
  writeHostKubeconfig(layout.adminKubeconfig, ADMIN, input);
}

function writeHostKubeconfig(file: string, user: Subject, { spec, cas, env }: Input): void {
  const server = `https://127.0.0.1:${spec.apiPort}`;
  const before = existsSync(file) ? readFileSync(file, "utf8") : "";
  const hasCa = before.includes(Buffer.from(cas.ca.cert).toString("base64"));
  if (hasCa && before.includes(`server: ${server}\n`)) return;

  const name = contextName(spec.name);
  const text = kubeconfigYaml({
    clusterName: name,
    server,
    // Upstream's kubeadm doesn't add 127.0.0.1 to the certificate.
    serverName: spec.blank && "kubernetes",
    caCert: cas.ca.cert,
    user: name,
    contextName: name,
    credentials: issueUser(cas, user, env),
  });
  replaceFile(file, text, 0o600);
}

/** Returns an administrator's kubeconfig that works on any node. */
export const formatAdminKubeconfig = (input: PhaseInput): string =>
  createKubeconfig(input, "admin.conf", ADMIN, { server: getLoadBalancerUrl(input.spec) }).text;

export const contextName = (cluster: string): string => `flotilla-${cluster}`;
