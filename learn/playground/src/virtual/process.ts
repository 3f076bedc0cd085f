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
import { createRouter } from "@flotilla/rpc";

export interface ProcessDeps {
  readonly simulator: Simulator;
  readonly network: SimNetwork;
  readonly name: string;
  /** The process's network address, which identifies it in partitions. */
  readonly url: string;
  /** Called once when the process has exited. */
  readonly ended: () => void;
}

const EMPTY_ROUTER = createRouter([]);

/**
 * One run of a real component. Every timer, message and connection event goes through `enter`. So
 * an exited process never runs again, and a paused one defers all work, as between SIGSTOP and
 * SIGCONT.
 */
export class SimProcess {
  readonly random: Random;
  readonly log: Logger;
  readonly clock: SimulatorClock;
  private readonly deps: ProcessDeps;
  private readonly connections = new Set<SimConnection>();
  private readonly gate: Gate;
  private readonly exit = new AbortController();

  constructor(deps: ProcessDeps) {
    const { simulator, name } = deps;
    this.deps = deps;
    this.random = simulator.random;
    this.log = traceLogger((line) => simulator.note(name, line));
    this.gate = new Gate(simulator);
    this.clock = new SimulatorClock(this.gate.timeline);
  }

  readonly enter = (code: () => void): void => this.gate.enter(code);

  /** Opens connections of this process. */
  readonly dial: Dial = (target, _tls, events) => {
    const { network, url } = this.deps;
    const ended: typeof events.onShutdown = (cause) => {
      this.connections.delete(connection);
      events.onShutdown(cause);
    };
    const connection = network.dial(url, target, { ...events, onShutdown: ended }, this.enter);
    // A promise chain that was in flight when the process was killed may still get here. Its
    // connection would leak.
    if (this.kind === "ended") {
      connection.close();
    } else {
      this.connections.add(connection);
    }
    return connection;
  };

  /** Lets other processes call these services. */
  listen(services: readonly ServiceBinding[]): void {
    const { network, url } = this.deps;
    network.listen({
      url,
      clients: createRouter(services),
      peers: EMPTY_ROUTER,
      receive: () => true,
      enter: this.enter,
    });
  }

  /**
   * Opens a non-gRPC connection to another process.
   * @param broken called if a partition breaks it
   */
  wireTo(other: SimProcess, broken: () => void): Wire {
    return this.deps.network.wire(this.deps.url, other.deps.url, broken, this.enter, other.enter);
  }

  /** Aborts when peers notice that this process has exited. */
  get exited(): AbortSignal {
    return this.exit.signal;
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

  /** Kills the process. If its whole node fails (`silently`), its connections stay half-open. */
  kill(why: string, { silently = false } = {}): void {
    if (this.kind === "ended") return;
    const { simulator, network, name, url, ended } = this.deps;
    this.gate.end();
    this.clock.stop();
    simulator.note(name, `ends: ${why}`);
    network.processExited(url, silently);
    simulator.after(silently ? HALF_OPEN_TIMEOUT_MS : CLOSE_DELAY_MS[0], () => {
      for (const connection of this.connections) connection.close();
      this.connections.clear();
      this.exit.abort();
    });
    ended();
  }
}

/**
 * Writes a component's log to the trace, without debug messages. Error stacks are omitted because
 * they include the test's frames, which would make identical runs differ.
 */
export function traceLogger(note: (line: string) => void): Logger {
  const write = (message: string, { stack: _, ...keys }: Record<string, unknown> = {}) =>
    note(
      [message, ...Object.entries(keys).map(([key, value]) => `${key}=${show(value)}`)].join(" "),
    );
  const log: Logger = { debug() {}, info: write, warn: write, error: write, with: () => log };
  return log;
}

function show(value: unknown): string {
  if (value instanceof Error) return value.message;
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}
