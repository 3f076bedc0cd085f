// The part of kubeadm's configuration that has an equivalent flag of `init`:
// https://kubernetes.io/docs/reference/config-api/kubeadm-config.v1beta4/

import { isObject } from "@flotilla/api";
import { parseFile } from "@flotilla/api/custom/file-format.ts";
import { parseYamlDocuments, YamlError } from "@flotilla/api/yaml-file.ts";
import { KUBERNETES_VERSION } from "@flotilla/base";
import { DNS_DOMAIN } from "@flotilla/cluster-spec";
import { stringify } from "yaml";
import * as z from "zod";
import { API_PORT } from "./control-plane.ts";

const API_VERSION = "kubeadm.k8s.io/v1beta4";
const text = z.string().optional();

const INIT_CONFIGURATION = z.strictObject({
  apiVersion: z.literal(API_VERSION),
  kind: z.literal("InitConfiguration"),
  bootstrapTokens: z
    .array(z.strictObject({ token: text, ttl: text }))
    .max(1)
    .optional(),
  certificateKey: text,
  localAPIEndpoint: z
    .strictObject({ advertiseAddress: text, bindPort: z.literal(API_PORT).optional() })
    .optional(),
  nodeRegistration: z
    .strictObject({ name: text, ignorePreflightErrors: z.array(z.string()).optional() })
    .optional(),
});

const CLUSTER_CONFIGURATION = z.strictObject({
  apiVersion: z.literal(API_VERSION),
  kind: z.literal("ClusterConfiguration"),
  apiServer: z.strictObject({ certSANs: z.array(z.string()).optional() }).optional(),
  controlPlaneEndpoint: text,
  kubernetesVersion: text,
  networking: z
    .strictObject({
      dnsDomain: z.literal(DNS_DOMAIN).optional(),
      podSubnet: text,
      serviceSubnet: text,
    })
    .optional(),
});

/**
 * Converts a configuration file to the values of flags, by their names. Empty fields are left out.
 * @throws Error that names the fields and kinds that aren't supported
 */
export function toInitFlags(source: string, path: string): Map<string, string> {
  const flags = readDocuments(source, path).flatMap((document) => {
    const kind = isObject(document) ? document["kind"] : undefined;
    if (kind === "InitConfiguration") {
      return fromInit(parseFile(JSON.stringify(document), INIT_CONFIGURATION, path));
    }
    if (kind === "ClusterConfiguration") {
      return fromCluster(parseFile(JSON.stringify(document), CLUSTER_CONFIGURATION, path));
    }
    throw new Error(
      `${path}: the kind must be InitConfiguration or ClusterConfiguration, not ${JSON.stringify(kind)}`,
    );
  });
  const values = new Map<string, string>();
  for (const [name, value] of flags) {
    if (value) values.set(name, value);
  }
  return values;
}

function readDocuments(source: string, path: string): unknown[] {
  try {
    return parseYamlDocuments(source).filter((document) => document !== null);
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    throw new Error(`${path}: ${error.message}`, { cause: error });
  }
}

type FlagList = [name: string, value: string | undefined][];

const fromInit = (file: z.infer<typeof INIT_CONFIGURATION>): FlagList => [
  ["--token", file.bootstrapTokens?.[0]?.token],
  ["--token-ttl", file.bootstrapTokens?.[0]?.ttl],
  ["--certificate-key", file.certificateKey],
  ["--apiserver-advertise-address", file.localAPIEndpoint?.advertiseAddress],
  ["--node-name", file.nodeRegistration?.name],
  ["--ignore-preflight-errors", file.nodeRegistration?.ignorePreflightErrors?.join(",")],
];

const fromCluster = (file: z.infer<typeof CLUSTER_CONFIGURATION>): FlagList => [
  ["--apiserver-cert-extra-sans", file.apiServer?.certSANs?.join(",")],
  ["--control-plane-endpoint", file.controlPlaneEndpoint],
  ["--kubernetes-version", file.kubernetesVersion],
  ["--pod-network-cidr", file.networking?.podSubnet],
  ["--service-cidr", file.networking?.serviceSubnet],
];

/** Returns the file that has the same effect as `init` without flags. */
export function formatInitDefaults(defaults: {
  name: string;
  address: string;
  podSubnet: string;
  serviceSubnet: string;
}): string {
  const { name, address, podSubnet, serviceSubnet } = defaults;
  const init: z.infer<typeof INIT_CONFIGURATION> = {
    apiVersion: API_VERSION,
    kind: "InitConfiguration",
    bootstrapTokens: [{ ttl: "24h0m0s" }],
    localAPIEndpoint: { advertiseAddress: address, bindPort: API_PORT },
    nodeRegistration: { name },
  };
  const cluster: z.infer<typeof CLUSTER_CONFIGURATION> = {
    apiVersion: API_VERSION,
    kind: "ClusterConfiguration",
    apiServer: { certSANs: [] },
    controlPlaneEndpoint: "",
    kubernetesVersion: KUBERNETES_VERSION,
    networking: { dnsDomain: DNS_DOMAIN, podSubnet, serviceSubnet },
  };
  return [init, cluster]
    .map((document) => stringify(document))
    .join("---\n")
    .trimEnd();
}
