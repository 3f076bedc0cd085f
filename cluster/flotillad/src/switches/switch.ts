/** What to do to a node in response to its container's state. */
export type PowerCommand = "start" | "shut down" | "kill" | "pause" | "resume";

/** The bytes that a container writes to its pipe: on start, as a heartbeat, and when Docker stops it. */
export const MESSAGES = { started: "1", runs: ".", stopping: "0" } as const;

/** Interval at which each pipe is polled. */
export const POLL_INTERVAL_MS = 250;
/** A container sends a heartbeat every second. After this many polls without one, it is considered paused. */
const PAUSED_POLLS = 16;
/** Number of polls to wait for the containers after flotillad starts. */
const STARTUP_POLLS = 40;

type State = { kind: "awaited"; looks: number } | { kind: "on"; silent: number } | { kind: "paused" } | { kind: "off" };

/** A pure state machine that turns the output of a node's container into power commands. */
export class Switch {
  private state: State = { kind: "awaited", looks: 0 };

  /** @param text what was written since the last poll, or undefined if the pipe has no writer because the container isn't running */
  look(text: string | undefined): PowerCommand | undefined {
    if (text === undefined) return this.gone();
    if (text.includes(MESSAGES.stopping)) return this.become({ kind: "off" }, "shut down");
    if (text.includes(MESSAGES.started)) return this.become({ kind: "on", silent: 0 }, "start");
    const { state } = this;
    if (state.kind === "off") return undefined; // it is still shutting down
    if (text !== "") return this.become({ kind: "on", silent: 0 }, state.kind === "paused" ? "resume" : undefined);
    if (state.kind === "paused") return undefined;
    const silent = state.kind === "on" ? state.silent + 1 : 1;
    return silent < PAUSED_POLLS ? this.become({ kind: "on", silent }) : this.become({ kind: "paused" }, "pause");
  }

  private gone(): PowerCommand | undefined {
    const { state } = this;
    if (state.kind === "off") return undefined;
    if (state.kind === "awaited" && state.looks < STARTUP_POLLS) return this.become({ kind: "awaited", looks: state.looks + 1 });
    return this.become({ kind: "off" }, "kill");
  }

  private become(state: State, command?: PowerCommand): PowerCommand | undefined {
    this.state = state;
    return command;
  }
}
