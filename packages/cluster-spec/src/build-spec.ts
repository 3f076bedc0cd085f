// Turns a document into a spec: fills in its defaults, and chooses addresses and CIDRs.

import { buildNodes, resize } from "./build-nodes.ts";
import { chooseNetwork, getNetworkOptions } from "./choose-network.ts";
import { applyCloudDefaults } from "./cloud.ts";
import { listSettings } from "./document.ts";
import { getField, pickFields } from "./fields.ts";
import { COMPONENT_NAMES, COMPONENTS, type ComponentFlags, formatFlagValues } from "./flags.ts";
import { planPools } from "./hollow-pools.ts";
import { checkIsolation } from "./isolation.ts";
import { getGateway } from "./network.ts";
import type { ClusterDocument } from "./schema.ts";
import { type ClusterSpec, defaultNodes, inSubnet, type NodeSpec, type Settings } from "./spec.ts";
import { DEFAULT_TRACING } from "./tracing.ts";

const DEFAULT_NODE_COUNT = 3;
const DEFAULT_API_PORT = 6443;
/** The registry's default port, as in kind's guide. macOS uses 5000 for AirPlay. */
const DEFAULT_REGISTRY_PORT = 5001;

interface Host {
  dockerEndpoint?: string;
  /** The CIDRs that the host or other clusters use. */
  takenCidrs?: readonly string[];
}

/**
 * Builds the spec of a new cluster. flotillad adds `upstream` once it has installed the release.
 * @throws SpecError
 */
export function buildSpec(
  document: ClusterDocument,
  { dockerEndpoint = "", takenCidrs = [] }: Host = {},
): ClusterSpec {
  const { name = "", runtime = "docker", networking = {}, blank, cloud, isolation } = document;
  const network = chooseNetwork(getNetworkOptions(document), takenCidrs);
  if (isolation) checkIsolation(isolation, network);
  const { pools } = planPools([], document.hollowNodePools, document.hollowNodes);

  return {
    name,
    ...pickFields<Settings>(document, listSettings()),
    ...resolveMutableFields(document),
    runtime,
    nodes: inSubnet(buildInitialNodes(document), network.nodeSubnet),
    ...(pools.length > 0 && { hollowPools: pools }),
    apiPort: networking.apiServerPort ?? DEFAULT_API_PORT,
    ...(cloud && { cloud: applyCloudDefaults(cloud) }),
    ...(blank && { blank: {} }),
    ...((blank || networking.disableDefaultCNI) && { disableDefaultCNI: true }),
    loadBalancer: getGateway(network),
    dockerEndpoint,
    network,
  };
}

/**
 * Returns the fields of a spec that every `flotilla up` sets, apart from the nodes. Those that the
 * document lacks are undefined, so that they replace their earlier values.
 */
export function resolveMutableFields(document: ClusterDocument, before?: ClusterSpec) {
  const { failover = "default", tracing, registry, networking } = document;
  const settings = listSettings()
    .filter(({ immutable }) => !immutable)
    .map(({ path }) => [path, getField(document, path)] as const);

  return {
    ...Object.fromEntries(settings),
    failover,
    tracing: tracing && { ...DEFAULT_TRACING, ...tracing },
    servicesPort: networking?.servicesPort,
    registryPort: registry && (registry.port ?? before?.registryPort ?? DEFAULT_REGISTRY_PORT),
    flags: buildFlags(document),
  };
}

/** Returns the flags of a document by the names of their components. */
export function buildFlags({ flags = {} }: ClusterDocument): ComponentFlags {
  const result: ComponentFlags = {};
  for (const name of COMPONENT_NAMES) {
    const values = flags[COMPONENTS[name].field];
    if (values) result[name] = formatFlagValues(values);
  }
  return result;
}

function buildInitialNodes({
  nodes,
  controlPlanes,
  workers,
  federation,
}: ClusterDocument): NodeSpec[] {
  if (!nodes) {
    return federation
      ? defaultNodes(controlPlanes ?? 1, 0)
      : defaultNodes(controlPlanes ?? DEFAULT_NODE_COUNT, workers ?? DEFAULT_NODE_COUNT);
  }
  if (workers === undefined) return buildNodes(nodes);

  const resized = resize(buildNodes(nodes), workers);
  return resized.nodes.filter(({ name }) => !resized.toRemove.includes(name));
}
