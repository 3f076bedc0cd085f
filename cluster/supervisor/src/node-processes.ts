import { type ProcessId, readNamespaceId, readStat } from "@flotilla/process/proc.ts";
import { allPids, runsBinary } from "./owner.ts";

/**
 * Finds all processes on a node: components, containers and users' shells. It only reads /proc, so
 * it also works while the node's container runtime is down.
 *
 * A process belongs to the node if it is in the network namespace of the node or of one of its
 * pods. Pods are found by their pause process, whose binary is in the container runtime's
 * directory.
 * @param network the node's network namespace, such as "net:[4026531840]", or undefined if it has
 *   none. It must not be the host's
 * @param runtimeDir the runtime's --root-dir
 */
export function nodeProcesses(network: string | undefined, runtimeDir: string): ProcessId[] {
  const processes = allPids().map((pid) => ({ pid, network: readNamespaceId(pid, "net") }));
  // If a user runs that binary by hand, don't match (and then kill) all other processes on the
  // host.
  const notPods = [readNamespaceId("self", "net"), readNamespaceId(1, "net"), undefined];
  const holders = processes.filter(
    ({ pid, network }) => !notPods.includes(network) && runsBinary(pid, `${runtimeDir}/pause`),
  );
  const networks = new Set(holders.map((holder) => holder.network));
  networks.add(network);
  networks.delete(undefined);
  return processes
    .filter(({ network }) => networks.has(network))
    .map(({ pid }) => readStat(pid))
    .filter((stat) => stat !== undefined)
    .map(({ pid, startTicks }) => ({ pid, startTicks }));
}
