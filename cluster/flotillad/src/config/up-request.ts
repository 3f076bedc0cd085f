import { isDeepStrictEqual } from "node:util";
import { isWithin } from "@flotilla/base";
import {
  applyCloudDefaults,
  type ChangeRequest,
  type ClusterSpec,
  COMPONENT_NAMES,
  COMPONENTS,
  type ComponentName,
  changeFlags,
  changeHostPorts,
  changeResources,
  checkIsolation,
  chooseNetwork,
  componentCommand,
  componentEnv,
  defaultNodes,
  type FlagCheck,
  type FlagValues,
  flagProblem,
  getGateway,
  type Install,
  inSubnet,
  type Layout,
  listCreatedAs,
  listNodes,
  parseIsolation,
  parseNodePorts,
  parseRegistryOption,
  planPools,
  requestedTracing,
  resize,
  SpecError,
} from "@flotilla/cluster-spec";
import { run } from "@flotilla/process/command.ts";
import type { ClusterConfig } from "@flotilla/rpc/control";
import { loadClusterFile } from "./load-cluster-file.ts";

const DEFAULT_COUNT = 3;
const DEFAULT_API_PORT = 6443;

/**
 * Merges the flags and the cluster file of a `flotilla up` request.
 * @throws SpecError
 */
export async function parseUpRequest(config: ClusterConfig): Promise<ChangeRequest> {
  const file = config.configFile
    ? await loadClusterFile(config.configFile, config.configDir || "/")
    : undefined;
  const upstream = config.upstream || file?.upstream;

  return {
    file,
    controlPlanes: config.controlPlanes || undefined,
    workers: config.workers < 0 ? undefined : config.workers,
    hollowNodes: config.hollowNodes,
    runtime: (config.runtime || undefined) as ChangeRequest["runtime"],
    failover: (config.failover || undefined) as ChangeRequest["failover"],
    apiPort: config.apiPort || file?.apiPort,
    servicesPort: config.servicesPort || file?.servicesPort,
    registry: parseRegistryOption(config.registry, file),
    nodePorts: parseNodePorts(config.nodePorts),
    noInstall: config.noInstall,
    allowHostAccess: config.allowHostAccess,
    upstream,
    grpcTransport: grpcTransportOf(config.grpcTransport) ?? file?.grpcTransport,
    tracing: requestedTracing(config.tracing, file),
    cloud:
      config.cloudZones.length > 0
        ? applyCloudDefaults({ ...file?.cloud, zones: config.cloudZones })
        : file?.cloud,
    ...(config.federation ? { federation: true } : {}),
    ...(config.blank && { blank: true }),
    isolation: parseIsolation(config.isolated, config.allowedEgress),
    nodeResources: config.nodeResources,
    flags: config.flags.map(({ component, name, value, remove }) => {
      if (!COMPONENT_NAMES.includes(component as ComponentName)) {
        throw new SpecError(`there is no component "${component}"`);
      }
      return { component: component as ComponentName, name, value: remove ? undefined : value };
    }),
  };
}

function grpcTransportOf(name: string): ChangeRequest["grpcTransport"] {
  if (name === "builtin" || name === "grpc-js") return name;
  if (name !== "") {
    throw new SpecError(`--grpc-transport must be builtin or grpc-js, not "${name}"`);
  }
  return undefined;
}

/**
 * Builds the spec of a new cluster from the request and the defaults.
 * @param taken CIDRs in use by the host or other clusters
 * @throws SpecError
 */
export function initialSpec(
  config: Pick<ClusterConfig, "name" | "dockerEndpoint">,
  requested: ChangeRequest,
  runtime: ClusterSpec["runtime"],
  taken: readonly string[] = [],
): ClusterSpec {
  const { file } = requested;
  if (file?.nodes && requested.controlPlanes !== undefined) {
    throw new SpecError("--control-planes: the number is set by the nodes in the cluster file");
  }

  const initial = file?.nodes ?? defaultNodes(...countsOf(requested));
  const sized =
    requested.workers === undefined
      ? { nodes: initial, toRemove: [] }
      : resize(initial, requested.workers);
  if (requested.federation && sized.nodes.some(({ role }) => role === "worker")) {
    throw new SpecError("--federation: a federation runs no pods itself, so it has no workers");
  }

  const network = chooseNetwork(file?.network ?? {}, taken);
  if (requested.isolation) checkIsolation(requested.isolation, network);
  const remaining = sized.nodes.filter(({ name }) => !sized.toRemove.includes(name));
  const { pools } = planPools([], file?.hollowPools, requested.hollowNodes);
  return {
    name: config.name,
    nodes: inSubnet(remaining, network.nodeSubnet),
    ...(pools.length > 0 && { hollowPools: pools }),
    runtime,
    failover: requested.failover ?? file?.failover ?? "default",
    apiPort: requested.apiPort ?? DEFAULT_API_PORT,
    ...(requested.servicesPort && { servicesPort: requested.servicesPort }),
    ...changeHostPorts({}, requested),
    ...(requested.grpcTransport && { grpcTransport: requested.grpcTransport }),
    ...(file?.controlPlane && { controlPlane: file.controlPlane }),
    ...(requested.tracing && requested.tracing !== "off" && { tracing: requested.tracing }),
    ...(requested.cloud ? { cloud: requested.cloud } : {}),
    ...(requested.federation ? { federation: true } : {}),
    ...(requested.blank && { blank: {} }),
    ...((requested.blank || file?.disableDefaultCNI) && { disableDefaultCNI: true }),
    ...(requested.isolation && { isolation: requested.isolation }),
    loadBalancer: getGateway(network),
    dockerEndpoint: config.dockerEndpoint,
    network,
    flags: changeFlags(file?.flags ?? {}, requested.flags),
    ...changeResources(undefined, requested.nodeResources),
  };
}

