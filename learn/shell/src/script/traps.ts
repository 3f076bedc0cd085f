import type { Process, Signal } from "../process.ts";

/** The commands that a script runs when a signal arrives, or at its end ("EXIT"). */
export class Traps {
  readonly commands = new Map<string, string>();
  /** The handlers of signals that have arrived. The shell runs them between statements. */
  readonly pending: string[] = [];
  private readonly process: Process;
  private interruptWait = () => {};

  constructor(process: Process) {
    this.process = process;
  }

  /** Sets the trap for a signal, or removes it if `command` is undefined. */
  set(signal: string, command: string | undefined): void {
    if (command === undefined) {
      this.commands.delete(signal);
    } else {
      this.commands.set(signal, command);
    }
    if (signal === "EXIT") return;
    const { traps } = this.process;
    if (command === undefined) {
      traps.delete(signal as Signal);
    } else {
      traps.set(signal as Signal, () => {
        this.pending.push(command);
        this.interruptWait();
      });
    }
  }

  /** Waits for a background job. A trapped signal interrupts the wait. */
  async waitFor(job: Promise<number>): Promise<number> {
    const signalled = new Promise<number>((resolve) => {
      this.interruptWait = () => resolve(128);
    });
    return this.process.unlessKilled(Promise.race([job, signalled]));
  }
}
