import type { Logger, Random } from "@flotilla/base";
import {
  CLOSE_DELAY_MS,
  Gate,
  HALF_OPEN_TIMEOUT_MS,
  type SimConnection,
  type SimNetwork,
  type Simulator,
  SimulatorClock,
  type Wire,
} from "@flotilla/etcd/virtual";
import type { Dial, ServiceBinding } from "@flotilla/rpc";
import { routerOf } from "@flotilla/rpc";

export interface ProcessPorts {
  readonly simulator: Simulator;
  readonly network: SimNetwork;
  readonly name: string;
  /** The process's address, by which connections to it and from it can be cut. */
  readonly url: string;
  /** Called once when the process has ended. */
  readonly ended: () => void;
}

const NOTHING = routerOf([]);

/**
 * One run of a real component. Its code is entered only by `enter`: for each timer, message and connection event. So a process
 * that has ended never does anything again, and a paused one does everything later, as after SIGSTOP and SIGCONT.
 */
export class SimProcess {
  readonly random: Random;
  readonly log: Logger;
  readonly clock: SimulatorClock;
  private readonly ports: ProcessPorts;
  private readonly connections = new Set<SimConnection>();
  private readonly gate: Gate;
  private readonly ending = new AbortController();

  constructor(ports: ProcessPorts) {
    const { simulator, name } = ports;
    this.ports = ports;
    this.random = simulator.random;
    this.log = traceLogger((line) => simulator.note(name, line));
    this.gate = new Gate(simulator);
    this.clock = new SimulatorClock(this.gate.timeline);
  }

  readonly enter = (code: () => void): void => this.gate.enter(code);

  /** Opens connections of this process. */
  readonly dial: Dial = (target, _tls, events) => {
    const { network, url } = this.ports;
    const ended: typeof events.ended = (cause) => {
      this.connections.delete(connection);
      events.ended(cause);
    };
    const connection = network.dial(url, target, { ...events, ended }, this.enter);
    // A promise chain that was under way when the process was killed may still get here. Nobody would close its connection later.
    if (this.kind === "ended") connection.close();
    else this.connections.add(connection);
    return connection;
  };

  /** Lets other processes call these services. */
  listen(services: readonly ServiceBinding[]): void {
    const { network, url } = this.ports;
    network.listen({ url, clients: routerOf(services), peers: NOTHING, receive: () => true, enter: this.enter });
  }

  /** Opens a connection to another process for something else than gRPC. @param broken called if it meets a cut */
  wireTo(other: SimProcess, broken: () => void): Wire {
    return this.ports.network.wire(this.ports.url, other.ports.url, broken, this.enter, other.enter);
  }

  /** Aborts when others notice that this process has ended. */
  get ended(): AbortSignal {
    return this.ending.signal;
  }

  get kind(): Gate["kind"] {
    return this.gate.kind;
  }

  pause(): void {
    this.gate.pause();
  }

  resume(): void {
    this.gate.resume();
  }

  /** Ends the process at once. If its whole machine fails (`silently`), nobody is told that its connections are gone. */
  end(why: string, silently = false): void {
    if (this.kind === "ended") return;
    const { simulator, network, name, url, ended } = this.ports;
    this.gate.end();
    this.clock.stop();
    simulator.note(name, `ends: ${why}`);
    network.processExited(url, silently);
    simulator.after(silently ? HALF_OPEN_TIMEOUT_MS : CLOSE_DELAY_MS[0], () => {
      for (const connection of this.connections) connection.close();
      this.connections.clear();
      this.ending.abort();
    });
    ended();
  }
}

/**
 * Writes what a component logs into the trace, except its debugging messages. The stacks of errors are left out, because they also
 * contain the lines of the test, so that equal runs would seem to differ.
 */
export function traceLogger(note: (line: string) => void): Logger {
  const write = (message: string, { stack: _, ...keys }: Record<string, unknown> = {}) =>
    note([message, ...Object.entries(keys).map(([key, value]) => `${key}=${show(value)}`)].join(" "));
  const log: Logger = { debug() {}, info: write, warn: write, error: write, with: () => log };
  return log;
}

function show(value: unknown): string {
  if (value instanceof Error) return value.message;
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}
