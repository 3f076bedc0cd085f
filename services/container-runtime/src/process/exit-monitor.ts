import { hasErrorCode, sleep, waitFor } from "@flotilla/base";
import { criErrors } from "@flotilla/cri";
import { isAlive, listChildren, readStat, signal } from "@flotilla/process/proc.ts";
import { LinuxContainerResources } from "@flotilla/rpc/cri";
import type { ContainerLogs } from "./container-logs.ts";
import type { ProcessContext } from "./context.ts";
import { exitReason, readExit } from "./exit-file.ts";
import type { ContainerRecord } from "./state.ts";
import { closeStdin } from "./stdin.ts";
import { killRelay } from "./terminal.ts";

const KILLED = 128 + 9;
/**
 * The exit code that Docker and containerd report if a container's command could not be started.
 */
const NOT_STARTED = 128;
const STOP_POLL_MS = 10;
const KILL_GRACE_MS = 2000;
const LAST_OUTPUT_MS = 5000;
const KILL_TIMEOUT_MS = 10_000;
/** The maximum number of attempts to remove a container's cgroups, `STOP_POLL_MS` apart. */
const MAX_REMOVE_ATTEMPTS = 500;

/**
 * Detects container exits and kills containers. A container only becomes "exited" after its log is
 * complete. If the log can't be written, the rest is written as soon as possible.
 */
export class ExitMonitor {
  private readonly context: ProcessContext;
  private readonly logs: ContainerLogs;

  constructor(context: ProcessContext, logs: ContainerLogs) {
    this.context = context;
    this.logs = logs;
  }

  /** Checks whether a running container has exited, and records its exit code if so. */
  refresh(record: ContainerRecord): ContainerRecord {
    const { phase } = record;
    if (phase.kind !== "running") return record;

    // Check the processes before reading the exit code. The wrapper writes the code just before it
    // exits, so a dead wrapper implies the code is there.
    const alive = isAlive(phase.main) || isAlive(phase.wrapper);
    let exit: ReturnType<typeof readExit>;
    try {
      exit = readExit(this.context.containerStore.path(record.id, "exit"));
    } catch (error) {
      // A container that has succeeded must not be reported as killed. The next refresh retries.
      this.context.log.warn("could not read the exit code of a container", {
        container: record.id,
        error,
      });
      return record;
    }

    if (alive && !exit) {
      // In the node's PID namespace, crun inherits the processes that the command leaves behind,
      // and waits for them.
      if (phase.crun && !isAlive(phase.main) && isAlive(phase.crun)) {
        for (const pid of listChildren(phase.crun.pid)) signal(readStat(pid), "SIGKILL");
      }
      return record;
    }

    if (exit && isAlive(phase.relay) && this.context.clock.now() - exit.atMs < LAST_OUTPUT_MS) {
      // The relay copies the terminal's last output, and exits when no process has the terminal
      // open any more.
      this.killLeftovers(record);
      return record;
    }

    signal(phase.main, "SIGKILL"); // it outlives a crun that was killed
    killRelay(phase.relay);
    this.finish(record, phase.startedMs, exit);
    return record;
  }

  /**
   * Polls for the exit of a container whose wrapper isn't a child of this process, or may not exit
   * together with the command.
   */
  watchOrphan(record: ContainerRecord): void {
    this.context.orphans.watch(() => this.refresh(record).phase.kind !== "running");
  }

  /** Waits until a container has exited. Returns false if it is still running after `timeoutMs`. */
  async wait(record: ContainerRecord, timeoutMs: number): Promise<boolean> {
    const { clock } = this.context;
    const hasExited = () => this.refresh(record).phase.kind !== "running";
    return (await waitFor(clock, { timeoutMs, intervalMs: STOP_POLL_MS }, hasExited)) ?? false;
  }

