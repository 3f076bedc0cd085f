import type { Pod, Stored } from "@flotilla/api";
import { type Clock, errorMessage, type Random, randomName, withTimeout } from "@flotilla/base";
import type { ClientWorkloadSpec } from "@flotilla/chaos-experiment";
import { durationToMs } from "@flotilla/chaos-experiment";
import { type ClientOperation, OperationGenerator } from "@flotilla/checkers";
import type { ApiClient } from "@flotilla/client";
import type { Attempt } from "../watch/attempt.ts";
import { WorkloadClient } from "./client.ts";
import { ClientPods, type ClientWorkloadHost } from "./client-pods.ts";
import { readFinalState } from "./final-read.ts";
import { findReplicas, type Replica } from "./replicas.ts";

const API_TIMEOUT_MS = 10_000;

export interface ClientWorkloadDeps {
  clock: Clock;
  random: Random;
  api: ApiClient;
  workloadHost: ClientWorkloadHost;
  progress: (text: string) => void;
  /** Aborts when the user interrupts the run. */
  signal: AbortSignal;
}

/** The clients of one workload in one run, and their history. */
export class ClientWorkload {
  readonly spec: ClientWorkloadSpec;
  /** The clients' operations, in the order of their completions. */
  readonly history: ClientOperation[] = [];
  /** The first invalid completion. The others can't be trusted then. */
  protocolError: string | undefined;
  /** The clients and replicas whose final state couldn't be read, and why. */
  unread: string[] = [];
  private readonly deps: ClientWorkloadDeps;
  /** Names this run's keys and pods. */
  private readonly id: string;
  private readonly generator: OperationGenerator;
  private readonly pods: ClientPods;
  private readonly clients: WorkloadClient[];
  /** Asks for the leader, in a process of its own, so that no operation waits for it. */
  private readonly observer: WorkloadClient;
  private pendingLeader: Promise<string> | undefined;

  constructor(deps: ClientWorkloadDeps, experiment: string, spec: ClientWorkloadSpec) {
    this.deps = deps;
    this.spec = spec;
    // A run that is repeated with its seed needs other keys.
    this.id = `flotilla-${spec.name}-${deps.clock.now().toString(36)}${randomName(deps.random, 2)}`;
    this.generator = new OperationGenerator(spec, this.id, deps.random);
    this.pods = new ClientPods(deps, experiment, spec);
    this.clients = Array.from({ length: spec.clients }, (_, i) => this.createClient(i));
    this.observer = this.createClient(0);
  }

  /** Starts the clients. Returns a function for each, which performs its next operation. */
  async start(): Promise<Attempt[]> {
    await this.pods.create(this.id).catch((error) => {
      throw new Error(`workload ${this.spec.name}: ${errorMessage(error)}`, { cause: error });
    });
    this.deps.signal.throwIfAborted();
    this.deps.signal.addEventListener("abort", this.closeClients);
    const attempts = this.clients.map((client) => {
      const attempt: Attempt = async () => {
        const invocation = this.generator.next();
        attempt.operation = invocation.f;
        await client.perform(invocation);
      };
      return attempt;
    });
    // The first operation includes the start of the process, which must not count as latency. If it
    // fails, the next one will show that.
    await Promise.allSettled(attempts.map((attempt) => attempt(this.deps.signal)));
    return attempts;
  }

  /**
   * Resolves to the name of the server that leads the workload's data. Concurrent calls share one
   * request.
   * @throws Error if the system doesn't name one
   */
  async findLeader(): Promise<string> {
    const [first] = this.history;
    if (!first) throw new Error("it has performed no operation");
    this.pendingLeader ??= this.observer.findLeader(first.key).finally(() => {
      this.pendingLeader = undefined;
    });
    return this.pendingLeader;
  }

  /** Returns how a client has crashed, if one has. */
  get crash(): string | undefined {
    return this.clients.find(({ crash }) => crash)?.crash;
  }

  /**
   * Reads the final state. Call it after recovery, when no operation is in progress.
   * @param deadlineMs until when the replicas may converge, on the monotonic clock
   */
  async readFinalState(deadlineMs: number, listPods: () => readonly Stored<Pod>[]): Promise<void> {
    const { deps, spec, clients, history } = this;
    // An old connection may lead to a former primary, which still has the writes that the others
    // have lost.
    for (const client of clients) client.hangUp();

    this.unread = await readFinalState(this.generator.finalOperations(), {
      ...deps,
      progress: (text) => deps.progress(`${spec.name}: ${text}`),
      model: spec.model,
      clients,
      history,
      deadlineMs,
      findReplicas: () => this.refreshReplicas(listPods()),
    });
  }

  /** Stops the clients, and deletes their pods. */
  async close(): Promise<void> {
    this.deps.signal.removeEventListener("abort", this.closeClients);
    this.closeClients();
    await this.pods.delete();
  }

  private readonly closeClients = (): void => {
    for (const client of [...this.clients, this.observer]) client.close();
  };

  /**
   * Finds the current replicas, and forgets what was read from pods that have been deleted since.
   */
  private async refreshReplicas(pods: readonly Stored<Pod>[]): Promise<Replica[]> {
    const { api, clock } = this.deps;
    const { variables } = this.pods;
    const lastServer = this.history.findLast(
      ({ type, node, replica }) => type === "ok" && node && !replica,
    )?.node;
    const replicas = await withTimeout(clock, API_TIMEOUT_MS, (signal) =>
      findReplicas(this.spec, { api, pods, lastServer, variables, signal }),
    );

    this.forgetFinalReads(
      ({ replica }) => replica !== undefined && !replicas.some(({ name }) => name === replica),
    );
    return replicas;
  }

  private record(operation: ClientOperation): void {
    if (operation.final && operation.f === "read") {
      this.forgetFinalReads((earlier) => supersedes(operation, earlier));
    }
    this.history.push(operation);
    this.generator.observe(operation);
  }

  private forgetFinalReads(isObsolete: (read: ClientOperation) => boolean): void {
    const finals = this.history.splice(this.history.findLastIndex(({ final }) => !final) + 1);
    for (const read of finals) if (!isObsolete(read)) this.history.push(read);
  }

  private createClient(index: number): WorkloadClient {
    return new WorkloadClient(this.deps.clock, {
      name: `client ${index}`,
      model: this.spec.model,
      timeoutMs: durationToMs(this.spec.timeout),
      spawn: (output) => this.pods.spawn(index, output),
      record: (operation) => this.record(operation),
      onProtocolError: ({ message }) => {
        this.protocolError ??= message;
      },
    });
  }
}

/**
 * Returns whether a final read makes an earlier one redundant. A final read may return all data and
 * is repeated for minutes, so the history only keeps those that a checker needs.
 */
function supersedes(read: ClientOperation, earlier: ClientOperation): boolean {
  if (
    read.key !== earlier.key ||
    (read.replica ?? read.client) !== (earlier.replica ?? earlier.client)
  ) {
    return false;
  }
  if (read.type !== "ok" || earlier.type !== "ok") return earlier.type !== "ok";

  // A client's stale read of a register or a counter is an anomaly, even if the next one is right.
  return read.replica !== undefined || Array.isArray(read.value) || read.value === earlier.value;
}
