/** What flotillad does to a machine because of its container. */
export type Wish = "start" | "shut down" | "kill" | "pause" | "resume";

/** What a container writes into its pipe: that it was just started, that it still runs, and that Docker wants to stop it. */
export const SIGNS = { started: "1", runs: ".", stopping: "0" } as const;

/** flotillad looks this often at each pipe. */
export const LOOK_MS = 250;
/** A container writes once a second. If it is silent for so many looks, Docker has paused it. */
const PAUSED_LOOKS = 16;
/** After flotillad has started, the containers may still be on their way for so many looks. */
const AWAITED_LOOKS = 40;

type State = { kind: "awaited"; looks: number } | { kind: "on"; silent: number } | { kind: "paused" } | { kind: "off" };

/** Decides from what a machine's container writes into its pipe what happens to the machine. It knows neither clock nor files. */
export class Switch {
  private state: State = { kind: "awaited", looks: 0 };

  /** @param text what was written since the last look, or undefined if nobody has the pipe open: the container doesn't run */
  look(text: string | undefined): Wish | undefined {
    if (text === undefined) return this.gone();
    if (text.includes(SIGNS.stopping)) return this.become({ kind: "off" }, "shut down");
    if (text.includes(SIGNS.started)) return this.become({ kind: "on", silent: 0 }, "start");
    const { state } = this;
    if (state.kind === "off") return undefined; // it is still shutting down
    if (text !== "") return this.become({ kind: "on", silent: 0 }, state.kind === "paused" ? "resume" : undefined);
    if (state.kind === "paused") return undefined;
    const silent = state.kind === "on" ? state.silent + 1 : 1;
    return silent < PAUSED_LOOKS ? this.become({ kind: "on", silent }) : this.become({ kind: "paused" }, "pause");
  }

  private gone(): Wish | undefined {
    const { state } = this;
    if (state.kind === "off") return undefined;
    if (state.kind === "awaited" && state.looks < AWAITED_LOOKS) return this.become({ kind: "awaited", looks: state.looks + 1 });
    return this.become({ kind: "off" }, "kill");
  }

  private become(state: State, wish?: Wish): Wish | undefined {
    this.state = state;
    return wish;
  }
}