  async kill(record: ContainerRecord): Promise<void> {
    if (record.phase.kind !== "running") return;
    // Kill only the command first, so that its parents can record the exit code and exit on their
    // own.
    signal(record.phase.main, "SIGKILL");
    if (await this.wait(record, KILL_GRACE_MS)) return;
    this.killLeftovers(record);
    if (!(await this.wait(record, KILL_TIMEOUT_MS))) {
      throw criErrors.failed(`container "${record.id}"`, "it did not exit after SIGKILL");
    }
  }

  /**
   * Records that a container's command could not be started, and removes what is left of the
   * attempt.
   */
  notStarted(record: ContainerRecord, startedMs: number, message: string): void {
    this.killLeftovers(record);
    this.liftCpuLimit(record);
    closeStdin(record.id);
    // As with containerd, it has an empty log.
    this.logs.follow(record, { final: true });
    const finishedMs = this.context.clock.now();
    record.phase = {
      kind: "exited",
      startedMs,
      finishedMs,
      exit_code: NOT_STARTED,
      reason: "StartError",
      message,
    };
    this.save(record);
  }

  /**
   * Removes the cgroups of an exited container. Killed processes take a moment to leave their
   * cgroup.
   * @throws RpcError if processes remain. The kubelet then retries the removal.
   */
  async removeCgroups(record: ContainerRecord): Promise<void> {
    for (let tries = 0; !this.context.cgroups.remove(record.cgroups); tries++) {
      if (tries === MAX_REMOVE_ATTEMPTS) {
        throw criErrors.failed(
          `failed to remove container "${record.id}"`,
          "there are still processes in its cgroup",
        );
      }
      this.killLeftovers(record);
      await sleep(this.context.clock, STOP_POLL_MS);
    }
  }

  private finish(
    record: ContainerRecord,
    startedMs: number,
    exit: { code: number; atMs: number } | undefined,
  ): void {
    this.logs.follow(record, { final: true });
    closeStdin(record.id);
    this.killLeftovers(record);
    this.liftCpuLimit(record);
    // The wrapper stops itself if the runtime was down when the container exited, so that its last
    // output isn't lost.
    if (record.phase.kind === "running") signal(record.phase.wrapper, "SIGCONT");
    const exitCode = exit?.code ?? KILLED;
    const finishedMs = exit?.atMs ?? this.context.clock.now();
    const reason = this.context.cgroups.outOfMemory(record.cgroups)
      ? "OOMKilled"
      : exitReason(exitCode);
    record.phase = {
      kind: "exited",
      startedMs,
      finishedMs,
      exit_code: exitCode,
      reason,
      message: "",
    };
    this.save(record);
    this.context.events.emit("stopped", record.id, record.sandboxId);
  }

  /**
   * Removes the CPU limit of an exited container. An exited container keeps its cgroup until it is
   * removed. With cgroup v1, its pod's CPU limit couldn't be lowered below its own.
   */
  private liftCpuLimit(record: ContainerRecord): void {
    try {
      this.context.cgroups.update(record.cgroups, LinuxContainerResources.create({ cpuQuota: -1 }));
    } catch (error) {
      this.context.log.warn("could not lift the CPU limit of an exited container", {
        container: record.id,
        error,
      });
    }
  }

  /** Kills all processes that are left in the container's cgroup. */
  private killLeftovers(record: ContainerRecord): void {
    for (const pid of this.context.cgroups.processes(record.cgroups)) {
      try {
        process.kill(pid, "SIGKILL");
      } catch (error) {
        if (!hasErrorCode(error, "ESRCH")) {
          this.context.log.warn("could not kill a process", { container: record.id, pid, error });
        }
      }
    }
  }

  /**
   * Persists a container's exit status. If the disk is full, only the saved state is stale, and the
   * exit is detected again after a restart.
   */
  private save(record: ContainerRecord): void {
    try {
      this.context.containerStore.save(record);
    } catch (error) {
      this.context.log.warn("could not save a container's exit status", {
        container: record.id,
        error,
      });
    }
  }
}
