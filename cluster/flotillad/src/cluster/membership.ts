// Finds out from the files of blank nodes what kubeadm has made of them. kubeadm reports nothing,
// so this also covers what users do by hand.

import { createPrivateKey, X509Certificate } from "node:crypto";
import { type Membership, NODE_PATHS, type Role } from "@flotilla/cluster-spec";
import { type ClusterCas, caCertHash, type KeyPair } from "@flotilla/pki";

/** What a running node's files say. */
export interface Observation {
  /** The node's role. Undefined if kubeadm hasn't set the node up, or has reset it. */
  role: Role | undefined;
  /** The hash of the node's cluster CA. Undefined if the CA's certificate is missing or damaged. */
  caHash: string | undefined;
  /**
   * Reads the cluster's CAs from the node. Undefined unless the node has all of them, with their
   * keys.
   */
  readCas(): ClusterCas | undefined;
}

/**
 * Determines from a node's files what kubeadm has made of it.
 * @param read returns a file of the node, or undefined if it is missing
 */
export function observeNode(read: (path: string) => string | undefined): Observation {
  const { pki, manifests, kubernetes } = NODE_PATHS;
  const has = (path: string) => read(path) !== undefined;
  // Moving a manifest away only stops its pod.
  const isControlPlane = has(`${pki}/apiserver.crt`) || has(`${manifests}/kube-apiserver.yaml`);
  const isWorker = has(`${kubernetes}/kubelet.conf`);

  const readPair = (name: string): KeyPair | undefined => {
    const pair = { cert: read(`${pki}/${name}.crt`) ?? "", key: read(`${pki}/${name}.key`) ?? "" };
    const matches = () =>
      new X509Certificate(pair.cert).checkPrivateKey(createPrivateKey(pair.key));
    return unlessMalformed(matches) ? pair : undefined;
  };

  return {
    role: isControlPlane ? "control-plane" : isWorker ? "worker" : undefined,
    caHash: unlessMalformed(() => caCertHash(read(`${pki}/ca.crt`) ?? "")),
    readCas() {
      const [ca, etcdCa, frontProxyCa] = ["ca", "etcd/ca", "front-proxy-ca"].map(readPair);
      const [publicPem, privatePem] = [read(`${pki}/sa.pub`), read(`${pki}/sa.key`)];
      if (!ca || !etcdCa || !frontProxyCa || !publicPem || !privatePem) return undefined;
      return { ca, etcdCa, frontProxyCa, serviceAccount: { publicPem, privatePem } };
    },
  };
}

function unlessMalformed<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined; // OpenSSL has many error codes for what isn't a certificate or a key
  }
}

export interface KnownNode {
  membership: Membership;
  /** What the node's files show. Undefined if the node is off. It then keeps its membership. */
  observation: Observation | undefined;
}

export interface MembershipPlan {
  /** Each node's membership, in the order of the nodes. */
  memberships: Membership[];
  /** The CAs of a cluster to follow from now on. */
  adopt?: ClusterCas;
}

/**
 * Decides which cluster to follow, and which nodes belong to it. Flotilla follows a cluster for as
 * long as that has a control plane node, and then the next one. Pure.
 * @param caHash identifies the CA with which Flotilla's own clients authenticate
 */
export function planMemberships(caHash: string, nodes: readonly KnownNode[]): MembershipPlan {
  const memberships = nodes.map((node) => classify(node, caHash));
  if (memberships.includes("control-plane")) return { memberships };

  for (const { observation } of nodes) {
    const adopt = observation?.role === "control-plane" && observation.readCas();
    if (!adopt) continue;

    const newHash = caCertHash(adopt.ca.cert);
    return { memberships: nodes.map((node) => classify(node, newHash)), adopt };
  }
  return { memberships };
}

function classify({ membership, observation }: KnownNode, caHash: string): Membership {
  if (!observation) return membership;
  if (!observation.role) return "blank";
  // A damaged certificate is a fault of the node, and doesn't move it to another cluster.
  if (observation.caHash === undefined) return membership;
  return observation.caHash === caHash ? observation.role : "other-cluster";
}
