import type { Clock } from "@flotilla/base";
import { type ProcStat, readStat, startTime_ms, usageOf } from "@flotilla/process/proc.ts";
import type { Runtime } from "../../cri/runtime.ts";

/** The resource usage of one of the node's system daemons. */
export interface ProcessUsage {
  name: "kubelet" | "runtime";
  startedAt_ms: number;
  cpu_ns: number;
  /** The average CPU usage since the last sample, or else since the start of the process. */
  cpu_nanoCores: number;
  memory_bytes: number;
}

/**
 * Measures the processes of the kubelet and the container runtime, which /stats/summary calls system containers. Upstream reads their
 * cgroups, but here they have no dedicated ones. A runtime that doesn't report its process, such as containerd, is omitted.
 */
export class ProcessMeter {
  private readonly clock: Clock;
  private readonly runtime: Pick<Runtime, "daemonProcess">;
  /** The latest sample of each process. Its time is monotonic, so that a change of the wall clock can't distort the next rate. */
  private readonly last = new Map<ProcessUsage["name"], { start_ticks: string; at_ms: number; cpu_ns: number }>();

  constructor(clock: Clock, runtime: Pick<Runtime, "daemonProcess">) {
    this.clock = clock;
    this.runtime = runtime;
  }

  async read(): Promise<ProcessUsage[]> {
    const daemon = await this.runtime.daemonProcess().catch(() => undefined); // the kubelet is still reported
    const kubelet = readStat("self");
    const runtime = daemon && readStat(daemon.pid);
    // If the runtime is in another PID namespace than the kubelet, its PID refers to another process here.
    const isRuntime = runtime !== undefined && runtime.start_ticks === daemon?.start_ticks;
    return [...(kubelet ? [this.sample("kubelet", kubelet)] : []), ...(isRuntime ? [this.sample("runtime", runtime)] : [])];
  }

  private sample(name: ProcessUsage["name"], stat: ProcStat): ProcessUsage {
    const { cpu_ns, memory_bytes } = usageOf(stat);
    const now_ms = this.clock.now();
    const at_ms = this.clock.monotonic();
    const startedAt_ms = startTime_ms(stat, now_ms);
    const known = this.last.get(name);
    const before = known?.start_ticks === stat.start_ticks ? known : { at_ms: at_ms - (now_ms - startedAt_ms), cpu_ns: 0 };
    this.last.set(name, { start_ticks: stat.start_ticks, at_ms, cpu_ns });
    const seconds = Math.max(0.001, (at_ms - before.at_ms) / 1000);
    return { name, startedAt_ms, cpu_ns, cpu_nanoCores: Math.round((cpu_ns - before.cpu_ns) / seconds), memory_bytes };
  }
}
