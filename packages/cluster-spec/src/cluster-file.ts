import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { ConfigFileError } from "@flotilla/api/custom/config-file.ts";
import { parseFile } from "@flotilla/api/custom/file-format.ts";
import { FieldErrors } from "@flotilla/api/field-error.ts";
import type { HollowPool } from "@flotilla/api/hollow.ts";
import { validateLabels } from "@flotilla/api/meta/validate.ts";
import { labelValueErrors, qualifiedNameErrors } from "@flotilla/api/names.ts";
import { getIpFamily, type IpFamily } from "@flotilla/base";
import { endpointProblem, type TracingSettings } from "@flotilla/tracing/settings.ts";
import type { NetworkOptions } from "./choose-network.ts";
import { cloudFrom } from "./cloud.ts";
import type { Failover } from "./failover.ts";
import { COMPONENT_NAMES, COMPONENTS, type ComponentFlags, type FlagValues } from "./flags.ts";
import { poolsFrom } from "./hollow-pools.ts";
import { fromKindFile, isKindFile } from "./kind-file.ts";
import {
  DEFAULT_NETWORK,
  ipv6NodeSubnet,
  ipv6RangesFor,
  type Ranges,
  rangeProblem,
} from "./network.ts";
import { withProxyMode } from "./proxy-mode.ts";
import { resolveSource } from "./releases.ts";
import { quantityProblem, RESOURCE_NAMES } from "./resources.ts";
import {
  CLUSTER_SCHEMA,
  type ClusterDoc,
  type ControlPlaneSettings,
  type NodeDoc,
  type TaintDoc,
} from "./schema.ts";
import type { GrpcTransport } from "./spec.ts";
import {
  type CloudSpec,
  type NodeResources,
  type NodeSpec,
  type PortMapping,
  type Runtime,
  SpecError,
  withNode,
} from "./spec.ts";
import { DEFAULT_TRACING } from "./tracing.ts";

/**
 * A cluster file with defaults filled in. A field is undefined if the file doesn't mention it and a
 * flag may still set it.
 */
export interface ClusterFile {
  name?: string;
  runtime?: Runtime;
  failover?: Failover;
  apiPort?: number;
  servicesPort?: number;
  /** A version, or an absolute path. */
  upstream?: string;
  grpcTransport?: GrpcTransport;
  controlPlane?: ControlPlaneSettings;
  tracing?: TracingSettings;
  registry?: { port?: number };
  cloud?: CloudSpec;
  network: NetworkOptions;
  disableDefaultCNI?: boolean;
  flags: ComponentFlags;
  nodes?: NodeSpec[];
  hollowPools?: HollowPool[];
  /** Messages for the user about settings of a kind file that were replaced or have no effect. */
  notes?: string[];
}

const formatTaint = ({ key, value, effect }: TaintDoc): string =>
  `${key}${value ? `=${value}` : ""}:${effect}`;

const FILE_DESCRIPTION = "the cluster file";

/**
 * Parses a cluster file in Flotilla's or kind's format. Relative host paths are resolved against
 * `dir`.
 * @throws SpecError listing every invalid field with its path
 */
export function parseClusterFile(
  text: string,
  dir: string,
  exists: (path: string) => boolean = existsSync,
): ClusterFile {
  try {
    const errors = new FieldErrors();
    const { text: native, notes } = isKindFile(text)
      ? fromKindFile(text, FILE_DESCRIPTION)
      : { text, notes: [] };
    const file = complete(
      parseFile(native, CLUSTER_SCHEMA, FILE_DESCRIPTION),
      { dir, exists },
      errors,
    );
    if (!errors.empty) throw new ConfigFileError(FILE_DESCRIPTION, errors);
    return notes.length > 0 ? { ...file, notes } : file;
  } catch (error) {
    throw error instanceof ConfigFileError ? new SpecError(error.message) : error;
  }
}

/** The host file system, for validating the paths in a cluster file. */
interface Host {
  dir: string;
  exists: (path: string) => boolean;
}

function complete(doc: ClusterDoc, host: Host, errors: FieldErrors): ClusterFile {
  const { apiServerPort, servicesPort, disableDefaultCNI, ...networking } = doc.networking ?? {};
  const pools = doc.hollowNodePools?.map((pool) => ({
    ...pool,
    taints: pool.taints?.map(formatTaint),
  }));
  return {
    name: doc.name,
    runtime: doc.runtime,
    failover: doc.failover,
    apiPort: apiServerPort,
    servicesPort,
    ...(doc.upstream && { upstream: resolveSource(doc.upstream, host.dir) }),
    ...(doc.grpcTransport && { grpcTransport: doc.grpcTransport }),
    ...(doc.controlPlane && { controlPlane: doc.controlPlane }),
    ...(doc.tracing && { tracing: tracingFrom(doc.tracing, errors) }),
    ...(doc.registry && { registry: doc.registry }),
    ...(doc.cloud ? { cloud: cloudFrom(doc.cloud) } : {}),
    network: networkOf(networking, errors),
    ...(disableDefaultCNI !== undefined && { disableDefaultCNI }),
    flags: flagsOf(doc, errors),
    nodes: doc.nodes && nodesFrom(doc.nodes, host, errors),
    ...(pools && { hollowPools: poolsFrom(pools, errors) }),
  };
}

