import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { MainProcess } from "../cri/runtime.ts";
import { type PressureStalls, readPressures } from "./pressure.ts";
import { readProcFile } from "./proc-files.ts";

/**
 * cgroup statistics for a container, beyond those from CRI. A value is undefined if the kernel
 * doesn't account for it on this node.
 */
export interface CgroupUsage {
  /** The path below the root of the hierarchy, which cAdvisor uses as the container's ID. */
  path: string;
  cpu: {
    userNs?: number;
    systemNs?: number;
    periods?: number;
    throttledPeriods?: number;
    throttledNs?: number;
  };
  memory: {
    usage?: number;
    max?: number;
    rss?: number;
    cache?: number;
    swap?: number;
    mappedFile?: number;
    failures?: number;
  };
  faults: { minor?: number; major?: number };
  io: DeviceIo[];
  processes?: number;
  limits: { cpuPeriodUs?: number; cpuQuotaUs?: number; cpuShares?: number; memoryBytes?: number };
  /** The cgroup's Pressure Stall Information. Undefined with cgroups v1, which don't measure it. */
  pressures?: PressureStalls;
}

export interface DeviceIo {
  /** The device's major and minor number, such as "8:0". */
  device: string;
  reads: number;
  writes: number;
  readBytes: number;
  writtenBytes: number;
}

/**
 * Possible cgroupfs mount points. `ip netns exec` mounts a new /sys that hides them, but they are
 * still reachable through PID 1.
 */
const ROOTS = ["/sys/fs/cgroup", "/proc/1/root/sys/fs/cgroup"];
const USER_HZ = 100;
/** Cgroups v1 report a limit above this value if there is none. */
const MAX_LIMIT = 2 ** 60;

type Files = (controller: string, file: string) => Promise<string>;

/**
 * Reads the cgroup of a process. The runtime may use another pid namespace, where its PID is a
 * different process. Therefore the cgroup only counts if its path contains the container's ID.
 * Returns undefined if no cgroup can be read.
 */
export async function readCgroup(
  main: MainProcess,
  containerId: string,
  proc = "/proc",
  roots = ROOTS,
): Promise<CgroupUsage | undefined> {
  // Statistics are best effort: the process may exit at any moment, and which files exist depends
  // on the kernel.
  const membership = await readProcFile(main, "cgroup", proc);
  const paths = new Map(membership.split("\n").flatMap((line) => parseMembership(line)));
  const path = [...paths.values()].find((each) => each.includes(containerId));
  const root = cgroupRoot(roots);
  if (!path || !root) return undefined;
  const isV2 = existsSync(join(root, "cgroup.controllers"));
  const files: Files = (controller, file) => {
    const cgroupPath = isV2 ? paths.get("") : paths.get(controller);
    if (!cgroupPath?.includes(containerId)) return Promise.resolve("");
    return readFile(join(root, isV2 ? "" : controller, cgroupPath, file), "utf8").catch(() => "");
  };
  return { path, ...(await (isV2 ? readV2(files) : readV1(files))) };
}

/** Reads a cgroup that has the same path in all hierarchies. */
export async function readCgroupAt(
  path: string,
  root = cgroupRoot(),
): Promise<CgroupUsage | undefined> {
  if (!root) return undefined;
  const isV2 = existsSync(join(root, "cgroup.controllers"));
  const files: Files = (controller, file) =>
    readFile(join(root, controller, path, file), "utf8").catch(() => "");
  return { path, ...(await (isV2 ? readV2(files) : readV1(files))) };
}

/** Returns where cgroups are mounted. */
export const cgroupRoot = (roots = ROOTS): string | undefined =>
  roots.find(
    (each) => existsSync(join(each, "cgroup.controllers")) || existsSync(join(each, "memory")),
  );

/**
 * Parses a line of /proc/PID/cgroup. "4:cpu,cpuacct:/docker/ID" leads to one entry for each
 * controller. In v2 the controller is "".
 */
function parseMembership(line: string): [string, string][] {
  const [, controllers = "", path] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
  return path === undefined ? [] : controllers.split(",").map((controller) => [controller, path]);
}

