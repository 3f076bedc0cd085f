import { existsSync } from "node:fs";
import { join } from "node:path";
import { joinHostPort } from "@flotilla/base";
import type { MachineLayout } from "@flotilla/cluster-spec";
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
  layout: MachineLayout;
  authorities: ClusterCas;
  env: IssueEnv;
}

/** Writes a node's certificates and kubeconfigs, with the same names as kubeadm. Existing files are kept. */
export function writeNodeCredentials(access: NodeCredentialsInput): void {
  const { machine, layout, authorities, env } = access;
  const pki = (name: string) => join(layout.pki, name);
  if (existsSync(join(layout.kubernetes, "kubelet.conf"))) {
    if (machine.role === "control-plane" && !existsSync(pki("front-proxy-client.crt"))) writeFrontProxy(access);
    return;
  }
  replaceFile(pki("ca.crt"), authorities.ca.cert);
  const kubelet = issueKubelet(authorities, { name: machine.name, addresses: addressesOf(access.spec.network, machine.address) }, env);
  writePair(join(layout.kubelet, "pki/kubelet"), kubelet.serving);
  writePair(join(layout.kubelet, "pki/kubelet-client"), kubelet.client);
  const proxy = user(access, "system:kube-proxy");
  const dns = user(access, "system:kube-dns");
  writeConf(access, "kube-proxy.conf", "system:kube-proxy", proxy);
  writeConf(access, "dns.conf", "system:kube-dns", dns);
  if (machine.role === "control-plane") writeControlPlane(access);
  // This file must be written last: it marks the set as complete for the next start.
  writeConf(access, "kubelet.conf", `system:node:${machine.name}`, kubelet.client);
}

function writeControlPlane(access: NodeCredentialsInput): void {
  const { machine, layout, authorities, env } = access;
  const pki = (name: string) => join(layout.pki, name);
  const certs = issueControlPlane(authorities, namesOf(access.spec, machine), env);
  replaceFile(pki("ca.key"), authorities.ca.key, SECRET_MODE);
  replaceFile(pki("etcd/ca.crt"), authorities.etcdCa.cert);
  replaceFile(pki("etcd/ca.key"), authorities.etcdCa.key, SECRET_MODE);
  replaceFile(pki("sa.pub"), authorities.serviceAccount.publicPem);
  replaceFile(pki("sa.key"), authorities.serviceAccount.privatePem, SECRET_MODE);
  writePair(pki("apiserver"), certs.apiserver);
  writePair(pki("apiserver-kubelet-client"), certs.apiserverKubeletClient);
  writePair(pki("apiserver-etcd-client"), certs.apiserverEtcdClient);
  writeFrontProxy(access);
  writePair(pki("etcd/server"), certs.etcdServer);
  writePair(pki("etcd/peer"), certs.etcdPeer);
  writePair(pki("etcd/healthcheck-client"), certs.etcdHealthcheckClient);
  writeConf(access, "scheduler.conf", "system:kube-scheduler", certs.scheduler);
  writeConf(access, "controller-manager.conf", "system:kube-controller-manager", certs.controllerManager);
  if (access.spec.cloud) writeConf(access, "cloud-controller-manager.conf", CLOUD_MANAGER, user(access, CLOUD_MANAGER));
  if (access.spec.federation) writeConf(access, "federation.conf", FEDERATION, user(access, FEDERATION));
  writeConf(access, "admin.conf", "kubernetes-admin", issueAdmin(authorities, env));
}

/** Returns the subject alternative names for a control plane node's serving certificates. */
export function namesOf(spec: ClusterSpec, { name, address }: MachineSpec): ControlPlaneNames {
  const others = addressesOf(spec.network, address).filter((other) => other !== address);
  return { node: name, address, extra: [...others, apiServiceAddress(spec), spec.loadBalancer] };
}

function writeFrontProxy({ layout, authorities, env }: NodeCredentialsInput): void {
  replaceFile(join(layout.pki, "front-proxy-ca.crt"), authorities.frontProxyCa.cert);
  writePair(join(layout.pki, "front-proxy-client"), issueFrontProxy(authorities, env));
}

function user(access: NodeCredentialsInput, commonName: string): KeyPair {
  return issue(access.authorities.ca, { subject: { commonName }, usages: ["client"] }, access.env);
}

function writePair(base: string, pair: KeyPair): void {
  replaceFile(`${base}.crt`, pair.cert);
  replaceFile(`${base}.key`, pair.key, SECRET_MODE);
}

function writeConf(access: NodeCredentialsInput, name: string, userName: string, pair: KeyPair): void {
  const { spec, machine, layout, authorities } = access;
  const server = machine.role === "control-plane" ? nodeAddress(spec, machine) : spec.loadBalancer;
  const options: KubeconfigOptions = {
    clusterName: spec.name,
    server: `https://${joinHostPort(server, 6443)}`,
    caCert: authorities.ca.cert,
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
