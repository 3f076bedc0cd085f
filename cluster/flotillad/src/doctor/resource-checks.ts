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

/** The memory of an idle cluster, rounded up. `engine` is a node's own Docker engine. */
const IDLE_BYTES = { cluster: 200e6, controlPlane: 200e6, worker: 90e6, engine: 60e6 };
/** The default of FLOTILLA_WORKERS in docker-compose.yml. */
const COMPOSE_WORKERS = 3;

const megabytes = (bytes: number): string => `${Math.floor(bytes / 1e6)} MB`;

export function memory(facts: HostFacts): Verdict {
  const { availableMemoryBytes, spec, isRunning, hasContainerNodes } = facts;
  const controlPlanes = listCreatedAs(spec, "control-plane").length;
  const knownWorkers = spec.nodes.length - controlPlanes;
  // Under Compose, workers only join when the cluster exists, so a new one doesn't know them yet.
  const workers = hasContainerNodes ? knownWorkers || COMPOSE_WORKERS : knownWorkers;

  const engineBytes = spec.dockerInNodes ? IDLE_BYTES.engine : 0;
  const controlPlaneBytes = controlPlanes * (IDLE_BYTES.controlPlane + engineBytes);
  const workerBytes = workers * (IDLE_BYTES.worker + engineBytes);
  const neededBytes = IDLE_BYTES.cluster + (isRunning ? 0 : controlPlaneBytes + workerBytes);

  const available = `${megabytes(availableMemoryBytes)} available`;
  if (availableMemoryBytes >= neededBytes) return ok(available);

  const shortage = `${available}, but the cluster needs about ${megabytes(neededBytes)}${isRunning ? " more" : ""}`;
  // `docker compose up --wait` shows no warnings. It would wait for a start that can't succeed.
  if (hasContainerNodes && !isRunning && availableMemoryBytes < neededBytes - workerBytes) {
    return error(shortage, ...memoryRemedy(facts));
  }
  return warning(`${shortage}, so components may be OOM-killed`, ...memoryRemedy(facts));
}

function memoryRemedy({ hasContainerNodes, kernel }: HostFacts): string[] {
  const remedy = [
    hasContainerNodes
      ? "Free some memory, or create a smaller cluster with FLOTILLA_CONTROL_PLANES=1 and FLOTILLA_WORKERS=1 in the file .env."
      : "Free some memory, or create a smaller cluster: flotilla up --control-planes 1 --workers 1",
  ];
  if (/microsoft/i.test(kernel)) {
    remedy.push(
      "Or raise `memory` under [wsl2] in %UserProfile%\\.wslconfig, then: wsl --shutdown",
    );
  } else if (hasContainerNodes) {
    remedy.push(
      "If Docker runs in a virtual machine, raise its memory. In Docker Desktop, that is under Settings, Resources.",
    );
  }
  return remedy;
}

/** With less free space than this, etcd will soon fail to write its WAL. */
export const DISK_FULL_BYTES = 50e6;
/** The free space below which the disk counts as low. It is enough for a few images. */
const DISK_LOW_BYTES = 1e9;

export function disk({ disk: { path, freeBytes }, hasContainerNodes }: HostFacts): Verdict {
  const free = `${megabytes(freeBytes)} free in ${path}`;
  if (freeBytes >= DISK_LOW_BYTES) return ok(free);
  const remedy = hasContainerNodes
    ? "Free some space on Docker's disk, or enlarge it. To see what uses it, run on the host: docker system df"
    : "Free some space, or keep the cluster on another disk with --state-dir or FLOTILLA_HOME.";
  if (freeBytes < DISK_FULL_BYTES) return error(`${free}, which is too little for etcd`, remedy);
  return warning(`${free}, so image pulls may fill the disk`, remedy);
}
