import { readFileSync, statfsSync } from "node:fs";
import os from "node:os";
import { dirname } from "node:path";
import { goArchitecture } from "@flotilla/base";
import { readNodeLimits } from "../cgroups/node-cgroup.ts";
import type { HostResources } from "./capacity.ts";
import type { MachineInfo } from "./status.ts";

/** Reads the properties of the node that don't change while it runs. */
export function readMachineInfo(hostname: string): MachineInfo & { appArmor: boolean } {
  return {
    hostname,
    machineID: read("/etc/machine-id"),
    systemUUID: read("/sys/class/dmi/id/product_uuid") || read("/etc/machine-id"),
    bootID: read("/proc/sys/kernel/random/boot_id"),
    kernelVersion: os.release(),
    osImage: /^PRETTY_NAME="?([^"\n]*)/m.exec(read("/etc/os-release"))?.[1] ?? "Linux",
    operatingSystem: "linux",
    architecture: goArchitecture(os.arch()),
    swapBytes: Number(/^SwapTotal:\s+(\d+)/m.exec(read("/proc/meminfo"))?.[1] ?? 0) * 1024,
    appArmor: read("/sys/module/apparmor/parameters/enabled") === "Y",
  };
}

/**
 * Returns the size of the node: the size of its host, unless the node's cgroup has limits, and the
 * size of the kubelet's file system.
 */
export function readResources({
  rootDirectory,
  nodeCgroup,
}: {
  rootDirectory: string;
  nodeCgroup?: string | undefined;
}): HostResources {
  const limits = nodeCgroup ? readNodeLimits(nodeCgroup) : undefined;
  return {
    cpus: limits?.cpus ?? os.availableParallelism(),
    memoryBytes: Math.min(limits?.memoryBytes ?? Number.POSITIVE_INFINITY, os.totalmem()),
    diskBytes: diskSizeBytes(rootDirectory),
  };
}

/** Returns the size of the file system in which a directory is, or will be created. */
function diskSizeBytes(path: string): number {
  try {
    const { blocks, bsize } = statfsSync(path);
    return blocks * bsize;
  } catch {
    return path === dirname(path) ? 0 : diskSizeBytes(dirname(path));
  }
}

/** Returns the first IPv4 address that isn't a loopback address. */
export function firstAddress(): string {
  const all = Object.values(os.networkInterfaces()).flatMap((list) => list ?? []);
  return all.find((a) => a.family === "IPv4" && !a.internal)?.address ?? "127.0.0.1";
}

function read(path: string): string {
  try {
    return readFileSync(path, "utf8").trim();
  } catch {
    return ""; // these files are optional, and some are only readable by root
  }
}