async function readV1(files: Files): Promise<Omit<CgroupUsage, "path">> {
  const [cpuacct, cpu, memory, processes] = await Promise.all([
    files("cpuacct", "cpuacct.stat"),
    files("cpu", "cpu.stat"),
    files("memory", "memory.stat"),
    files("pids", "pids.current"),
  ]);
  const [usage, max, failures, limit] = await Promise.all([
    files("memory", "memory.usage_in_bytes"),
    files("memory", "memory.max_usage_in_bytes"),
    files("memory", "memory.failcnt"),
    files("memory", "memory.limit_in_bytes"),
  ]);
  const [period, quota, shares] = await Promise.all([
    files("cpu", "cpu.cfs_period_us"),
    files("cpu", "cpu.cfs_quota_us"),
    files("cpu", "cpu.shares"),
  ]);
  const [served, bytes] = await Promise.all([
    files("blkio", "blkio.throttle.io_serviced"),
    files("blkio", "blkio.throttle.io_service_bytes"),
  ]);

  const ticks = (name: string) => times(field(cpuacct, name), 1e9 / USER_HZ);
  return {
    cpu: {
      userNs: ticks("user"),
      systemNs: ticks("system"),
      periods: field(cpu, "nr_periods"),
      throttledPeriods: field(cpu, "nr_throttled"),
      throttledNs: field(cpu, "throttled_time"),
    },
    memory: {
      usage: number(usage),
      max: number(max),
      failures: number(failures),
      rss: field(memory, "total_rss"),
      cache: field(memory, "total_cache"),
      swap: field(memory, "total_swap"),
      mappedFile: field(memory, "total_mapped_file"),
    },
    faults: { minor: field(memory, "total_pgfault"), major: field(memory, "total_pgmajfault") },
    io: ioV1(served, bytes),
    processes: number(processes),
    limits: {
      cpuPeriodUs: number(period),
      cpuQuotaUs: positive(number(quota)),
      cpuShares: number(shares),
      memoryBytes: positive(number(limit)),
    },
  };
}

async function readV2(files: Files): Promise<Omit<CgroupUsage, "path">> {
  const names = [
    "cpu.stat",
    "memory.stat",
    "memory.current",
    "memory.peak",
    "memory.swap.current",
    "memory.events",
    "memory.max",
  ];
  const [cpu = "", memory = "", usage = "", max = "", swap = "", events = "", limit = ""] =
    await Promise.all(names.map((file) => files("", file)));
  const [io, processes, quota, weight] = await Promise.all([
    files("", "io.stat"),
    files("", "pids.current"),
    files("", "cpu.max"),
    files("", "cpu.weight"),
  ]);

  const [quotaUs, periodUs] = quota.split(" ");
  const shares = number(weight);

  return {
    cpu: {
      userNs: times(field(cpu, "user_usec"), 1000),
      systemNs: times(field(cpu, "system_usec"), 1000),
      periods: field(cpu, "nr_periods"),
      throttledPeriods: field(cpu, "nr_throttled"),
      throttledNs: times(field(cpu, "throttled_usec"), 1000),
    },
    memory: {
      usage: number(usage),
      max: number(max),
      failures: field(events, "max"),
      rss: field(memory, "anon"),
      cache: field(memory, "file"),
      swap: number(swap),
      mappedFile: field(memory, "file_mapped"),
    },
    faults: { minor: field(memory, "pgfault"), major: field(memory, "pgmajfault") },
    io: ioV2(io),
    processes: number(processes),
    limits: {
      cpuPeriodUs: number(periodUs ?? ""),
      cpuQuotaUs: number(quotaUs ?? ""),
      // This reverses the conversion from shares to weight.
      cpuShares: shares && Math.round(2 + ((shares - 1) * 262_142) / 9999),
      memoryBytes: number(limit),
    },
    pressures: await readPressures((resource) => files("", `${resource}.pressure`)),
  };
}

/** Parses the two files of cgroups v1, whose lines look like "8:0 Read 12". */
function ioV1(served: string, bytes: string): DeviceIo[] {
  const devices = new Map<string, DeviceIo>();
  const count = (text: string, read: "reads" | "readBytes", write: "writes" | "writtenBytes") => {
    for (const [, device, kind, value] of text.matchAll(/^(\d+:\d+) (Read|Write) (\d+)$/gm)) {
      if (device === undefined) continue;
      const known = devices.get(device) ?? {
        device,
        reads: 0,
        writes: 0,
        readBytes: 0,
        writtenBytes: 0,
      };
      known[kind === "Read" ? read : write] = Number(value);
      devices.set(device, known);
    }
  };
  count(served, "reads", "writes");
  count(bytes, "readBytes", "writtenBytes");
  return [...devices.values()];
}

/** Parses lines such as "8:0 rbytes=1 wbytes=2 rios=3 wios=4 dbytes=0 dios=0". */
function ioV2(text: string): DeviceIo[] {
  const devices: DeviceIo[] = [];
  for (const [, device, rest] of text.matchAll(/^(\d+:\d+) (.*)$/gm)) {
    if (device === undefined || rest === undefined) continue;
    const value = (name: string) => Number(new RegExp(`\\b${name}=(\\d+)`).exec(rest)?.[1] ?? 0);
    devices.push({
      device,
      reads: value("rios"),
      writes: value("wios"),
      readBytes: value("rbytes"),
      writtenBytes: value("wbytes"),
    });
  }
  return devices;
}

const field = (text: string, name: string): number | undefined =>
  number(new RegExp(`^${name} (\\d+)`, "m").exec(text)?.[1] ?? "");
const number = (text: string): number | undefined =>
  /^-?\d+\s*$/.test(text) ? Number(text) : undefined;
const times = (value: number | undefined, factor: number): number | undefined =>
  value && value * factor;
const positive = (value: number | undefined): number | undefined =>
  value !== undefined && value > 0 && value < MAX_LIMIT ? value : undefined;
