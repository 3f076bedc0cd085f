// kubeadm's phase `certs`: the files in /etc/kubernetes/pki.

import { join } from "node:path";
import {
  CONTROL_PLANE_KEY_PAIRS,
  type ControlPlaneNames,
  issueControlPlane,
  type KeyPair,
} from "@flotilla/pki";
import { getNodeAddresses } from "../network.ts";
import { NODE_PATHS } from "../node-paths.ts";
import { apiServiceAddress, type ClusterSpec, type NodeSpec } from "../spec.ts";
import { type NodeFile, type PhaseInput, PUBLIC_MODE, SECRET_MODE } from "./phase.ts";

/** The files of a key pair, with the name that kubeadm prints for it, such as "etcd/peer". */
interface NamedFiles {
  name: string;
  files: NodeFile[];
}

const inPki = (name: string): string => join(NODE_PATHS.pki, name);

/** Returns `<base>.crt`, and `<base>.key`, which only its owner can read. */
export const toKeyPairFiles = (base: string, { cert, key }: KeyPair): NodeFile[] => [
  { path: `${base}.crt`, text: cert, mode: PUBLIC_MODE },
  { path: `${base}.key`, text: key, mode: SECRET_MODE },
];

const toNamedFiles = (name: string, pair: KeyPair): NamedFiles => ({
  name,
  files: toKeyPairFiles(inPki(name), pair),
});

/**
 * Returns the CAs and the service account key, which all control plane nodes share. A worker only
 * gets the certificate of the cluster's CA.
 */
export function listSharedFiles({ node, cas }: PhaseInput): NamedFiles[] {
  if (node.role !== "control-plane") {
    return [
      { name: "ca", files: [{ path: inPki("ca.crt"), text: cas.ca.cert, mode: PUBLIC_MODE }] },
    ];
  }

  const { privatePem, publicPem } = cas.serviceAccount;
  return [
    toNamedFiles("ca", cas.ca),
    toNamedFiles("front-proxy-ca", cas.frontProxyCa),
    toNamedFiles("etcd/ca", cas.etcdCa),
    {
      name: "sa",
      files: [
        { path: inPki("sa.key"), text: privatePem, mode: SECRET_MODE },
        { path: inPki("sa.pub"), text: publicPem, mode: PUBLIC_MODE },
      ],
    },
  ];
}

/** Issues the certificates of a control plane node's API server and etcd member. */
export function createCertificates(
  { cas, env }: PhaseInput,
  names: ControlPlaneNames,
): NamedFiles[] {
  const pairs = issueControlPlane(cas, names, env);
  return CONTROL_PLANE_KEY_PAIRS.map((name) => toNamedFiles(name, pairs[name]));
}

/**
 * Returns the subject alternative names for a control plane node's serving certificates.
 * @param extraSans the API server's names from --apiserver-cert-extra-sans
 */
export function listCertificateNames(
  spec: ClusterSpec,
  { name, address }: NodeSpec,
  extraSans: readonly string[] = [],
): ControlPlaneNames {
  const extra = new Set([
    ...getNodeAddresses(spec.network, address),
    apiServiceAddress(spec),
    spec.loadBalancer,
    ...(spec.controlPlane?.certSANs ?? []),
    ...extraSans,
  ]);
  extra.delete(address);
  return { node: name, address, extra: [...extra] };
}
