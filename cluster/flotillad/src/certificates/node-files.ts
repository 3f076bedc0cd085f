import { existsSync } from "node:fs";
import { join } from "node:path";
import { joinHostPort } from "@flotilla/base";
import type { NodeLayout } from "@flotilla/cluster-spec";
import { addressesOf, apiServiceAddress, type ClusterSpec, controlPlanesOf, type MachineSpec, nodeAddress } from "@flotilla/cluster-spec";
import {
  type ClusterCas,
  type ControlPlaneNames,
  type IssueEnv,
  issue,
  issueAdmin,
  issueControlPlane,
  issueFrontProxy,
  issueKubelet,
  type KeyPair,
  type KubeconfigOptions,
  kubeconfigYaml,
} from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";

const SECRET_MODE = 0o600;
const CLOUD_MANAGER = "system:cloud-controller-manager";
const FEDERATION = "system:federation";

export interface NodeCredentialsInput {
  spec: ClusterSpec;
  machine: MachineSpec;
  layout: NodeLayout;
  authorities: ClusterCas;
  env: IssueEnv;
}

/** Writes a node's certificates and kubeconfigs, with the same names as kubeadm. Existing files are kept. */
export function writeNodeCredentials(input: NodeCredentialsInput): void {
  const { machine, layout, authorities: cas, env } = input;
  const pki = (name: string) => join(layout.pki, name);
  if (existsSync(join(layout.kubernetes, "kubelet.conf"))) {
    if (machine.role === "control-plane" && !existsSync(pki("front-proxy-client.crt"))) writeFrontProxy(input);
    return;
  }
  replaceFile(pki("ca.crt"), cas.ca.cert);
  const kubelet = issueKubelet(cas, { name: machine.name, addresses: addressesOf(input.spec.network, machine.address) }, env);
  writePair(join(layout.kubelet, "pki/kubelet"), kubelet.serving);
  writePair(join(layout.kubelet, "pki/kubelet-client"), kubelet.client);
  const proxy = user(input, "system:kube-proxy");
  const dns = user(input, "system:kube-dns");
  writeConf(input, "kube-proxy.conf", "system:kube-proxy", proxy);
  writeConf(input, "dns.conf", "system:kube-dns", dns);
  if (machine.role === "control-plane") writeControlPlane(input);
  // This file must be written last: it marks the set as complete for the next start.
  writeConf(input, "kubelet.conf", `system:node:${machine.name}`, kubelet.client);
}

function writeControlPlane(input: NodeCredentialsInput): void {
  const { machine, layout, authorities: cas, env } = input;
  const pki = (name: string) => join(layout.pki, name);
  const certs = issueControlPlane(cas, namesOf(input.spec, machine), env);
  replaceFile(pki("ca.key"), cas.ca.key, SECRET_MODE);
  replaceFile(pki("etcd/ca.crt"), cas.etcdCa.cert);
  replaceFile(pki("etcd/ca.key"), cas.etcdCa.key, SECRET_MODE);
  replaceFile(pki("sa.pub"), cas.serviceAccount.publicPem);
  replaceFile(pki("sa.key"), cas.serviceAccount.privatePem, SECRET_MODE);
  writePair(pki("apiserver"), certs.apiserver);
  writePair(pki("apiserver-kubelet-client"), certs.apiserverKubeletClient);
  writePair(pki("apiserver-etcd-client"), certs.apiserverEtcdClient);
  writeFrontProxy(input);
  writePair(pki("etcd/server"), certs.etcdServer);
  writePair(pki("etcd/peer"), certs.etcdPeer);
  writePair(pki("etcd/healthcheck-client"), certs.etcdHealthcheckClient);
  writeConf(input, "scheduler.conf", "system:kube-scheduler", certs.scheduler);
  writeConf(input, "controller-manager.conf", "system:kube-controller-manager", certs.controllerManager);
  if (input.spec.cloud) writeConf(input, "cloud-controller-manager.conf", CLOUD_MANAGER, user(input, CLOUD_MANAGER));
  if (input.spec.federation) writeConf(input, "federation.conf", FEDERATION, user(input, FEDERATION));
  writeConf(input, "admin.conf", "kubernetes-admin", issueAdmin(cas, env));
}

/** Returns the subject alternative names for a control plane node's serving certificates. */
export function namesOf(spec: ClusterSpec, { name, address }: MachineSpec): ControlPlaneNames {
  const others = addressesOf(spec.network, address).filter((other) => other !== address);
  return { node: name, address, extra: [...others, apiServiceAddress(spec), spec.loadBalancer] };
}

function writeFrontProxy({ layout, authorities: cas, env }: NodeCredentialsInput): void {
  replaceFile(join(layout.pki, "front-proxy-ca.crt"), cas.frontProxyCa.cert);
  writePair(join(layout.pki, "front-proxy-client"), issueFrontProxy(cas, env));
}

function user(input: NodeCredentialsInput, commonName: string): KeyPair {
  return issue(input.authorities.ca, { subject: { commonName }, usages: ["client"] }, input.env);
}

function writePair(base: string, pair: KeyPair): void {
  replaceFile(`${base}.crt`, pair.cert);
  replaceFile(`${base}.key`, pair.key, SECRET_MODE);
}

function writeConf(input: NodeCredentialsInput, name: string, userName: string, pair: KeyPair): void {
  const { spec, machine, layout, authorities: cas } = input;
  const server = machine.role === "control-plane" ? nodeAddress(spec, machine) : spec.loadBalancer;
  const options: KubeconfigOptions = {
    clusterName: spec.name,
    server: `https://${joinHostPort(server, 6443)}`,
    caCert: cas.ca.cert,
    user: userName,
    credentials: pair,
    grpcServers: grpcServers(spec, machine),
  };
  replaceFile(join(layout.kubernetes, name), kubeconfigYaml(options), SECRET_MODE);
}

/**
 * Orders the API servers for a node's clients. Control plane nodes prefer the local one. Workers start at different offsets to spread the
 * load.
 */
function grpcServers(spec: ClusterSpec, machine: MachineSpec): string[] {
  const all = controlPlanesOf(spec);
  const localIndex = all.findIndex((m) => m.name === machine.name);
  const first = localIndex >= 0 ? localIndex : Number(machine.address.split(".")[3]) % all.length;
  return [...all.slice(first), ...all.slice(0, first)].map((m) => joinHostPort(nodeAddress(spec, m), 6444));
}
