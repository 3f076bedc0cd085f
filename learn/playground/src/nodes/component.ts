import type { SimMember, Simulator } from "@flotilla/etcd/virtual";
import type { Supervisor } from "../virtual/supervisor.ts";

/** A component on one node. */
export interface NodeComponent {
  readonly node: string;
  readonly component: string;
  readonly state: "running" | "paused" | "exited";
  readonly starts: number;
  /** Kills the process. It is restarted shortly afterward, as a kubelet would do. */
  kill(): void;
  pause(): void;
  resume(): void;
  powerOff(): void;
  powerOn(): void;
}

type ComponentId = Pick<NodeComponent, "node" | "component">;

/**
 * Returns the name of a component's log in the simulator. etcd members log under the names of their
 * nodes.
 */
export const getLogName = ({ node, component }: ComponentId): string =>
  component === "etcd" ? node : `${component}-${node}`;

export function processComponent(id: ComponentId, process: Supervisor): NodeComponent {
  return {
    ...id,
    get state() {
      const kind = process.running?.kind ?? "ended";
      return kind === "ended" ? "exited" : kind;
    },
    get starts() {
      return process.starts;
    },
    kill: () => process.running?.kill("killed"),
    pause: () => process.running?.pause(),
    resume: () => process.running?.resume(),
    powerOff: () => process.powerOff(),
    powerOn: () => process.powerOn(),
  };
}

/** How often the supervisor checks whether an etcd member has exited and must be restarted. */
export const POLL_INTERVAL_MS = 700;
/**
 * A killed member stays down at least this long, as a real one does until its kubelet notices. A
 * leader that is back before the others' election timeouts have expired can win the election again.
 */
const RESTART_DELAY_MS = 2000;

export function etcdComponent(
  node: string,
  member: SimMember,
  simulator: Simulator,
): NodeComponent {
  let isOn = true;
  let starts = 0;
  let restartAtMs = 0;

  const start = () => {
    if (!isOn || member.kind !== "down") return;
    starts++;
    member.start();
  };

  const poll = () => {
    if (simulator.nowMs >= restartAtMs) start();
    simulator.after(POLL_INTERVAL_MS, poll);
  };
  simulator.after(0, poll);

  return {
    node,
    component: "etcd",
    get state() {
      if (member.kind === "down" || member.kind === "removed") return "exited";
      return member.isPaused ? "paused" : "running";
    },
    get starts() {
      return starts;
    },
    kill() {
      restartAtMs = simulator.nowMs + RESTART_DELAY_MS;
      member.stop("killed");
    },
    pause: () => member.pause(),
    resume: () => member.resume(),
    powerOff() {
      isOn = false;
      member.stop("the node is off", { losesPower: true });
    },
    powerOn() {
      isOn = true;
      start();
    },
  };
}
