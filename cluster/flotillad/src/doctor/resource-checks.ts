/**
 * Checks of what the cluster shares with the rest of the host: addresses, ports, memory and disk.
 */
import { getRanges, listCreatedAs } from "@flotilla/cluster-spec";
import { overlapsAny } from "../egress/index.ts";
import type { HostFacts, PortFacts } from "./facts.ts";
import { error, ok, skipped, type Verdict, warning } from "./report.ts";

export function subnets({ spec: { network }, routes }: HostFacts): Verdict {
  const ranges = [network.nodeSubnet, ...getRanges(network, "IPv4")];
  const clashes: string[] = [];
  for (const range of ranges) {
    const route = routes.find((other) => overlapsAny(range, [other]));
    if (route) clashes.push(`${range} overlaps the host's route to ${route}`);
  }
  if (clashes.length === 0) return ok(ranges.join(", "));
  return warning(
    `${clashes.join("; ")}. The host may not reach these addresses of the cluster, and pods can't reach the host's`,
    "See where the route comes from, such as a VPN: ip route show table all",
    "A new cluster chooses free CIDRs, unless its cluster file sets networking.podSubnet or networking.serviceSubnet.",
  );
}

export function ports({ ports, isRunning }: HostFacts): Verdict {
  if (isRunning) return skipped("the cluster is running");
  const fatal = ports.filter(({ error, hasFallback }) => error && !hasFallback);
  if (fatal.length > 0) {
    return error(fatal.map(describeFailure).join("; "), ...new Set(fatal.flatMap(portRemedy)));
  }
  const describe = (each: PortFacts) =>
    each.error
      ? `${formatPort(each)} is taken, so the next free port is used`
      : `${formatPort(each)} is free`;
  return ok(ports.map(describe).join("; "));
}

const formatPort = ({ port, protocol }: PortFacts): string => `${port}/${protocol}`;

const describeFailure = (facts: PortFacts): string =>
  `${formatPort(facts)} ${facts.error === "EADDRINUSE" ? "is in use" : `can't be bound (${facts.error})`} on ${facts.address}`;

function portRemedy({ port, protocol, error, setting }: PortFacts): string[] {
  const change = `Change ${setting}.`;
  if (error === "EACCES") {
    return [
      change,
      `Or let all users bind it: sudo sysctl -w net.ipv4.ip_unprivileged_port_start=${port}`,
    ];
  }
  if (error !== "EADDRINUSE") return [change];
  return [
    change,
    `Or stop the process that has it: sudo ss -lnp${protocol === "UDP" ? "u" : "t"} 'sport = :${port}'`,
  ];
}

/** The memory of an idle cluster, rounded up. */
const IDLE_BYTES = { cluster: 200e6, controlPlane: 200e6, worker: 90e6 };

const megabytes = (bytes: number): string => `${Math.floor(bytes / 1e6)} MB`;

export function memory({ availableMemoryBytes, spec, isRunning, kernel }: HostFacts): Verdict {
  const available = `${megabytes(availableMemoryBytes)} available`;
  const controlPlanes = listCreatedAs(spec, "control-plane").length;
  const nodesBytes =
    controlPlanes * IDLE_BYTES.controlPlane +
    (spec.nodes.length - controlPlanes) * IDLE_BYTES.worker;
  const neededBytes = IDLE_BYTES.cluster + (isRunning ? 0 : nodesBytes);
  if (availableMemoryBytes >= neededBytes) return ok(available);
  return warning(
    `${available}, but the cluster needs about ${megabytes(neededBytes)}${isRunning ? " more" : ""}, so components may be OOM-killed`,
    "Free some memory, or create a smaller cluster: flotilla up --control-planes 1 --workers 1",
    ...(/microsoft/i.test(kernel)
      ? ["Or raise `memory` under [wsl2] in %UserProfile%\\.wslconfig, then: wsl --shutdown"]
      : []),
  );
}

/** With less free space than this, etcd will soon fail to write its WAL. */
export const DISK_FULL_BYTES = 50e6;
/** The free space below which the disk counts as low. It is enough for a few images. */
const DISK_LOW_BYTES = 1e9;

export function disk({ disk: { path, freeBytes } }: HostFacts): Verdict {
  const free = `${megabytes(freeBytes)} free in ${path}`;
  if (freeBytes >= DISK_LOW_BYTES) return ok(free);
  const remedy =
    "Free some space, or keep the cluster on another disk with --state-dir or FLOTILLA_HOME.";
  if (freeBytes < DISK_FULL_BYTES) return error(`${free}, which is too little for etcd`, remedy);
  return warning(`${free}, so image pulls may fill the disk`, remedy);
}
