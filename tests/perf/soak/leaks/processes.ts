import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { clusterLayout } from "@flotilla/cluster-spec";
import { findBundle } from "../../bench/usage.ts";

export interface ClusterProcess {
  pid: number;
  /**
   * Such as "kubelet@worker1", or undefined for what isn't a component of the cluster, such as
   * containers of users.
   */
  name: string | undefined;
  threads: number;
  descriptors: number;
  residentBytes: number;
  /** The inodes of its namespaces. */
  network: string;
  mounts: string;
}

interface Found extends ClusterProcess {
  parent: number;
  isOurs: boolean;
}

/**
 * Returns the processes that are in the cgroup of a node, or whose command line contains the
 * cluster's directory, and their descendants.
 */
export function findProcesses(home: string): ClusterProcess[] {
  const all = new Map(
    readdirSync("/proc")
      .filter((name) => /^\d+$/.test(name))
      .flatMap((pid) => {
        const found = readProcess(Number(pid), home);
        return found ? [[found.pid, found] as const] : [];
      }),
  );
  const isOurs = (one: Found | undefined): boolean =>
    one !== undefined && (one.isOurs || isOurs(all.get(one.parent)));
  return [...all.values()].filter((one) => one.pid !== process.pid && isOurs(one));
}

function readProcess(pid: number, home: string): Found | undefined {
  const dir = `/proc/${pid}`;
  try {
    const argv = readFileSync(`${dir}/cmdline`, "utf8").split("\0");
    const status = readFileSync(`${dir}/status`, "utf8");
    const field = (name: string) =>
      Number(new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(status)?.[1] ?? 0);

    const bundle = findBundle(argv);
    const node = readFileSync(`${dir}/cgroup`, "utf8")
      .split(`/${clusterLayout(home).cgroup}/`)[1]
      ?.match(/^(?:workers\/)?node-([^/\n]+)/)?.[1];
    const isOurs = node !== undefined || argv.some((arg) => arg.includes(home));

    return {
      pid,
      parent: field("PPid"),
      isOurs,
      name: bundle && isOurs ? `${bundle}${node ? `@${node}` : ""}` : undefined,
      threads: field("Threads"),
      descriptors: readdirSync(`${dir}/fd`).length,
      residentBytes: field("VmRSS") * 1024,
      network: readlinkSync(`${dir}/ns/net`),
      mounts: readlinkSync(`${dir}/ns/mnt`),
    };
  } catch {
    return undefined; // the process has exited
  }
}
