import { existsSync } from "node:fs";
import { join } from "node:path";
import { joinHostPort } from "@flotilla/base";
import type { MachineLayout } from "@flotilla/cluster-spec";
import { addressesOf, apiServiceAddress, type ClusterSpec, controlPlanesOf, type MachineSpec, nodeAddress } from "@flotilla/cluster-spec";
import {
  type ClusterAuthorities,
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

const SECRET = 0o600;
const CLOUD_MANAGER = "system:cloud-controller-manager";
const FEDERATION = "system:federation";

export interface MachineAccess {
  spec: ClusterSpec;
  machine: MachineSpec;
  layout: MachineLayout;
  authorities: ClusterAuthorities;
  env: IssueEnv;
}

/** Writes a machine's certificates and kubeconfigs, with the same names as kubeadm. Files that exist already are kept. */
export function writeMachineAccess(access: MachineAccess): void {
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
  // This file must come last: it tells the next start that all others are complete.
  writeConf(access, "kubelet.conf", `system:node:${machine.name}`, kubelet.client);
}

function writeControlPlane(access: MachineAccess): void {
  const { machine, layout, authorities, env } = access;
  const pki = (name: string) => join(layout.pki, name);
  const certs = issueControlPlane(authorities, namesOf(access.spec, machine), env);
  replaceFile(pki("ca.key"), authorities.ca.key, SECRET);
  replaceFile(pki("etcd/ca.crt"), authorities.etcdCa.cert);
  replaceFile(pki("etcd/ca.key"), authorities.etcdCa.key, SECRET);
  replaceFile(pki("sa.pub"), authorities.serviceAccount.publicPem);
  replaceFile(pki("sa.key"), authorities.serviceAccount.privatePem, SECRET);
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

/** Returns the names and addresses for the certificates of a control plane's servers. */
export function namesOf(spec: ClusterSpec, { name, address }: MachineSpec): ControlPlaneNames {
  const others = addressesOf(spec.network, address).filter((other) => other !== address);
  return { node: name, address, extra: [...others, apiServiceAddress(spec), spec.loadBalancer] };
}

function writeFrontProxy({ layout, authorities, env }: MachineAccess): void {
  replaceFile(join(layout.pki, "front-proxy-ca.crt"), authorities.frontProxyCa.cert);
  writePair(join(layout.pki, "front-proxy-client"), issueFrontProxy(authorities, env));
}

function user(access: MachineAccess, commonName: string): KeyPair {
  return issue(access.authorities.ca, { subject: { commonName }, usages: ["client"] }, access.env);
}

function writePair(base: string, pair: KeyPair): void {
  replaceFile(`${base}.crt`, pair.cert);
  replaceFile(`${base}.key`, pair.key, SECRET);
}

function writeConf(access: MachineAccess, name: string, userName: string, pair: KeyPair): void {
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
  replaceFile(join(layout.kubernetes, name), kubeconfigYaml(options), SECRET);
}

/** Orders the API servers for a machine's clients. Control planes use their own first. Workers begin with different ones, which spreads the load. */
function grpcServers(spec: ClusterSpec, machine: MachineSpec): string[] {
  const all = controlPlanesOf(spec);
  const own = all.findIndex((m) => m.name === machine.name);
  const first = own >= 0 ? own : Number(machine.address.split(".")[3]) % all.length;
  return [...all.slice(first), ...all.slice(0, first)].map((m) => joinHostPort(nodeAddress(spec, m), 6444));
}
