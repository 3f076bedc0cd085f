import { readFileSync, statfsSync } from "node:fs";
import os from "node:os";
import { goArchitecture } from "@flotilla/base";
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
    swap_bytes: Number(/^SwapTotal:\s+(\d+)/m.exec(read("/proc/meminfo"))?.[1] ?? 0) * 1024,
    appArmor: read("/sys/module/apparmor/parameters/enabled") === "Y",
  };
}

export function readResources(path: string): HostResources {
  let disk_bytes = 0;
  try {
    const fs = statfsSync(path);
    disk_bytes = fs.blocks * fs.bsize;
  } catch {
    // the size is unknown, so the node offers no disk space
  }
  return { cpus: os.availableParallelism(), memory_bytes: os.totalmem(), disk_bytes };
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
