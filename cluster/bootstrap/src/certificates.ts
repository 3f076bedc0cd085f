import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import { systemFiles } from "@flotilla/cluster-spec/certificates/index.ts";
import {
  createCertificates,
  createControlPlaneKubeconfigs,
  createKubeletKubeconfig,
  getLoadBalancerUrl,
  KUBELET_CERTIFICATE,
  listCertificateNames,
  listSharedFiles,
  type PhaseInput,
  SECRET_MODE,
} from "@flotilla/cluster-spec/phases/index.ts";
import {
  type ClusterCas,
  createCa,
  createServiceAccountKey,
  type IssueEnv,
  issueKubelet,
  type KeyPair,
} from "@flotilla/pki";
import type { CommandDeps } from "./dependencies.ts";
import { KUBERNETES } from "./layout.ts";
import type { Terminal } from "./output.ts";
import { writeFiles } from "./write-files.ts";

export const PKI = join(KUBERNETES, "pki");

/**
 * Files shared by all control plane nodes. `upload-certs` and `--certificate-key` distribute them.
 */
export const SHARED_FILES = [
  ...["ca.crt", "ca.key", "sa.pub", "sa.key", "front-proxy-ca.crt", "front-proxy-ca.key"],
  ...["etcd/ca.crt", "etcd/ca.key"],
] as const;

/**
 * Writes the certificates and kubeconfigs of this control plane node. Existing CAs are kept: the
 * user may have provided them, or `join` has downloaded them.
 * @param extraSans more names for the API server's certificate
 */
export function writeCredentials(
  { clock, random, terminal }: CommandDeps,
  spec: ClusterSpec,
  extraSans: readonly string[],
): void {
  const env = { nowMs: clock.now(), random };
  const input = { spec, node: spec.nodes[0]!, cas: loadOrCreateCas(env), env };
  writeCertificates(terminal, input, extraSans);
  writeKubeconfigs(terminal, input);
}

function loadOrCreateCas(env: IssueEnv): ClusterCas {
  const read = (name: string) => systemFiles.readFile(join(PKI, name));
  const loadOrCreateCa = (name: string, commonName: string): KeyPair => {
    const cert = read(`${name}.crt`);
    const key = read(`${name}.key`);
    return cert !== undefined && key !== undefined ? { cert, key } : createCa(commonName, env);
  };

  const publicPem = read("sa.pub");
  const privatePem = read("sa.key");
  const hasKey = publicPem !== undefined && privatePem !== undefined;
  return {
    ca: loadOrCreateCa("ca", "kubernetes"),
    frontProxyCa: loadOrCreateCa("front-proxy-ca", "front-proxy-ca"),
    etcdCa: loadOrCreateCa("etcd/ca", "etcd-ca"),
    serviceAccount: hasKey ? { publicPem, privatePem } : createServiceAccountKey(),
  };
}

function writeCertificates(
  terminal: Terminal,
  input: PhaseInput,
  extraSans: readonly string[],
): void {
  const print = (line: string) => terminal.print(`[certs] ${line}`);
  print(`Using certificateDir folder "${PKI}"`);

  for (const { name, files } of listSharedFiles(input)) {
    const isCa = name !== "sa";
    if (files.every(({ path }) => existsSync(path))) {
      print(isCa ? `Using existing ${name} certificate authority` : 'Using the existing "sa" key');
    } else {
      print(`Generating "${name}" ${isCa ? "certificate and key" : "key and public key"}`);
      writeFiles(files);
    }
  }

  const names = listCertificateNames(input.spec, input.node, extraSans);
  for (const { name, files } of createCertificates(input, names)) {
    print(`Generating "${name}" certificate and key`);
    writeFiles(files);
  }
  const signedFor = [names.node, names.address, ...names.extra];
  print(`apiserver serving cert is signed for ${signedFor.join(", ")}`);
}

function writeKubeconfigs(terminal: Terminal, input: PhaseInput): void {
  const { spec, node, cas, env } = input;
  terminal.print(`[kubeconfig] Using kubeconfig folder "${KUBERNETES}"`);

  const { client } = issueKubelet(cas, { name: node.name, addresses: [node.address] }, env);
  writeFiles([{ path: KUBELET_CERTIFICATE, text: client.cert + client.key, mode: SECRET_MODE }]);

  const kubeconfigs = [
    ...createControlPlaneKubeconfigs(input, { server: getLoadBalancerUrl(spec) }),
    createKubeletKubeconfig(input),
  ];
  for (const file of kubeconfigs) {
    terminal.print(`[kubeconfig] Writing "${basename(file.path)}" kubeconfig file`);
    writeFiles([file]);
  }
}
