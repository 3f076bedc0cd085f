/**
 * Translates kind's cluster files (https://kind.sigs.k8s.io/docs/user/configuration/) into
 * Flotilla's.
 */

import { isObject } from "@flotilla/api";
import { ConfigFileError, readConfigFile } from "@flotilla/api/custom/config-file.ts";
import { choice, list, object } from "@flotilla/api/custom/schema-parts.ts";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { FieldErrors } from "@flotilla/api/field-error.ts";
import { tryParseYaml } from "@flotilla/api/yaml-file.ts";
import { KUBERNETES_MAJOR, KUBERNETES_MINOR } from "@flotilla/base";
import {
  type JsonPatchEntry,
  type KubeadmPatch,
  parseKubeadmJsonPatch,
  parseKubeadmPatch,
} from "./kubeadm-patch.ts";

const KIND_GROUP = "kind.x-k8s.io";

interface Patches {
  kubeadmConfigPatches?: string[];
  kubeadmConfigPatchesJSON6902?: JsonPatchEntry[];
}

interface KindNode extends Patches {
  role?: string;
  image?: string;
  labels?: object;
  extraMounts?: { selinuxRelabel?: boolean; propagation?: string }[];
  extraPortMappings?: { protocol?: string }[];
}

interface KindCluster extends Patches {
  name?: string;
  nodes?: KindNode[];
  networking?: {
    ipFamily?: string;
    podSubnet?: string;
    serviceSubnet?: string;
    apiServerPort?: number;
    kubeProxyMode?: string;
    disableDefaultCNI?: boolean;
  };
  featureGates?: object;
  runtimeConfig?: Record<string, unknown>;
}

const string = { type: "string" };
const boolean = { type: "boolean" };
const integer = { type: "integer" };
const map: JsonSchema = { type: "object", additionalProperties: {} };
const patches = {
  kubeadmConfigPatches: list(string),
  kubeadmConfigPatchesJSON6902: list(
    object({ group: string, version: string, kind: string, patch: string }),
  ),
};

/**
 * The fields of kind's v1alpha4. Their values are validated after the translation, by Flotilla's
 * own schema.
 */
const KIND_SCHEMA = object(
  {
    kind: choice("Cluster"),
    apiVersion: choice(`${KIND_GROUP}/v1alpha4`),
    name: string,
    nodes: list(
      object({
        role: string,
        image: string,
        labels: map,
        extraMounts: list(
          object({
            hostPath: string,
            containerPath: string,
            readOnly: boolean,
            selinuxRelabel: boolean,
            propagation: string,
          }),
        ),
        extraPortMappings: list(
          object({
            containerPort: integer,
            hostPort: integer,
            listenAddress: string,
            protocol: string,
          }),
        ),
        ...patches,
      }),
    ),
    networking: object({
      ipFamily: string,
      apiServerAddress: string,
      apiServerPort: integer,
      podSubnet: string,
      serviceSubnet: string,
      disableDefaultCNI: boolean,
      kubeProxyMode: string,
      dnsSearch: list(string),
    }),
    featureGates: map,
    runtimeConfig: map,
    ...patches,
    containerdConfigPatches: list(string),
    containerdConfigPatchesJSON6902: list(string),
  },
  ["kind", "apiVersion"],
);

const IPTABLES_NOTE =
  "Proxy mode: nftables instead of iptables. The kernel forwards Services alike, and `nft list ruleset` shows the rules";

const REGISTRIES =
  "not supported; configure mirrors and registries in registries.yaml (docs/guides/images.md)";

/**
 * kind's fields that Flotilla can't honor, with the reason. Each may be empty or false, or have one
 * of the values in `except`.
 */
const UNSUPPORTED: Record<string, { reason: string; except?: unknown[] }> = {
  apiServerAddress: { reason: "the API only listens on 127.0.0.1", except: ["127.0.0.1"] },
  kubeProxyMode: {
    reason: "use iptables or nftables, or remove this field",
    except: ["iptables", "nftables"],
  },
  dnsSearch: { reason: "nodes have the host's search domains; set dnsConfig in the pods instead" },
  containerdConfigPatches: { reason: REGISTRIES },
  containerdConfigPatchesJSON6902: { reason: REGISTRIES },
  selinuxRelabel: { reason: "Flotilla doesn't label files for SELinux" },
  propagation: { reason: "only None is supported", except: ["None"] },
};

