/** The optional ports that a cluster has on the host: its registry and its published NodePorts. */
import { type ClusterSpec, SpecError } from "./spec.ts";

/** The port in kind's guide. macOS uses 5000 for AirPlay. */
const DEFAULT_REGISTRY_PORT = 5001;
const MAX_NODE_PORTS = 100;

/** A field is undefined if the cluster's setting stays. */
export interface HostPortsRequest {
  /** "on" keeps the current port, if there is one. */
  registry?: number | "on" | "off";
  nodePorts?: number[];
}

type HostPorts = Pick<ClusterSpec, "registryPort" | "nodePorts">;

const isPort = (port: number): boolean => port >= 1 && port <= 65535;

/**
 * Combines `--registry` with the cluster file. A file without `registry` turns it off.
 *
 * @throws SpecError
 */
export function parseRegistryOption(
  option: string,
  file: { registry?: { port?: number } } | undefined,
): HostPortsRequest["registry"] {
  if (option === "" && !file?.registry) return file && "off";
  if (option === "" || option === "on") return file?.registry?.port ?? "on";
  if (option === "off") return option;

  if (!/^\d+$/.test(option) || !isPort(Number(option))) {
    throw new SpecError(`--registry "${option}": use a port from 1 to 65535, or off`);
  }
  return Number(option);
}

/**
 * Parses `--node-ports`, which has the syntax of Docker's port ranges.
 *
 * @throws SpecError
 */
export function parseNodePorts(option: string): number[] | undefined {
  if (option === "") return undefined;
  if (option === "off") return [];

  const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(option) ?? [];
  const first = Number(from);
  const last = Number(to);
  if (!isPort(first) || !isPort(last) || last < first || last - first >= MAX_NODE_PORTS) {
    throw new SpecError(
      `--node-ports "${option}": use a port, a range of up to ${MAX_NODE_PORTS} ports such as 30080-30082, or off`,
    );
  }

  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

/** Returns the spec with the requested ports. */
export function changeHostPorts<T extends HostPorts>(
  before: T,
  { registry, nodePorts }: HostPortsRequest,
): T {
  const spec = { ...before };

  if (registry === "off") {
    delete spec.registryPort;
  } else if (registry === "on") {
    spec.registryPort ??= DEFAULT_REGISTRY_PORT;
  } else if (registry) {
    spec.registryPort = registry;
  }

  if (nodePorts) spec.nodePorts = nodePorts;
  return spec;
}
