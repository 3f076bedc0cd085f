import type { Clock } from "@flotilla/base";
import { type ProcStat, readStat, readUsage, startTimeMs } from "@flotilla/process/proc.ts";
import type { Runtime } from "../../cri/runtime.ts";

/** The resource usage of one of the node's system daemons. */
export interface ProcessUsage {
  name: "kubelet" | "runtime";
  startedAtMs: number;
  cpuNs: number;
  /** The average CPU usage since the last sample, or else since the start of the process. */
  cpuNanoCores: number;
  memoryBytes: number;
}

/**
 * Measures the processes of the kubelet and the container runtime, which /stats/summary calls
 * system containers. Upstream reads their cgroups, but here they have no dedicated ones. A runtime
 * that doesn't report its process, such as containerd, is omitted.
 */
export class ProcessMeter {
  private readonly clock: Clock;
  private readonly runtime: Pick<Runtime, "daemonProcess">;
  /**
   * The latest sample of each process. Its time is monotonic, so that a change of the wall clock
   * can't distort the next rate.
   */
  private readonly last = new Map<
    ProcessUsage["name"],
    { startTicks: string; atMs: number; cpuNs: number }
  >();

  constructor(clock: Clock, runtime: Pick<Runtime, "daemonProcess">) {
    this.clock = clock;
    this.runtime = runtime;
  }

  async read(): Promise<ProcessUsage[]> {
    // The kubelet is still reported.
    const daemon = await this.runtime.daemonProcess().catch(() => undefined);
    const kubelet = readStat("self");
    const runtime = daemon && readStat(daemon.pid);
    // If the runtime is in another PID namespace than the kubelet, its PID refers to another
    // process here.
    const isRuntime = runtime !== undefined && runtime.startTicks === daemon?.startTicks;
    return [
      ...(kubelet ? [this.sample("kubelet", kubelet)] : []),
      ...(isRuntime ? [this.sample("runtime", runtime)] : []),
    ];
  }

  private sample(name: ProcessUsage["name"], stat: ProcStat): ProcessUsage {
    const { cpuNs, memoryBytes } = readUsage(stat);
    const nowMs = this.clock.now();
    const atMs = this.clock.monotonic();
    const startedAtMs = startTimeMs(stat, nowMs);
    const known = this.last.get(name);
    const before =
      known?.startTicks === stat.startTicks
        ? known
        : { atMs: atMs - (nowMs - startedAtMs), cpuNs: 0 };
    this.last.set(name, { startTicks: stat.startTicks, atMs, cpuNs });
    const seconds = Math.max(0.001, (atMs - before.atMs) / 1000);
    return {
      name,
      startedAtMs,
      cpuNs,
      cpuNanoCores: Math.round((cpuNs - before.cpuNs) / seconds),
      memoryBytes,
    };
  }
}
