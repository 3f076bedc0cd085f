import { type Clock, hasLength, waitFor } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import { isAlive, type ProcessId, readStat, signal } from "@flotilla/process/proc.ts";
import { ProcessFault_State } from "@flotilla/rpc/control";

/** How long to wait for a signal to take effect. */
const SIGNAL_MS = 500;

/** A target process, with the name of its component or container. */
export interface NamedProcess {
  name: string;
  id: ProcessId;
}

/** Keeps components or containers paused, or kills them each time they restart. */
export class ProcessesFault implements InjectedFault {
  private readonly processes: () => Promise<NamedProcess[]>;
  private readonly state: ProcessFault_State;
  private readonly clock: Clock;
  /** The processes that were signaled, by pid. */
  private readonly signaled = new Map<number, NamedProcess>();
  private wasApplied = false;
  sinceMs: number | undefined;

  /** @param processes returns the target processes, which may have exited since */
  constructor(processes: () => Promise<NamedProcess[]>, state: ProcessFault_State, clock: Clock) {
    this.processes = processes;
    this.state = state;
    this.clock = clock;
  }

  async apply(): Promise<void> {
    this.wasApplied = true;
    const targets = (await this.processes()).filter(
      ({ id }) => isAlive(id) && !this.tookEffect(id),
    );
    // Neither signal can be caught, so sending it is the proof. On a busy host, a process may not
    // get the CPU to act on it for seconds.
    const name = this.state === ProcessFault_State.PAUSED ? "SIGSTOP" : "SIGKILL";
    for (const target of targets) {
      if (signal(target.id, name)) this.signaled.set(target.id.pid, target);
    }
    const polling = { timeoutMs: SIGNAL_MS, intervalMs: 1 };
    await waitFor(this.clock, polling, () => targets.every(({ id }) => this.tookEffect(id)));
    if (this.signaled.size > 0) this.sinceMs ??= this.clock.now();
  }

  async effect(): Promise<Effect> {
    const verb = this.state === ProcessFault_State.PAUSED ? "paused" : "killed";
    const byName = Map.groupBy(this.signaled.values(), ({ name }) => name);
    const list = [...byName]
      .map(
        ([name, hits]) =>
          `${name} (${hasLength(hits, 1) ? `pid ${hits[0].id.pid}` : `${hits.length} processes`})`,
      )
      .join(", ");
    return { hits: this.signaled.size, text: list ? `${verb} ${list}` : `${verb} nothing yet` };
  }

  async heal(): Promise<void> {
    // The kubelet or the agent restarts a killed component.
    if (this.state !== ProcessFault_State.PAUSED) return;
    for (const { id } of this.signaled.values()) signal(id, "SIGCONT");
    // An agent that crashed may have paused processes that aren't recorded here. Finding them is
    // slower and may fail.
    const found = (await this.processes()).map(({ id }) => id).filter(isAlive);
    for (const id of found) signal(id, "SIGCONT");
    // A container runtime that has just started may not have reported its containers yet.
    if (!this.wasApplied && found.length === 0) {
      throw new Error("no process of the target is known yet");
    }
  }

  private tookEffect(id: ProcessId): boolean {
    return this.state === ProcessFault_State.PAUSED
      ? readStat(id.pid)?.state === "T"
      : !isAlive(id);
  }
}
