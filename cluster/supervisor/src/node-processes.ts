import { namespaceOf, type ProcessId, readStat } from "@flotilla/process/proc.ts";
import { allPids, runsBinaryIn } from "./owner.ts";

/**
 * Finds all processes on a machine, whoever has started them: components, containers, and a user's shell. Only the kernel is
 * asked, so this also works while the machine's container runtime is down.
 *
 * A process belongs to the machine if it is in the machine's network namespace or in that of one of its pods. Each pod has a
 * process that holds its namespaces, and whose program is in the folder of the machine's container runtime.
 * @param network the machine's network namespace, such as "net:[4026531840]", or undefined if it has none
 * @param runtimeFolder the runtime's --root-dir
 */
export function everyProcess(network: string | undefined, runtimeFolder: string): ProcessId[] {
  const processes = allPids().map((pid) => ({ pid, network: namespaceOf(pid, "net") }));
  const holders = processes.filter(({ pid }) => runsBinaryIn(pid, runtimeFolder));
  const networks = new Set(holders.map((holder) => holder.network));
  networks.add(network);
  // If somebody runs such a program by hand, this mustn't end all other processes of the host.
  networks.delete(namespaceOf("self", "net"));
  networks.delete(namespaceOf(1, "net"));
  networks.delete(undefined);
  return processes.flatMap(({ pid, network }) => {
    const stat = networks.has(network) ? readStat(pid) : undefined;
    return stat ? [{ pid, start_ticks: stat.start_ticks }] : [];
  });
}
