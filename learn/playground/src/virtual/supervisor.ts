import type { SimNetwork, Simulator } from "@flotilla/etcd/virtual";
import { SimProcess } from "./process.ts";

/** Starts a component in a new process. */
export type Program = (process: SimProcess) => void;

/** The range of delays before a process is restarted. */
const RESTART_MS = [200, 3000] as const;

/** Runs one component and restarts it when it exits, as a kubelet does with a static pod. */
export class Supervisor {
  readonly name: string;
  readonly url: string;
  private readonly simulator: Simulator;
  private readonly network: SimNetwork;
  private readonly program: Program;
  private process: SimProcess | undefined;
  /** Whether the component's node is powered on. */
  private isOn = true;
  /** How many times the component has started. */
  starts = 0;

  constructor(simulator: Simulator, network: SimNetwork, name: string, program: Program) {
    this.simulator = simulator;
    this.network = network;
    this.name = name;
    this.url = `http://${name}:6444`;
    this.program = program;
  }

  /** Returns the running process, or undefined while there is none. */
  get running(): SimProcess | undefined {
    return this.process;
  }

  start(): void {
    if (this.process || !this.isOn) return;
    this.starts++;
    const { simulator, network, name, url } = this;
    const ended = () => {
      this.process = undefined;
      simulator.after(simulator.between(...RESTART_MS), () => this.start());
    };
    this.process = new SimProcess({ simulator, network, name, url, ended });
    simulator.note(name, "starts");
    this.program(this.process);
  }

  /** Powers off the component's node, which leaves its connections half-open. */
  powerOff(): void {
    this.isOn = false;
    this.process?.kill("the node is off", { silently: true });
  }

  powerOn(): void {
    this.isOn = true;
    this.start();
  }
}
