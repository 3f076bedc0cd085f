// A cluster in virtual time, on which tests run whole experiments. Tests script how the application
// behaves under a fault.
import {
  ConfigMaps,
  type KubeObject,
  Nodes,
  type Pod,
  Pods,
  type ResourceType,
} from "@flotilla/api";
import { seededRandom, silentLogger, sleep } from "@flotilla/base";
import type { Experiment } from "@flotilla/chaos-experiment";
import { readExperiment } from "@flotilla/chaos-experiment";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import type { ExecInPodReply, ExecInPodRequest, Fault } from "@flotilla/rpc/control";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import type { Control } from "../run/control.ts";
import { type Outcome, type RunAllDeps, runAll } from "../run/run-all.ts";
import type { LogRequest, RequestDeps } from "../watch/attempt.ts";
import { SimulatedDatabase } from "./simulated-database.ts";

const NAMESPACE = "default";
const STEP_MS = 1000;
const MAX_RUN_MS = 600_000;

export class SimulatedCluster {
  readonly clock = new FakeClock();
  readonly api = new FakeApiClient(this.clock);
  readonly database = new SimulatedDatabase(this.clock, this.api);
  readonly interrupt = new AbortController();
  readonly holdLost = new AbortController();
  proxyMode = "userspace";
  /** The latest sustained fault. */
  fault: Fault | undefined;
  /** Whether a fault has begun, and whether it still lasts. */
  state: "untouched" | "faulty" | "healed" = "untouched";
  /** Called when a fault is injected or a pod is deleted. */
  onFault: () => void = () => {};
  /** Called when a snapshot is restored. */
  onRestore: (name: string) => void = () => {};
  /**
   * Simulates the application's HTTP server, which decides on its response first, and sends it
   * after `delayMs`.
   */
  serve: (path: string) => { status: number; body?: string; delayMs?: number } = () => ({
    status: 200,
  });
  /** The result of a Task's pod; undefined if it never terminates. */
  task: { exitCode: number; log: string } | undefined = { exitCode: 0, log: "" };
  /** Returns the result of a command in a pod. */
  exec: (pod: string) => ExecInPodReply | Promise<ExecInPodReply> = () => ({
    exitCode: 0,
    output: "",
  });
  /** Returns the log of a container, with timestamps. */
  log: (request: LogRequest) => string = () => "";
  etcdLeader = "cp1";
  /** The number of processes that compete for the host's only core. */
  runnable = 0;
  /** How often a sustained fault has had an effect. */
  faultEffects = 1;
  /** How flotillad describes the effect of a fault. */
  faultEffect = "paused";
  /** Whether flotillad has lost the fault, as after a restart. */
  isFaultLost = false;

  constructor() {
    for (const name of ["cp1", "worker1"]) {
      this.seed(Nodes, { metadata: { name }, status: ready("True") });
    }
    this.addPod("web-1");
    this.api.react("delete", Pods.resource, ({ name }) => {
      if (name!.startsWith("web-")) this.transition("healed");
    });
    this.api.react("create", Pods.resource, ({ name = "" }) =>
      this.later(1000, () =>
        name.startsWith("flotilla-") ? this.database.startPod(name) : this.finishTask(name),
      ),
    );
    this.seed(ConfigMaps, { metadata: { name: "kube-root-ca.crt", namespace: NAMESPACE } });
  }

  seed(type: ResourceType<any>, object: object): KubeObject {
    return this.api.seed(type as ResourceType<KubeObject>, object as KubeObject)[0]!;
  }

  /** Adds a ready pod of the ReplicaSet "web". */
  addPod(name: string): void {
    const owner = {
      apiVersion: "apps/v1",
      kind: "ReplicaSet",
      name: "web",
      uid: "web",
      controller: true,
    };
    this.seed(Pods, {
      metadata: { name, namespace: NAMESPACE, labels: { app: "web" }, ownerReferences: [owner] },
      spec: { nodeName: "worker1", containers: [{ name: "web", image: "web" }] },
      status: { phase: "Running", ...ready("True") },
    });
  }

  setNodeReady(name: string, status: "True" | "Unknown"): Promise<unknown> {
    return this.api.patch(
      Nodes,
      name,
      { type: "merge", body: { status: ready(status) } },
      { subresource: "status" },
    );
  }

  later(delayMs: number, action: () => unknown): undefined {
    this.clock.setTimeout(action, delayMs);
  }

