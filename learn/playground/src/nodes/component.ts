import type { SimMember, Simulator } from "@flotilla/etcd/virtual";
import type { Machine as Supervised } from "../virtual/supervisor.ts";

/** A component on one node. */
export interface Part {
  readonly machine: string;
  readonly component: string;
  readonly state: "running" | "paused" | "exited";
  readonly starts: number;
  /** Kills the process. It is restarted shortly afterward, as a kubelet would do. */
  kill(): void;
  pause(): void;
  resume(): void;
  switchOff(): void;
  switchOn(): void;
}

type Place = Pick<Part, "machine" | "component">;

export function processPart(place: Place, process: Supervised): Part {
  return {
    ...place,
    get state() {
      const kind = process.running?.kind ?? "ended";
      return kind === "ended" ? "exited" : kind;
    },
    get starts() {
      return process.starts;
    },
    kill: () => process.running?.end("killed"),
    pause: () => process.running?.pause(),
    resume: () => process.running?.resume(),
    switchOff: () => process.switchOff(),
    switchOn: () => process.switchOn(),
  };
}

/** How often the supervisor checks whether an etcd member has exited and must be restarted. */
export const POLL_INTERVAL_MS = 700;
/**
 * A killed member stays down at least this long, as a real one does until its kubelet notices. A leader that is back before the others
 * have seen its connections refused can win the election again.
 */
const RESTART_DELAY_MS = 1000;

export function storePart(machine: string, member: SimMember, simulator: Simulator): Part {
  let isOn = true;
  let starts = 0;
  let restartAt_ms = 0;
  const start = () => {
    if (!isOn || member.kind !== "down") return;
    starts++;
    member.start();
  };
  const look = () => {
    if (simulator.now_ms >= restartAt_ms) start();
    simulator.after(POLL_INTERVAL_MS, look);
  };
  simulator.after(0, look);
  return {
    machine,
    component: "etcd",
    get state() {
      if (member.kind === "down" || member.kind === "removed") return "exited";
      return member.isPaused ? "paused" : "running";
    },
    get starts() {
      return starts;
    },
    kill() {
      restartAt_ms = simulator.now_ms + RESTART_DELAY_MS;
      member.stop("killed", false);
    },
    pause: () => member.pause(),
    resume: () => member.resume(),
    switchOff() {
      isOn = false;
      member.stop("the node is off", true);
    },
    switchOn() {
      isOn = true;
      start();
    },
  };
}
