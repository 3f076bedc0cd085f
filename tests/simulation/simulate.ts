import { flushAllMicrotasks, Simulator } from "@flotilla/etcd/virtual";
import { connect, SimProcess } from "@flotilla/playground/simulation";
import { ViolationError } from "@flotilla/raft/testing/checker.ts";
import { checkAcknowledged } from "./checks/acknowledged.ts";
import { listUnfinished } from "./checks/converged.ts";
import { checkJobs } from "./checks/jobs.ts";
import { Running } from "./checks/running.ts";
import { Watcher } from "./checks/watches.ts";
import { Cluster } from "./cluster.ts";
import { type BugName, INJECTED_BUGS } from "./injected-bugs.ts";
import { User } from "./load/user.ts";
import { Nemesis } from "./nemesis.ts";
import { ObjectHistory } from "./world/object-history.ts";

export interface ClusterSimOptions {
  readonly seed: number;
  /** A bug to inject, in order to prove that the checks find it. */
  readonly bug?: BugName;
  /** Receives every line of the trace. */
  readonly print?: (line: string) => void;
}

export interface ClusterSimResult {
  /** How many writes of users were acknowledged, and how many containers have run. */
  readonly acknowledged: number;
  readonly containers: number;
  readonly revisions: number;
  /** The time from the last fault until the cluster reached the desired state. */
  readonly convergedMs: number;
  /** A hash of the whole run, which is always the same for the same seed. */
  readonly fingerprint: string;
}

const START_MS = 2_000;
const FAULTS_MS = 30_000;
const USERS = 2;
const CHECK_MS = 5_000;
/**
 * The longest upstream timeouts that can delay convergence: the backoff of crashing containers (5
 * min) and failed Jobs (6 min), and pod eviction from an unreachable node (5 min 50 s).
 */
const MAX_CONVERGE_MS = 420_000;

/**
 * Runs a whole control plane in virtual time. All components are the real ones, while their clocks,
 * networks and disks are simulated. Users work with it, and faults are injected for a while and
 * then repaired.
 * @throws ViolationError with the end of the trace
 */
export async function simulateCluster(options: ClusterSimOptions): Promise<ClusterSimResult> {
  const run = new ClusterSimulation(options);
  try {
    return await run.run();
  } catch (error) {
    const { message, stack } = error as Error;
    throw new ViolationError(`seed ${options.seed}: ${message}\n${run.simulator.tail}`, {
      cause: stack,
    });
  }
}

class ClusterSimulation {
  readonly simulator: Simulator;
  private readonly cluster: Cluster;
  private readonly written: ObjectHistory;
  private readonly running: Running;
  private readonly users: readonly User[];
  private readonly watcher: Watcher;
  private readonly nemesis: Nemesis;
  private violation: string | undefined;

  constructor({ seed, bug, print }: ClusterSimOptions) {
    const simulator = new Simulator(seed, print, flushAllMicrotasks);
    this.simulator = simulator;
    this.written = new ObjectHistory(simulator);
    const onViolation = (what: string) => (this.violation ??= what);
    this.running = new Running(onViolation);
    const fastFailover = bug !== undefined || seed % 2 === 1;
    this.cluster = new Cluster(simulator, {
      observer: this.running,
      onViolation,
      bug: bug && INJECTED_BUGS[bug],
      fastFailover,
    });
    const { network, members, supervisors, runtimes } = this.cluster;
    const nodes = [...runtimes.keys()];
    this.users = Array.from({ length: USERS }, (_, at) => `u${at + 1}`).map(
      (name) => new User({ simulator, name, clients: this.clients(name), nodes }),
    );
    this.watcher = new Watcher(simulator, "w1", this.clients("w1"));
    this.nemesis = new Nemesis({ simulator, network, members, supervisors, runtimes });
  }

  async run(): Promise<ClusterSimResult> {
    const { simulator, cluster, nemesis, users, watcher, written } = this;
    cluster.start();
    nemesis.supervise();
    await this.advance(START_MS);

    for (const actor of [...users, watcher]) void actor.run();
    nemesis.begin();
    await this.advance(FAULTS_MS);
    nemesis.end();
    for (const user of users) user.stop();

    const convergedMs = await this.converge();
    this.assertNoViolation(
      checkAcknowledged(
        written,
        users.flatMap((user) => user.acknowledged),
        users.flatMap((user) => user.stale),
      ),
    );
    this.assertNoViolation(checkJobs(written));
    this.assertNoViolation(watcher.check(written));

    return {
      acknowledged: users.reduce((sum, { acknowledged }) => sum + acknowledged.length, 0),
      containers: this.running.count,
      revisions: written.revision,
      convergedMs,
      fingerprint: simulator.fingerprint(),
    };
  }

  /**
   * Lets time pass until nothing is left to do.
   * @throws ViolationError if that takes too long
   */
  private async converge(): Promise<number> {
    for (let waitedMs = 0; ; waitedMs += CHECK_MS) {
      await this.advance(CHECK_MS);
      const left = [...listUnfinished(this.written), ...this.watcher.missing(this.written)];
      if (left.length === 0) return waitedMs;
      if (waitedMs >= MAX_CONVERGE_MS) {
        throw new ViolationError(`after ${waitedMs / 1000} s without faults: ${left.join("; ")}`);
      }
    }
  }

  /** Returns a client for each API server, all of them in one process that never fails. */
  private clients(name: string) {
    const { simulator, cluster } = this;
    const process = new SimProcess({
      simulator,
      network: cluster.network,
      name,
      url: `http://${name}`,
      ended() {},
    });
    return cluster.apiServers.map(({ url }) => connect(process, { user: "admin", servers: [url] }));
  }

  private advance(durationMs: number): Promise<void> {
    return this.simulator.run(durationMs, () => {
      this.assertNoViolation(this.violation);
      this.written.observe(this.cluster.members);
    });
  }

  private assertNoViolation(violation: string | undefined): void {
    if (violation) throw new ViolationError(violation);
  }
}
