import type { Timeline } from "./simulator.ts";

type State =
  | { readonly kind: "running" }
  | { readonly kind: "paused"; readonly timers: (() => void)[]; readonly others: (() => void)[] }
  | { readonly kind: "ended" };

/**
 * Controls when the code of a simulated process runs. Every event of a simulated process goes
 * through its gate: timers, messages and disk completions. So a process that has exited never runs
 * again, and a paused one handles everything later, as after SIGSTOP and SIGCONT.
 */
export class Gate {
  private state: State = { kind: "running" };
  private readonly simulator: Timeline;

  constructor(simulator: Timeline) {
    this.simulator = simulator;
  }

  get kind(): State["kind"] {
    return this.state.kind;
  }

  readonly enter = (code: () => void): void => {
    if (this.state.kind === "running") {
      code();
    } else if (this.state.kind === "paused") {
      this.state.others.push(code);
    }
  };

  pause(): void {
    if (this.state.kind === "running") this.state = { kind: "paused", timers: [], others: [] };
  }

  /**
   * Resumes the process. As in Node's event loop, the timers that are due run first, then the I/O
   * that has arrived.
   */
  resume(): void {
    if (this.state.kind !== "paused") return;
    const { timers, others } = this.state;
    this.state = { kind: "running" };
    for (const code of [...timers, ...others]) this.simulator.after(0, () => this.enter(code));
  }

  end(): void {
    this.state = { kind: "ended" };
  }

  /** Returns the source of time and timers for the process's clock. */
  get timeline(): Timeline {
    const { simulator } = this;
    return {
      epochMs: simulator.epochMs,
      get nowMs() {
        return simulator.nowMs;
      },
      after: (delayMs, fn) => {
        let canceled = false;
        const due = () => {
          if (!canceled) fn();
        };
        const timer = simulator.after(delayMs, () =>
          this.state.kind === "paused" ? this.state.timers.push(due) : this.enter(due),
        );
        return {
          cancel: () => {
            canceled = true;
            timer.cancel();
          },
        };
      },
    };
  }
}