  /** Runs an experiment with this spec to completion. */
  async run(spec: object, deps: Partial<RunAllDeps> = {}): Promise<Outcome> {
    const file = JSON.stringify({
      apiVersion: "flotilla.dev/v1alpha1",
      kind: "Experiment",
      metadata: { name: "test" },
      spec,
    });
    return this.complete(this.start(readExperiment(file, "test.yaml"), deps));
  }

  /** Starts an experiment. It only proceeds during `complete`. */
  start(experiment: Experiment, deps: Partial<RunAllDeps> = {}): Promise<Outcome> {
    const { clock, api } = this;
    return runAll(experiment, {
      clock,
      random: seededRandom(1),
      log: silentLogger,
      api,
      control: this.control(),
      requests: this.requests(),
      workloadHost: this.database.host(),
      cpuStats: { cores: 1, runnable: () => this.runnable },
      print: () => {},
      signal: this.interrupt.signal,
      ...deps,
    });
  }

  /** Advances the clock until a promise settles. */
  async complete<T>(running: Promise<T>): Promise<T> {
    const { clock } = this;
    let isFinished = false;
    void Promise.allSettled([running]).then(() => {
      isFinished = true;
    });
    while (!isFinished) {
      if (clock.monotonic() > MAX_RUN_MS) throw new Error("the experiment never ended");
      await clock.advanceAsync(STEP_MS);
    }
    return running;
  }

  private transition(state: "faulty" | "healed"): void {
    this.state = state;
    this.onFault();
  }

  private async finishTask(name: string): Promise<void> {
    if (!this.task || !this.api.all(Pods).some(({ metadata }) => metadata.name === name)) return;
    const state = { terminated: { exitCode: this.task.exitCode } };
    const status: Pod["status"] = {
      containerStatuses: [
        { name: "check", image: "check", imageID: "", ready: false, restartCount: 0, state },
      ],
    };
    await this.api.patch(
      Pods,
      name,
      { type: "merge", body: { status } },
      { namespace: NAMESPACE, subresource: "status" },
    );
  }

  control(): Control {
    const nodes = ["cp1", "worker1"].map((name) => ({
      name,
      role: name === "cp1" ? "control-plane" : "worker",
      state: "running",
    }));
    const components = [
      { name: "etcd-cp1", component: "etcd", node: "cp1", state: "running", leader: true },
    ];

    let sinceMs = 0;
    const fault = () => ({ id: "1", sinceMs, hits: this.faultEffects, effect: this.faultEffect });

    const control = {
      status: async () => ({
        nodes,
        components,
        distribution: "simulated",
        failoverShortcuts: [],
        proxyMode: this.proxyMode,
      }),
      holdNftables: async () => {
        this.proxyMode = "nftables";
        const release = async () => {
          this.proxyMode = "userspace";
        };
        return { lost: this.holdLost.signal, release };
      },
      leader: async () => this.etcdLeader,
      prepareFaults: async () => {},
      restoreSnapshot: async (name: string) => {
        this.database.clear();
        this.onRestore(name);
      },
      execInPod: async ({ pod }: ExecInPodRequest) =>
        this.exec(
          this.api.all(Pods).find(({ metadata }) => metadata.uid === pod?.uid)?.metadata.name ?? "",
        ),
      inject: async (injected: Fault) => {
        this.fault = injected;
        this.transition("faulty");
        sinceMs = this.clock.now();
        return fault();
      },
      renew: async () => (this.isFaultLost ? "lost" : fault()),
      heal: async () => {
        this.state = "healed";
        return this.isFaultLost ? undefined : fault();
      },
    };
    // Only the methods that these experiments call are implemented.
    return control as unknown as Control;
  }

  private requests(): RequestDeps {
    const { api, clock } = this;
    const unused = () => Promise.reject(new Error("the simulated cluster has no network"));
    return {
      api,
      connectApi: () => api,
      connectHttp: () => ({
        request: async ({ path, signal }) => {
          const { status, body = "", delayMs = 1 } = this.serve(path);
          await sleep(clock, delayMs, signal);
          signal?.throwIfAborted();
          return { status, headers: {}, body: toChunks(body) };
        },
        close: () => {},
      }),
      discoverKinds: unused,
      serviceUrls: unused,
      openTunnel: unused,
      readLog: async () => this.task!.log,
      streamLog: async (request) => toChunks(this.log(request)),
      createId: () => "1",
      env: {},
    };
  }
}

const ready = (status: string) => ({ conditions: [{ type: "Ready", status }] });

async function* toChunks(text: string): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text);
}
