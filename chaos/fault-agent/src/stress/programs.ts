import { type ChildProcess, spawn } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { execute } from "@flotilla/linux/launcher/execute.ts";
import { buildProgram, type Step, text } from "@flotilla/linux/launcher/program.ts";
import type { StressedContainer } from "@flotilla/rpc/control/agent";

const AT_FDCWD = -100;
const O_WRONLY = 1;
const PR_SET_PDEATHSIG = 1;
const SIGKILL = 9;
const PROT_READ_WRITE = 3;
/** MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE: all pages are prefaulted, so they count as used. */
const MAP_FILLED = 0x8022;
const NO_DESCRIPTOR = -1;

const call = (name: string, ...args: Step["arguments"]): Step => ({ call: name, arguments: args });
const write = (path: string, value: string): Step[] => [
  call("openat", AT_FDCWD, text(path), O_WRONLY, 0),
  call("write", "@result", Buffer.from(value), value.length),
];

/** Joins the container's cgroups, so that its limits apply, and sets a parent-death signal. */
const inContainer = ({ cgroups }: StressedContainer, oomScoreAdj: number): Step[] => [
  call("prctl", PR_SET_PDEATHSIG, SIGKILL),
  ...cgroups.flatMap((dir) => write(`${dir}/cgroup.procs`, "0")),
  ...write("/proc/self/oom_score_adj", String(oomScoreAdj)),
];

/** Holds memory and does nothing else. Node would need more memory than small containers have. */
export const memoryStressSteps = (container: StressedContainer, bytes: number, oomScoreAdj: number): Step[] => [
  ...inContainer(container, oomScoreAdj),
  call("mmap", 0, bytes, PROT_READ_WRITE, MAP_FILLED, -1, 0),
  call("ppoll", 0, 0, 0, 0, 0),
];

export const cpuStressSteps = (container: StressedContainer): Step[] => [...inContainer(container, 0), ...execute("/bin/sh", "")];
export const CPU_ARGUMENTS = ["/bin/sh", "-c", "while :; do :; done"];

/** Builds and runs a binary that makes these system calls. Its file is deleted once it has started. */
export function spawnStressor(path: string, steps: readonly Step[], args: readonly string[]): ChildProcess {
  writeFileSync(path, buildProgram(process.arch, steps, NO_DESCRIPTOR), { mode: 0o700 });
  const child = spawn(path, args, { stdio: "ignore" });
  child.once("spawn", () => rmSync(path, { force: true })).once("error", () => rmSync(path, { force: true }));
  return child;
}