function tracingFrom(fields: Partial<TracingSettings>, errors: FieldErrors): TracingSettings {
  const settings = { ...DEFAULT_TRACING, ...fields };
  const problem = endpointProblem(settings.endpoint);
  if (problem) errors.invalid("tracing.endpoint", settings.endpoint, problem);
  return settings;
}

/** The host bits that each CIDR needs: every node gets a /24 for its pods, or a /64 for IPv6. */
const BITS = {
  IPv4: { podSubnet: 8, serviceSubnet: 4 },
  IPv6: { podSubnet: 72, serviceSubnet: 4 },
} as const;

/**
 * Parses the CIDRs. In a dual-stack cluster, a field may have one per IP family, separated by a
 * comma, as in kind.
 */
function networkOf(
  { ipFamily, ...texts }: NonNullable<ClusterDoc["networking"]>,
  errors: FieldErrors,
): NetworkOptions {
  const specified: NetworkOptions = { ...(ipFamily ? { ipFamily } : {}) };
  for (const field of ["serviceSubnet", "podSubnet"] as const) {
    for (const cidr of texts[field]?.split(",") ?? []) {
      const family = getIpFamily(cidr);
      if (family === (ipFamily === "ipv6" ? "IPv6" : "IPv4")) {
        specified[field] = cidr;
      } else if (ipFamily === "dual") {
        specified.ipv6 = { ...specified.ipv6, [field]: cidr };
      } else {
        errors.invalid(
          `networking.${field}`,
          cidr,
          `${family} ranges need ipFamily: dual or ${family.toLowerCase()}`,
        );
      }
    }
  }

  if (ipFamily === "ipv6") {
    validateRanges(
      "IPv6",
      { ...ipv6RangesFor(DEFAULT_NETWORK), ...specified },
      [ipv6NodeSubnet(DEFAULT_NETWORK.nodeSubnet)],
      errors,
    );
    return specified;
  }

  const ipv4 = { ...DEFAULT_NETWORK, ...specified };
  validateRanges("IPv4", ipv4, [ipv4.nodeSubnet], errors);
  if (ipFamily === "dual") {
    validateRanges("IPv6", { ...ipv6RangesFor(ipv4), ...specified.ipv6 }, [], errors);
  }
  return specified;
}

function validateRanges(
  family: IpFamily,
  ranges: Ranges,
  others: readonly string[],
  errors: FieldErrors,
): void {
  const { podSubnet, serviceSubnet } = BITS[family];
  const services = rangeProblem(ranges.serviceSubnet, serviceSubnet, others);
  if (services) errors.invalid("networking.serviceSubnet", ranges.serviceSubnet, services);
  const pods = rangeProblem(ranges.podSubnet, podSubnet, [
    ...others,
    ...(services ? [] : [ranges.serviceSubnet]),
  ]);
  if (pods) errors.invalid("networking.podSubnet", ranges.podSubnet, pods);
}

function flagsOf(
  { flags = {}, featureGates, networking }: ClusterDoc,
  errors: FieldErrors,
): ComponentFlags {
  const specified = COMPONENT_NAMES.flatMap((name) => {
    const { field } = COMPONENTS[name];
    return flags[field]
      ? [
          [
            name,
            flagValues(flags[field], `flags.${field}`, COMPONENTS[name].owned, errors),
          ] as const,
        ]
      : [];
  });
  const all = withGates(Object.fromEntries(specified), featureGates ?? {});

  const mode = networking?.kubeProxyMode;
  if (!mode) return all;
  if ((all["kube-proxy"]?.["proxy-mode"] ?? mode) !== mode) {
    errors.invalid("networking.kubeProxyMode", mode, "conflicts with flags.kubeProxy.proxy-mode");
  }
  return withProxyMode(all, mode);
}

/** Sets the feature gates on every component except etcd and the relay, which have no such flag. */
export function withGates(flags: ComponentFlags, gates: Record<string, boolean>): ComponentFlags {
  const value = Object.entries(gates).map(([name, on]) => `${name}=${on}`);
  if (value.length === 0) return flags;
  const names = COMPONENT_NAMES.filter((name) => name !== "etcd" && name !== "relay");
  return {
    ...flags,
    ...Object.fromEntries(
      names.map((name) => {
        const all = [...value, ...(flags[name]?.["feature-gates"]?.split(",") ?? [])];
        return [name, { ...flags[name], "feature-gates": all.join(",") }];
      }),
    ),
  };
}