function rejectUnsupported(fields: object, prefix: string, errors: FieldErrors): void {
  for (const [name, value] of Object.entries(fields)) {
    const unsupported = UNSUPPORTED[name];
    // An empty dnsSearch removes the host's domains.
    const isEmpty = !value || (Array.isArray(value) && value.length === 0 && name !== "dnsSearch");
    if (unsupported && !isEmpty && !unsupported.except?.includes(value)) {
      errors.forbidden(prefix + name, unsupported.reason);
    }
  }
}

export function isKindFile(text: string): boolean {
  const file = tryParseYaml(text);
  const apiVersion = isObject(file) && file["apiVersion"];
  return typeof apiVersion === "string" && apiVersion.startsWith(`${KIND_GROUP}/`);
}

/**
 * Returns the text of the equivalent Flotilla cluster file. The fields that both formats have keep
 * their paths. `notes` tell the user what was replaced or has no effect.
 * @param what names the file in messages
 * @throws ConfigFileError that lists the unknown and the unsupported fields
 */
export function fromKindFile(text: string, what: string): { text: string; notes: string[] } {
  const cluster = readConfigFile<KindCluster>(text, KIND_SCHEMA, what);
  const { name, featureGates, networking = {}, runtimeConfig = {} } = cluster;
  const errors = new FieldErrors();
  rejectUnsupported(cluster, "", errors);
  rejectUnsupported(networking, "networking.", errors);

  const notes = new Set<string>();
  const kindNodes = cluster.nodes?.length ? cluster.nodes : [{}];
  const initIndex = kindNodes.findIndex(({ role }) => role !== "worker");
  const clusterPatches = parsePatches(cluster, "", errors);
  const apis: string[] = [];
  for (const [api, value] of Object.entries(runtimeConfig)) {
    if (typeof value === "object") {
      errors.typeInvalid(`runtimeConfig.${api}`, value, "must be a string");
    } else {
      apis.push(`${api}=${value}`);
    }
  }
  const flags: Record<string, Record<string, unknown>> = apis.length > 0
    ? { apiServer: { "runtime-config": apis.join(",") } }
    : {};
  const controlPlane: { certSANs?: unknown; extraVolumes?: unknown[] } = {};
  const nodes = kindNodes.map((node, i) => {
    // As in kubeadm, the first control plane node is initialized and configures the cluster. The
    // others join it.
    const applies = ({ kind }: KubeadmPatch) =>
      i === initIndex ? kind !== "JoinConfiguration" : kind === "JoinConfiguration";
    const own = parsePatches(node, `nodes[${i}].`, errors);
    for (const { kind } of own.filter((patch) => !applies(patch))) {
      notes.add(`As in kind, a patch of ${kind} has no effect on nodes[${i}]`);
    }

    const applied = [...clusterPatches, ...own].filter(applies);
    let kubeletFlags: object | undefined;
    // The only node of a cluster also runs pods.
    let taints: unknown = kindNodes.length === 1 ? [] : undefined;
    for (const patch of applied) {
      if (patch.kubeletFlags) kubeletFlags = { ...kubeletFlags, ...patch.kubeletFlags };
      taints = patch.taints ?? taints;
      for (const [component, values] of Object.entries(patch.flags)) {
        flags[component] = { ...flags[component], ...values };
      }
      if (patch.certSANs) {
        const earlier = (patch.appends && controlPlane.certSANs) || [];
        controlPlane.certSANs = [...new Set([earlier, patch.certSANs].flat())];
      }
      if (patch.extraVolumes.length > 0) {
        controlPlane.extraVolumes = [...(controlPlane.extraVolumes ?? []), ...patch.extraVolumes];
      }
    }
    return { ...translateNode(node, `nodes[${i}].`, errors), kubeletFlags, taints };
  });
  const upstream = findUpstreamVersion(kindNodes, errors);
  if (!errors.empty) throw new ConfigFileError(what, errors);

  const proxyMode = flags["kubeProxy"]?.["proxy-mode"];
  if (proxyMode === "iptables") {
    flags["kubeProxy"] = { ...flags["kubeProxy"], "proxy-mode": "nftables" };
  }
  if ([proxyMode, networking.kubeProxyMode].includes("iptables")) notes.add(IPTABLES_NOTE);

  const { ipFamily, podSubnet, serviceSubnet, apiServerPort = 0 } = networking;
  const translated = JSON.stringify({
    kind: "Cluster",
    apiVersion: "flotilla.dev/v1alpha1",
    name,
    upstream,
    // For kind, 0 and -1 mean any free port.
    networking: {
      ipFamily,
      podSubnet,
      serviceSubnet,
      disableDefaultCNI: networking.disableDefaultCNI,
      kubeProxyMode: networking.kubeProxyMode ? "nftables" : undefined,
      apiServerPort: apiServerPort > 0 ? apiServerPort : undefined,
    },
    controlPlane: Object.keys(controlPlane).length > 0 ? controlPlane : undefined,
    featureGates,
    flags,
    nodes,
  });
  return { text: translated, notes: [...notes] };
}

