import { type FSWatcher, watch } from "node:fs";
import type { Clock, Timer } from "@flotilla/base";

/** Poll interval for a container that is producing output. */
const POLL_INTERVAL_MS = 100;

/**
 * How a container's output is watched. A "busy" container's output is polled. A "silent" one is
 * left alone until inotify reports a write.
 */
type State = { kind: "busy"; timer: Timer } | { kind: "silent"; watcher: FSWatcher };

/**
 * Schedules the copying of container output, so that an idle container costs nothing.
 *
 * While a container writes, its output is polled and inotify is off, since it would deliver
 * thousands of events per second. If the inotify watch limit is reached, the container is polled
 * indefinitely.
 */
export class OutputWatch {
  private readonly states = new Map<string, State>();
  private readonly clock: Clock;
  private readonly copy: (id: string) => boolean;

  /** @param copy copies new output; returns whether there was any, or may soon be */
  constructor(clock: Clock, copy: (id: string) => boolean) {
    this.clock = clock;
    this.copy = copy;
  }

  /**
   * Starts to watch a container's output, and replaces any earlier watch with this ID.
   * @param dir the directory with the container's output files
   */
  add(id: string, dir: string): void {
    this.remove(id);
    const timer = this.clock.setTimeout(() => this.poll(id, dir), POLL_INTERVAL_MS);
    this.states.set(id, { kind: "busy", timer });
  }

  remove(id: string): void {
    const state = this.states.get(id);
    if (state?.kind === "busy") {
      state.timer.cancel();
    } else {
      state?.watcher.close();
    }
    this.states.delete(id);
  }

  close(): void {
    for (const id of [...this.states.keys()]) this.remove(id);
  }

  private poll(id: string, dir: string): void {
    if (!this.copy(id)) this.listen(id, dir);
    // Copy again, to get what was written before the watch was established.
    if (this.states.get(id)?.kind === "silent" && !this.copy(id)) return;
    // `copy` may have removed a container that has exited.
    if (this.states.has(id)) this.add(id, dir);
  }

  private listen(id: string, dir: string): void {
    if (!this.states.has(id)) return;
    try {
      const watcher = watch(dir, { persistent: false }, () => this.add(id, dir));
      watcher.on("error", () => this.add(id, dir));
      this.states.set(id, { kind: "silent", watcher });
    } catch {
      // The inotify watch limit is reached, so the state stays "busy".
    }
  }
}