function flagValues(
  values: Record<string, unknown>,
  path: string,
  owned: Record<string, string>,
  errors: FieldErrors,
): FlagValues {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => {
      const reason = Object.hasOwn(owned, name) && owned[name];
      if (reason) {
        errors.forbidden(`${path}.${name}`, reason);
      } else if (value === null || typeof value === "object") {
        errors.typeInvalid(`${path}.${name}`, value, "must be a string, number or boolean");
      }
      return [name, typeof value === "object" ? "" : String(value)];
    }),
  );
}

function nodesFrom(nodes: readonly NodeDoc[], host: Host, errors: FieldErrors): NodeSpec[] {
  const names = new Set<string>();
  const hostPorts = new Set<string>();

  const described = nodes.map((node, i) => {
    const path = `nodes[${i}]`;
    if (node.name && names.has(node.name)) errors.duplicate(`${path}.name`, node.name);
    if (node.name) names.add(node.name);
    for (const [k, { hostPort, protocol = "TCP" }] of (node.extraPortMappings ?? []).entries()) {
      if (hostPorts.has(`${hostPort}/${protocol}`)) {
        errors.duplicate(`${path}.extraPortMappings[${k}].hostPort`, hostPort);
      }
      hostPorts.add(`${hostPort}/${protocol}`);
    }
    return { role: node.role, more: settingsOf(node, path, host, errors) };
  });

  if (!nodes.some(({ role }) => role === "control-plane")) {
    errors.required("nodes", "one must have the role control-plane");
  }

  // Generated names must differ from all names in the file, including those of later nodes.
  const ordered = [
    ...described.filter(({ role }) => role === "control-plane"),
    ...described.filter(({ role }) => role === "worker"),
  ];
  const specs: NodeSpec[] = [];
  for (const { role, more } of ordered) {
    const others = [...names]
      .filter((name) => name !== more.name)
      .map((name) => ({ name, role, address: "" }));
    specs.push(withNode([...others, ...specs], role, more).at(-1)!);
  }
  return specs;
}

function settingsOf(
  node: NodeDoc,
  path: string,
  host: Host,
  errors: FieldErrors,
): Partial<NodeSpec> {
  const { name, labels, taints, extraMounts, extraPortMappings, kubeletFlags } = node;

  validateLabels(labels, `${path}.labels`, errors);
  for (const [i, { key, value = "" }] of (taints ?? []).entries()) {
    errors.invalidEach(`${path}.taints[${i}].key`, key, qualifiedNameErrors(key));
    errors.invalidEach(`${path}.taints[${i}].value`, value, labelValueErrors(value));
  }
  for (const [i, { hostPath }] of (extraMounts ?? []).entries()) {
    const found = host.exists(resolve(host.dir, hostPath));
    if (!found) {
      errors.invalid(
        `${path}.extraMounts[${i}].hostPath`,
        hostPath,
        `there is no ${resolve(host.dir, hostPath)}`,
      );
    }
  }

  const mounts = extraMounts?.map(
    ({ hostPath, containerPath }) => [resolve(containerPath), resolve(host.dir, hostPath)] as const,
  );
  const readOnlyMounts = (extraMounts ?? [])
    .filter(({ readOnly }) => readOnly)
    .map(({ containerPath }) => resolve(containerPath));

  const ports = extraPortMappings?.map(
    ({ hostPort, containerPort, listenAddress = "127.0.0.1", protocol }): PortMapping => ({
      hostPort,
      listenAddress,
      targetPort: containerPort,
      ...(protocol === "UDP" && { protocol }),
    }),
  );
  const flags =
    kubeletFlags &&
    flagValues(kubeletFlags, `${path}.kubeletFlags`, COMPONENTS.kubelet.owned, errors);

  return {
    ...(name ? { name } : {}),
    ...(labels ? { labels } : {}),
    ...(taints ? { taints: taints.map(formatTaint) } : {}),
    ...(mounts ? { mounts: Object.fromEntries(mounts) } : {}),
    ...(readOnlyMounts.length > 0 ? { readOnlyMounts } : {}),
    ...(ports ? { ports } : {}),
    ...(node.resources ? { resources: resourcesFrom(node, `${path}.resources`, errors) } : {}),
    ...(flags ? { kubeletFlags: flags } : {}),
  };
}

function resourcesFrom(
  { resources, role }: NodeDoc,
  path: string,
  errors: FieldErrors,
): NodeResources {
  const quantities: NodeResources = {};
  for (const name of RESOURCE_NAMES) {
    const value = resources?.[name];
    if (value === undefined) continue;
    const amount = typeof value === "string" ? value : JSON.stringify(value);
    const problem = quantityProblem(name, amount, role);
    if (problem) errors.invalid(`${path}.${name}`, value, problem);
    quantities[name] = amount;
  }
  return quantities;
}