/**
 * Parses the kubeadm patches of a cluster or a node. As in kind, JSON patches apply after merge
 * patches.
 */
const parsePatches = (
  { kubeadmConfigPatches = [], kubeadmConfigPatchesJSON6902 = [] }: Patches,
  prefix: string,
  errors: FieldErrors,
): KubeadmPatch[] => [
  ...kubeadmConfigPatches.map((text, i) =>
    parseKubeadmPatch(text, `${prefix}kubeadmConfigPatches[${i}]`, errors),
  ),
  ...kubeadmConfigPatchesJSON6902.flatMap((entry, i) =>
    parseKubeadmJsonPatch(entry, `${prefix}kubeadmConfigPatchesJSON6902[${i}]`, errors),
  ),
];

/**
 * Returns the version of Kubernetes that the nodes' images select. kind's own images only select
 * the version of Kubernetes.
 * @returns undefined if that is the one whose API Flotilla serves
 */
function findUpstreamVersion(nodes: readonly KindNode[], errors: FieldErrors): string | undefined {
  let selected: string | undefined;
  for (const [i, { image }] of nodes.entries()) {
    if (!image) continue;

    const version = /^(?:docker\.io\/)?kindest\/node:v(\d+\.\d+\.\d+)(@|$)/.exec(image)?.[1];
    selected ??= version;
    if (!version) {
      errors.forbidden(
        `nodes[${i}].image`,
        "nodes have no image; use kindest/node:vX.Y.Z to select a version, or remove this field",
      );
    } else if (version !== selected) {
      errors.invalid(`nodes[${i}].image`, image, `all nodes must have the version ${selected}`);
    }
  }

  return selected?.startsWith(`${KUBERNETES_MAJOR}.${KUBERNETES_MINOR}.`) ? undefined : selected;
}

function translateNode(node: KindNode, prefix: string, errors: FieldErrors): object {
  const { role = "control-plane", labels, extraMounts, extraPortMappings } = node;
  rejectUnsupported(node, prefix, errors);
  for (const [i, mount] of (extraMounts ?? []).entries()) {
    rejectUnsupported(mount, `${prefix}extraMounts[${i}].`, errors);
  }
  return {
    role,
    // kind reads any scalar as a string.
    labels:
      labels &&
      Object.fromEntries(
        Object.entries(labels).map(([key, value]) => [
          key,
          typeof value === "object" ? value : String(value),
        ]),
      ),
    extraMounts: extraMounts?.map(({ selinuxRelabel: _, propagation: __, ...mount }) => mount),
    extraPortMappings: extraPortMappings?.map((mapping) => ({
      ...mapping,
      protocol: mapping.protocol?.toUpperCase(),
    })),
  };
}