/** The numbers of control planes and workers. A federation has one control plane by default. */
const countsOf = ({ controlPlanes, workers, federation }: ChangeRequest): [number, number] =>
  federation
    ? [controlPlanes ?? 1, workers ?? 0]
    : [controlPlanes ?? DEFAULT_COUNT, workers ?? DEFAULT_COUNT];

/**
 * Has each component validate the flags that changed since `before`, so that an invalid flag is
 * reported immediately instead of causing a crash loop.
 * @throws SpecError with the component's own message
 */
export async function checkFlags(
  spec: ClusterSpec,
  install: Install,
  layout: Layout,
  before?: ClusterSpec,
): Promise<void> {
  const check = componentCheck(install, spec, layout);

  const nodeFlags = listNodes(spec).flatMap(({ name, kubeletFlags }) =>
    kubeletFlags
      ? [{ where: `kubelet of ${name}`, component: "kubelet" as const, flags: kubeletFlags }]
      : [],
  );
  const all = COMPONENT_NAMES.map((component) => ({
    where: component as string,
    component,
    flags: spec.flags[component] ?? {},
  }));

  const known = before
    ? Object.values(before.flags).concat(
        listNodes(before).flatMap(({ kubeletFlags }) => (kubeletFlags ? [kubeletFlags] : [])),
      )
    : [];
  const changed = [...all, ...nodeFlags].filter(
    ({ flags }) => !known.some((other) => isDeepStrictEqual(other, flags)),
  );

  await Promise.all(
    changed.map(async ({ where, component, flags }) => {
      const problem = await flagProblem(component, flags, check);
      if (problem) {
        throw new SpecError(
          `${where} rejected these flags (--${COMPONENTS[component].option}): ${problem}`,
        );
      }
    }),
  );
}

/**
 * Runs the component with these flags and --help, which makes it parse and validate them and then
 * exit.
 */
function componentCheck(install: Install, spec: ClusterSpec, layout: Layout): FlagCheck {
  // Components open the files that flags name. Here they run on the host, so they get the host's
  // paths of a control plane node's files.
  const [node] = listCreatedAs(spec, "control-plane");
  const mounts = Object.entries(node?.mounts ?? {}).sort(([a], [b]) => b.length - a.length);
  const onHost = (name: string, value: string) => {
    const [path, hostPath] = mounts.find(([mount]) => isWithin(value, mount)) ?? [];
    if (path && hostPath) return hostPath + value.slice(path.length);
    // A value such as /healthz may be no file at all.
    const isFile =
      node && value.startsWith("/") && /-(file|config|path|dir)$|kubeconfig$/.test(name);
    return isFile ? layout.node(node.name).root + value : value;
  };
  return async (component: ComponentName, flags: FlagValues) => {
    const args = Object.entries(flags).map(
      ([name, value]) => `--${name}=${component === "kubelet" ? value : onHost(name, value)}`,
    );
    try {
      await run([...componentCommand(component, install, spec), ...args, "--help"], {
        env: componentEnv(install),
      });
      return undefined;
    } catch (error) {
      const { message } = error as Error;
      const [, line, quoted] = /(?:Error: |(?=flag provided))(.*)| err="(.*)"/.exec(message) ?? [];
      const problem = line ?? quoted ?? message;
      const root = node && layout.node(node.name).root;
      return root && problem.includes(root)
        ? `${problem.replaceAll(root, "")}. That is a path on the node: to give it one of your files, use extraMounts in a cluster file`
        : problem;
    }
  };
}
