import { existsSync } from "node:fs";
import { LogPump, OutputWatch, punchHole } from "@flotilla/cri";
import type { ProcessContext } from "./context.ts";
import { followPipes, type OutputPipe } from "./output-pipe.ts";
import type { ContainerRecord } from "./state.ts";

/**
 * Writes the logs of all containers: container → pipe → raw output file → CRI log.
 *
 * The cluster's components write to the file directly, since they must not block while the runtime
 * is paused.
 */
export class ContainerLogs {
  private readonly context: ProcessContext;
  private readonly pipes = new Map<string, OutputPipe[]>();
  private readonly pumps = new Map<string, LogPump>();
  private readonly output: OutputWatch;
  /**
   * Ids of the containers whose log can't be written, so that the warning is logged only once for
   * each.
   */
  private readonly failing = new Set<string>();
  private cannotRelease = false;

  constructor(context: ProcessContext) {
    this.context = context;
    this.output = new OutputWatch(context.clock, (id) => {
      const record = context.containers.get(id);
      return (
        record !== undefined &&
        this.pumps.has(id) &&
        this.follow(record, { final: record.phase.kind === "exited" })
      );
    });
  }

  /** Starts reading a container's output. Its processes can start after that. */
  open(record: ContainerRecord): void {
    if (this.pipes.has(record.id)) return;
    const { containerStore, clock } = this.context;
    // Logging one stream's output before the other's is stored keeps their lines in order.
    const logEarlierOutput = () => void this.follow(record, { final: false });
    this.pipes.set(record.id, followPipes(containerStore.path(record.id), clock, logEarlierOutput));
  }

  /**
   * Copies new output to the log. Returns true if there was any, or if it has to be retried.
   * @param options.final whether the container has exited
   */
  follow(record: ContainerRecord, { final }: { final: boolean }): boolean {
    if (final) this.closePipes(record.id);
    try {
      const moved = this.ensurePump(record)?.pump(final) ?? false;
      this.failing.delete(record.id);
      if (final) this.close(record.id);
      return moved;
    } catch (error) {
      if (!this.failing.has(record.id)) {
        this.context.log.warn("could not write a container's log", { container: record.id, error });
      }
      this.failing.add(record.id);
      // Schedule a retry, since an exited container causes no more events.
      this.output.add(record.id, this.context.containerStore.path(record.id));
      return true;
    }
  }

  /** Opens a new log file after the kubelet has rotated the old one. */
  reopen(record: ContainerRecord): void {
    this.ensurePump(record)?.reopen();
  }

  close(id: string): void {
    this.closePipes(id);
    this.output.remove(id);
    this.pumps.get(id)?.close();
    this.pumps.delete(id);
    this.failing.delete(id);
  }

  /** Flushes the remaining output before the runtime exits. The containers keep running. */
  closeAll(): void {
    for (const id of new Set([...this.pumps.keys(), ...this.pipes.keys()])) {
      this.closePipes(id);
      const record = this.context.containers.get(id);
      if (record) this.follow(record, { final: record.phase.kind !== "running" });
      this.close(id);
    }
  }

  private closePipes(id: string): void {
    for (const pipe of this.pipes.get(id) ?? []) pipe.finish();
    this.pipes.delete(id);
  }

  private ensurePump(record: ContainerRecord): LogPump | undefined {
    if (!record.logPath) return undefined;
    const known = this.pumps.get(record.id);
    if (known) return known;
    const directory = this.context.containerStore.path(record.id);
    const pump = new LogPump(directory, record.logPath, this.context.clock, (path, bytes) =>
      this.release(path, bytes),
    );
    this.pumps.set(record.id, pump);
    this.output.add(record.id, directory);
    return pump;
  }

  /**
   * Frees the disk space of output that is in the log already, so that a container that writes a
   * lot doesn't fill the disk.
   */
  private async release(path: string, bytes: number): Promise<void> {
    if (this.cannotRelease) return;
    await punchHole(path, bytes).catch((error) => {
      if (!existsSync(path)) return; // the container was removed in the meantime
      this.cannotRelease = true;
      this.context.log.warn(
        "copied output of containers stays on the disk until they are removed",
        { path, error },
      );
    });
  }
}
