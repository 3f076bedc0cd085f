import { assert, type Clock, errorMessage, type Random, randomName, sleep } from "@flotilla/base";
import { type ClientOperation, type Invocation, OperationGenerator } from "@flotilla/checkers";
import type { ApiClient } from "@flotilla/client";
import type { WorkloadSpec } from "../experiment/workload-types.ts";
import { durationToMs } from "../kinds/duration.ts";
import type { Attempt } from "../watch/attempt.ts";
import { WorkloadClient } from "./client.ts";
import { ClientPods, type WorkloadHost } from "./client-pods.ts";

const FINAL_READ_TIMEOUT_MS = 30_000;
/** On a busy host, starting one process can take all of that time. */
const FINAL_READ_ATTEMPTS_MIN = 3;
const FINAL_READ_INTERVAL_MS = 500;

export interface WorkloadDeps {
  clock: Clock;
  random: Random;
  api: ApiClient;
  workloadHost: WorkloadHost;
  /** Aborts when the user interrupts the run. */
  signal: AbortSignal;
}

/** The clients of one workload in one run, and their history. */
export class Workload {
  readonly spec: WorkloadSpec;
  /** In the order of their completions. */
  readonly history: ClientOperation[] = [];
  /** The first invalid completion. The others can't be trusted then. */
  protocolError: string | undefined;
  /** Why the final state couldn't be read. */
  finalReadError: string | undefined;
  private readonly deps: WorkloadDeps;
  /** Names this run's keys and pods. */
  private readonly id: string;
  private readonly generator: OperationGenerator;
  private readonly pods: ClientPods;
  private readonly clients: WorkloadClient[];

  constructor(deps: WorkloadDeps, experiment: string, spec: WorkloadSpec) {
    this.deps = deps;
    this.spec = spec;
    // A run that is repeated with its seed needs other keys.
    this.id = `flotilla-${spec.name}-${deps.clock.now().toString(36)}${randomName(deps.random, 2)}`;
    this.generator = new OperationGenerator(spec, this.id, deps.random);
    this.pods = new ClientPods(deps, experiment, spec);
    this.clients = Array.from({ length: spec.clients }, (_, i) => this.createClient(i));
  }

  /** Starts the clients. Returns a function for each, which performs its next operation. */
  async start(): Promise<Attempt[]> {
    await this.pods.create(this.id).catch((error) => {
      throw new Error(`workload ${this.spec.name}: ${errorMessage(error)}`, { cause: error });
    });
    this.deps.signal.throwIfAborted();
    this.deps.signal.addEventListener("abort", this.closeClients);
    const attempts = this.clients.map((client) => async () => void (await client.perform(this.generator.next())));
    // The first operation includes the start of the process, which must not count as latency. If it fails, the next one will show that.
    await Promise.allSettled(attempts.map((attempt) => attempt()));
    return attempts;
  }

  /** Reads the final state. Call it after recovery, when no operation is in progress. */
  async readFinalState(): Promise<void> {
    // An old connection may lead to a former primary, which still has the writes that the others have lost.
    for (const client of this.clients) client.hangUp();
    // This ends the draining of a queue that never gets empty.
    let remaining = 2 * this.history.length;
    try {
      for (const invocation of this.generator.finalOperations()) {
        let last = await this.performFinal(invocation);
        while (last.f === "dequeue" && last.value !== null && remaining-- > 0) last = await this.performFinal(invocation);
      }
    } catch (error) {
      this.finalReadError = errorMessage(error);
    }
  }

  /** Stops the clients, and deletes their pods. */
  async close(): Promise<void> {
    this.deps.signal.removeEventListener("abort", this.closeClients);
    this.closeClients();
    await this.pods.delete();
  }

  private readonly closeClients = (): void => {
    for (const client of this.clients) client.close();
  };

  /** Tries the clients in turn, since one of them may be on a node that hasn't come back. */
  private async performFinal(invocation: Invocation): Promise<ClientOperation> {
    const { clock, signal } = this.deps;
    const end_ms = clock.monotonic() + FINAL_READ_TIMEOUT_MS;
    for (let attempt = 1; ; attempt++) {
      const client = this.clients[(attempt - 1) % this.clients.length];
      assert(client, "a workload has clients");
      try {
        return await client.perform(invocation);
      } catch (error) {
        if (signal.aborted || (attempt >= FINAL_READ_ATTEMPTS_MIN && clock.monotonic() > end_ms)) throw error;
      }
      await sleep(clock, FINAL_READ_INTERVAL_MS, signal);
    }
  }

  private createClient(index: number): WorkloadClient {
    return new WorkloadClient(this.deps.clock, {
      name: `client ${index}`,
      model: this.spec.model,
      timeout_ms: durationToMs(this.spec.timeout),
      spawn: (output) => this.pods.spawn(index, output),
      record: (operation) => {
        this.history.push(operation);
        this.generator.observe(operation);
      },
      onProtocolError: ({ message }) => {
        this.protocolError ??= message;
      },
    });
  }
}
