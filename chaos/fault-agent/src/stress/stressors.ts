import { type ChildProcess, spawn } from "node:child_process";
import type { StressedContainer } from "@flotilla/rpc/control/agent";

/**
 * Starts a shell that joins the container's cgroups, so that the limits of the container apply, and
 * then runs `script`. The kernel kills the shell when this process exits. A Node.js process would
 * need more memory than small containers have.
 */
function spawnInCgroups(
  { cgroups }: StressedContainer,
  oomScoreAdj: number,
  script: string,
): ChildProcess {
  const join = `for cgroup; do echo $$ >"$cgroup/cgroup.procs"; done; echo ${oomScoreAdj} >/proc/self/oom_score_adj`;
  return spawn(
    "setpriv",
    ["--pdeathsig=KILL", "sh", "-ec", `${join}; ${script}`, "stressor", ...cgroups],
    {
      stdio: ["ignore", "pipe", "ignore"],
    },
  );
}

/** Starts a process that keeps one CPU busy. */
export const spawnCpuStressor = (container: StressedContainer): ChildProcess =>
  spawnInCgroups(container, 0, "while :; do :; done");

/**
 * Starts a process that holds memory: dd fills a buffer of this size, and then blocks writing it to
 * a pipe that nobody reads.
 */
export const spawnMemoryStressor = (
  container: StressedContainer,
  bytes: number,
  oomScoreAdj: number,
): ChildProcess =>
  spawnInCgroups(
    container,
    oomScoreAdj,
    `exec dd if=/dev/zero iflag=fullblock bs=${Math.max(bytes, 1)}`,
  );
