import type { Clock } from "@flotilla/base";
import { BUG_MESSAGE, errorMessage, findBug } from "@flotilla/base";
import { type Progress, Progress_State } from "@flotilla/rpc/control";

export type Report = (event: Progress) => void;

/** Runs the steps of a command and reports their progress to the CLI. */
export class Steps {
  private readonly clock: Clock;
  private readonly report: Report;

  constructor(clock: Clock, report: Report) {
    this.clock = clock;
    this.report = report;
  }

  async step<T>(
    step: string,
    message: string,
    action: (report: (message: string) => void) => Promise<T>,
  ): Promise<T> {
    const startMs = this.clock.monotonic();
    let last = message;
    const event = (state: Progress_State) => ({
      step,
      message: last,
      state,
      elapsedMs: Math.round(this.clock.monotonic() - startMs),
    });
    this.report(event(Progress_State.STARTED));
    try {
      const result = await action((text) => {
        if (text === last) return;
        last = text;
        this.report(event(Progress_State.STARTED));
      });
      this.report(event(Progress_State.DONE));
      return result;
    } catch (error) {
      last = `${message}: ${findBug(error) ? BUG_MESSAGE : errorMessage(error)}`;
      this.report(event(Progress_State.FAILED));
      throw error;
    }
  }

  /**
   * Reports a message that belongs to no step.
   * @param details the facts in the message that programs need
   */
  info(message: string, details: Pick<Progress, "undoSnapshot" | "expiredSnapshot"> = {}): void {
    this.report({ step: "info", message, state: Progress_State.INFO, elapsedMs: 0, ...details });
  }
}
