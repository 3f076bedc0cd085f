import { Recording } from "@flotilla/checkers";
import { realClock } from "@flotilla/testing/real-clock.ts";

export interface Mark {
  readonly atMs: number;
  /** An injected fault such as "kill m1 (leader)", or an observation. */
  readonly what: string;
}

/** Records what happens during a run, including the faults. */
export class Recorder extends Recording {
  readonly marks: Mark[] = [];

  constructor() {
    super(realClock);
  }

  mark(what: string): void {
    this.marks.push({ atMs: this.nowMs(), what });
  }
}
