import { readProcFile } from "../../cgroups/proc-files.ts";
import type { MainProcess } from "../../cri/runtime.ts";

export interface InterfaceCounters {
  name: string;
  received: Counters;
  sent: Counters;
}

interface Counters {
  bytes: number;
  packets: number;
  errors: number;
  dropped: number;
}

/**
 * Returns the counters of the network interfaces in a process's network namespace, except for
 * loopback.
 */
export async function readNetwork(main: MainProcess): Promise<InterfaceCounters[]> {
  const text = await readProcFile(main, "net/dev");
  const interfaces: InterfaceCounters[] = [];
  for (const line of text.split("\n")) {
    const [, name, rest] = /^\s*([^:\s]+):\s*(.*)$/.exec(line) ?? [];
    if (!name || rest === undefined || name === "lo") continue;
    const values = rest.split(/\s+/).map(Number);
    const counters = (at: number): Counters => ({
      bytes: values[at]!,
      packets: values[at + 1]!,
      errors: values[at + 2]!,
      dropped: values[at + 3]!,
    });
    interfaces.push({ name, received: counters(0), sent: counters(8) });
  }
  return interfaces;
}
