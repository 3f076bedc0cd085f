import { createServer, type Server } from "node:http";
import { HttpHandler } from "@flotilla/apiserver/embedded";
import {
  flushAllMicrotasks,
  SimMember,
  SimNetwork,
  Simulator,
  SimulatorClock,
} from "@flotilla/etcd/virtual";
import {
  apiServer,
  controllerManager,
  hollowContainers,
  kubelet,
  type Program,
  SimulatedRuntime,
  Supervisor,
  scheduler,
} from "@flotilla/playground/simulation";

const LIMITS = { snapshotCount: 10_000, maxLogEntries: 5000, maxSegmentBytes: 64 << 20 };
/** The virtual time between polls of a command. */
const STEP_MS = 20;
const STARTUP_MS = 5000;

/**
 * An in-process cluster in virtual time, with one of each component. It is the simulation's cluster
 * without faults, and its API server also serves HTTP. Containers are simulated, so they have no
 * logs and don't support exec.
 */
export class MemoryCluster {
  readonly simulator: Simulator;
  readonly clock: SimulatorClock;
  readonly http: Server;

  constructor(print?: (line: string) => void) {
    const simulator = new Simulator(1, print, flushAllMicrotasks);
    this.simulator = simulator;
    this.clock = new SimulatorClock(simulator);
    this.http = createServer();

    const network = new SimNetwork(simulator);
    const member = new SimMember(simulator, network, {
      name: "m1",
      initialCluster: "m1=http://m1:2380",
      state: "new",
      rules: {},
      limits: LIMITS,
      injectBug() {},
      onViolation() {},
    });

    const nodes = ["cp1", "worker1"];
    const server = apiServer({
      address: "10.0.0.1",
      etcdServers: [member.url],
      nodes,
      tamper() {},
      onViolation() {},
      started: ({ metrics, handle }) => {
        const { clock } = this;
        const deps = { clock, random: simulator.random, log: silent, metrics };
        const handler = new HttpHandler(
          deps,
          { requestTimeoutMs: 60_000, goawayChance: 0 },
          handle,
        );
        this.http.on("request", (request, response) => void handler.request(request, response));
        this.http.on(
          "upgrade",
          (request, socket, head) => void handler.upgrade(request, socket, head),
        );
      },
    });

    const supervised = (name: string, program: Program) =>
      new Supervisor(simulator, network, name, program);
    const api = supervised("api", server);
    const kubelets = nodes.map((node, at) => {
      const runtime = new SimulatedRuntime(simulator, {
        node,
        subnet: `10.244.${at}`,
        backend: hollowContainers(simulator),
      });
      return supervised(
        node,
        kubelet({ node, address: `172.30.0.${at + 11}`, servers: [api.url], runtime }),
      );
    });

    member.start();
    for (const each of [
      api,
      supervised("cm", controllerManager([api.url], "cm")),
      supervised("sch", scheduler([api.url], "sch")),
      ...kubelets,
    ]) {
      each.start();
    }
  }

  /** Lets the components start. */
  ready(): Promise<void> {
    return this.simulator.run(STARTUP_MS, () => {});
  }

  /** Lets time pass until the promise is settled. */
  async until<T>(promise: Promise<T>): Promise<T> {
    let settled = false;
    const mark = () => {
      settled = true;
    };
    promise.then(mark, mark);
    while (!settled) await this.simulator.run(STEP_MS, () => {});
    return promise;
  }
}

const silent = { debug() {}, info() {}, warn() {}, error() {}, with: () => silent };
