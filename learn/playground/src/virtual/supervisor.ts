import type { SimNetwork, Simulator } from "@flotilla/etcd/virtual";
import { SimProcess } from "./process.ts";

/** Starts a component in a new process. */
export type Program = (process: SimProcess) => void;

/** How long a supervisor waits before it starts a process again. */
const RESTART_MS = [200, 3000] as const;

/** Runs one component and starts it again when it has ended, as a kubelet does with a static pod. */
export class Machine {
  readonly name: string;
  readonly url: string;
  private readonly simulator: Simulator;
  private readonly network: SimNetwork;
  private readonly program: Program;
  private process: SimProcess | undefined;
  /** Whether the computer on which the component runs is switched on. */
  private isOn = true;
  /** How often the component has started. */
  starts = 0;

  constructor(simulator: Simulator, network: SimNetwork, name: string, program: Program) {
    this.simulator = simulator;
    this.network = network;
    this.name = name;
    this.url = `http://${name}:6444`;
    this.program = program;
  }

  /** The running process, or undefined while there is none. */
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

  /** Ends the component together with its computer, so nobody is told that its connections are gone. */
  switchOff(): void {
    this.isOn = false;
    this.process?.end("the node is off", true);
  }

  switchOn(): void {
    this.isOn = true;
    this.start();
  }
}
