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

type State = { kind: "awaited"; polls: number } | { kind: "on"; silent: number } | { kind: "paused" } | { kind: "off" };

/** A pure state machine that turns the output of a node's container into power commands. */
export class Switch {
  private state: State = { kind: "awaited", polls: 0 };

  /** @param text what was written since the last poll, or undefined if the pipe has no writer because the container isn't running */
  poll(text: string | undefined): PowerCommand | undefined {
    if (text === undefined) return this.onClosed();
    if (text.includes(MESSAGES.stopping)) return this.transition({ kind: "off" }, "shut down");
    if (text.includes(MESSAGES.started)) return this.transition({ kind: "on", silent: 0 }, "start");
    const { state } = this;
    if (state.kind === "off") return undefined; // it is still shutting down
    if (text !== "") return this.transition({ kind: "on", silent: 0 }, state.kind === "paused" ? "resume" : undefined);
    if (state.kind === "paused") return undefined;
    const silent = state.kind === "on" ? state.silent + 1 : 1;
    return silent < PAUSED_POLLS ? this.transition({ kind: "on", silent }) : this.transition({ kind: "paused" }, "pause");
  }

  private onClosed(): PowerCommand | undefined {
    const { state } = this;
    if (state.kind === "off") return undefined;
    if (state.kind === "awaited" && state.polls < STARTUP_POLLS) return this.transition({ kind: "awaited", polls: state.polls + 1 });
    return this.transition({ kind: "off" }, "kill");
  }

  private transition(state: State, command?: PowerCommand): PowerCommand | undefined {
    this.state = state;
    return command;
  }
}
