/** Reads the facts about this host. Apart from loading kernel modules, it changes nothing. */
import { createSocket } from "node:dgram";
import { accessSync, constants, existsSync, readFileSync, statfsSync } from "node:fs";
import { createServer, isIPv6 } from "node:net";
import { freemem, networkInterfaces, release } from "node:os";
import { dirname, join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import {
  type ClusterSpec,
  getGateway,
  type Layout,
  listAllRanges,
  type Network,
} from "@flotilla/cluster-spec";
import { LINK_PREFIX } from "@flotilla/forwarding/ip-forwarding.ts";
import { CommandError, run } from "@flotilla/process/command.ts";
import { subordinateIdsProblem } from "@flotilla/process/subordinate-ids.ts";
import { inspectDelegation } from "@flotilla/supervisor";
import { overlapsAny, probeDevice, routedRanges } from "../egress/index.ts";
import { findBinary } from "../nodes/index.ts";
import { KNOWN_BINARIES } from "./binaries.ts";
import {
  type CgroupFacts,
  type HostFacts,
  type NamespaceFacts,
  type PortFacts,
  SYSCTLS,
} from "./facts.ts";
import { KERNEL_FEATURE_NAMES, PROBE_SCRIPT } from "./kernel-features.ts";
import { probeNodes } from "./node-network.ts";

interface InspectOptions
  extends Pick<HostFacts, "isRunning" | "isRoot" | "hasContainerNodes" | "docker"> {
  layout: Layout;
  spec: ClusterSpec;
  /** The directories with binaries, as in PATH. */
  path: string;
  /** The address on which the API listens. */
  bindAddress: string;
  /** The nodes that should respond at their addresses. */
  runningNodes?: ClusterSpec["nodes"];
}

export async function inspectHost(options: InspectOptions): Promise<HostFacts> {
  const { layout, spec, path, bindAddress, isRunning, isRoot, docker, runningNodes = [] } = options;
  const [namespaces, routes, ports] = await Promise.all([
    probeNamespaces(isRoot, path),
    routedRanges(LINK_PREFIX + layout.id),
    isRunning
      ? []
      : Promise.all(
          listHostPorts(spec, bindAddress).map(async (port) => ({
            ...port,
            error: await bindError(port),
          })),
        ),
  ]);
  const enforce = read("/sys/fs/selinux/enforce");

  return {
    spec,
    isRunning,
    isRoot,
    hasContainerNodes: options.hasContainerNodes,
    kernel: release(),
    binaries: new Set(KNOWN_BINARIES.filter((name) => findBinary(name, path))),
    sysctls: Object.fromEntries(
      SYSCTLS.map((name) => [name, read(join("/proc/sys", ...name.split(".")))]),
    ),
    namespaces,
    subordinateIdsProblem: isRoot ? undefined : subordinateIdsProblem(),
    tunError: probeDevice("/dev/net/tun"),
    fuseError: probeDevice("/dev/fuse"),
    selinux: enforce === undefined ? "disabled" : enforce === "1" ? "enforcing" : "permissive",
    cgroups: inspectCgroups(),
    delegation: layout.scope ? inspectDelegation(layout.scope) : undefined,
    docker,
    // The host has no routes into an isolated cluster, so nothing can conflict with them.
    routes: spec.isolation
      ? []
      : routes.filter((route) => !overlapsAny(route, ownRanges(spec.network))),
    nodeProbes: ownRanges(spec.network).length > 0 ? await probeNodes(runningNodes) : [],
    ports,
    availableMemoryBytes: Math.min(
      freemem(),
      process.constrainedMemory() || Number.POSITIVE_INFINITY,
    ),
    disk: inspectDisk(layout.state),
  };
}

/**
 * Returns the ranges in which this network namespace has addresses and routes because it is the
 * cluster's gateway, as it is under Docker Compose. Otherwise the list is empty.
 */
function ownRanges(network: Network): string[] {
  const isGateway = networkInterfaces()["lo"]?.some(
    ({ address }) => address === getGateway(network, "IPv4"),
  );
  return isGateway ? listAllRanges(network) : [];
}

const read = (file: string): string | undefined =>
  unlessErrorCode(["ENOENT", "EACCES", "EPERM"], () => readFileSync(file, "utf8").trim());

/**
 * Uses each kernel feature in new namespaces, which vanish with the process. That also loads the
 * modules that load on demand.
 */
async function probeNamespaces(isRoot: boolean, path: string): Promise<NamespaceFacts> {
  const user = isRoot ? [] : ["--user", "--map-root-user"];
  try {
    const command = ["unshare", ...user, "--net", "--mount", "sh", "-c", PROBE_SCRIPT];
    const missing = (await run(command, { env: { PATH: path } })).split("\n");
    return {
      state: "created",
      missingFeatures: KERNEL_FEATURE_NAMES.filter((name) => missing.includes(name)),
    };
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return { state: "failed", error: error.printed || error.message };
  }
}

const CGROUP_ROOT = "/sys/fs/cgroup";

function inspectCgroups(): CgroupFacts {
  const unified = read(join(CGROUP_ROOT, "cgroup.controllers"));
  if (unified !== undefined) {
    return { version: 2, controllers: unified.split(" "), isWritable: isWritable(CGROUP_ROOT) };
  }
  const controllers = ["cpu", "memory"].filter((name) => existsSync(join(CGROUP_ROOT, name)));
  return {
    version: 1,
    controllers,
    isWritable: controllers.every((name) => isWritable(join(CGROUP_ROOT, name))),
  };
}

function isWritable(dir: string): boolean {
  const check = () => {
    accessSync(dir, constants.W_OK);
    return true;
  };
  return unlessErrorCode(["EACCES", "EPERM", "EROFS"], check) ?? false;
}

/**
 * Returns the free space on the state directory's disk. The state directory may not exist yet. Its
 * closest existing ancestor is then on the same disk.
 */
function inspectDisk(dir: string): HostFacts["disk"] {
  if (!existsSync(dir)) return inspectDisk(dirname(dir));
  const { bavail, bsize } = statfsSync(dir);
  return { path: dir, freeBytes: bavail * bsize };
}

type Port = Omit<PortFacts, "error">;

function listHostPorts(
  { apiPort, nodes, registryPort, nodePorts = [] }: ClusterSpec,
  bindAddress: string,
): Port[] {
  const mappings = nodes.flatMap(({ name, ports = [] }) =>
    ports.map(({ hostPort, listenAddress, protocol = "TCP" }) => ({
      port: hostPort,
      address: listenAddress,
      protocol,
      setting: `extraPortMappings of ${name} in the cluster file`,
      hasFallback: false,
    })),
  );
  const fixed = (port: number, setting: string): Port => ({
    port,
    address: bindAddress,
    protocol: "TCP",
    setting,
    hasFallback: false,
  });
  const published = nodePorts.map((port) => fixed(port, "--node-ports"));
  if (registryPort) published.push(fixed(registryPort, "the port with --registry PORT"));

  return [
    {
      port: apiPort,
      address: bindAddress,
      protocol: "TCP",
      setting: "--api-port",
      hasFallback: true,
    },
    ...mappings,
    ...published,
  ];
}

function bindError({ port, address, protocol }: Port): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket =
      protocol === "UDP"
        ? createSocket(isIPv6(address) ? "udp6" : "udp4")
        : createServer((client) => client.destroy());
    const finish = (error?: NodeJS.ErrnoException) =>
      socket.close(() => resolve(error && (error.code ?? error.message)));
    socket.once("error", finish).once("listening", finish);
    if ("bind" in socket) {
      socket.bind(port, address);
    } else {
      socket.listen(port, address);
    }
  });
}
