import type { Call } from "@flotilla/apiserver/embedded";
import { SimMember, SimNetwork, type Simulator } from "@flotilla/etcd/virtual";
import {
  apiServer,
  type ContainerObserver,
  controllerManager,
  hollowContainers,
  kubelet,
  SimulatedRuntime,
  Supervisor,
  scheduler,
} from "@flotilla/playground/simulation";
import type { InjectedBug } from "./injected-bugs.ts";

export interface ClusterOptions {
  readonly observer: ContainerObserver;
  /** Called when a component has done something that no fault explains. */
  readonly onViolation: (what: string) => void;
  readonly bug: InjectedBug | undefined;
  /** Whether etcd and its clients take their failover shortcuts. */
  readonly fastFailover: boolean;
}

/**
 * Upstream etcd takes a snapshot every 10000 writes. These limits are lower, so that runs include
 * snapshots.
 */
const LIMITS = { snapshotCount: 1500, maxLogEntries: 500, maxSegmentBytes: 4 << 20 };

/** A whole cluster in one process. Its size depends on the seed. */
export class Cluster {
  readonly network: SimNetwork;
  readonly members: readonly SimMember[];
  readonly apiServers: readonly Supervisor[];
  readonly supervisors: readonly Supervisor[];
  readonly runtimes = new Map<string, SimulatedRuntime>();

  constructor(simulator: Simulator, { observer, onViolation, bug, fastFailover }: ClusterOptions) {
    const network = new SimNetwork(simulator);
    this.network = network;

    const names = numbered("m", simulator.pick([1, 3, 3]));
    const initialCluster = names.map((name) => `${name}=http://${name}:2380`).join(",");
    this.members = names.map(
      (name) =>
        new SimMember(simulator, network, {
          name,
          initialCluster,
          state: "new",
          rules: {},
          injectBug() {},
          onViolation: onViolation,
          limits: LIMITS,
          fastFailover,
        }),
    );
    const etcdServers = this.members.map(({ url }) => url);

    const nodes = numbered("n", simulator.pick([2, 3]));
    const tamper = (call: Call) => bug?.request?.(call, simulator);
    this.apiServers = numbered("api", simulator.pick([1, 2, 2])).map((name, at) => {
      const program = apiServer({
        address: `10.0.0.${at + 1}`,
        etcdServers: rotated(etcdServers, at),
        etcdFailover: fastFailover,
        nodes,
        tamper,
        onViolation,
      });
      return new Supervisor(simulator, network, name, program);
    });
    const servers = this.apiServers.map(({ url }) => url);

    const twoReplicas = (name: string, program: typeof scheduler) =>
      numbered(name, 2).map(
        (one, at) => new Supervisor(simulator, network, one, program(rotated(servers, at), one)),
      );

    const workers = nodes.map((node, at) => {
      const runtime = new SimulatedRuntime(simulator, {
        node,
        subnet: `10.244.${at}`,
        backend: hollowContainers(simulator),
        observer,
      });
      this.runtimes.set(node, runtime);
      const program = kubelet({
        node: bug?.nodeName ?? node,
        address: `10.0.1.${at + 1}`,
        servers: rotated(servers, at),
        runtime,
      });
      return new Supervisor(simulator, network, node, program);
    });

    this.supervisors = [
      ...this.apiServers,
      ...twoReplicas("cm", controllerManager),
      ...twoReplicas("sch", scheduler),
      ...workers,
    ];
  }

  start(): void {
    for (const member of this.members) member.start();
    for (const supervisor of this.supervisors) supervisor.start();
  }
}

const numbered = (name: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${name}${at + 1}`);

/** Different components prefer different servers. */
const rotated = <T>(list: readonly T[], by: number): T[] =>
  list.map((_, at) => list[(at + by) % list.length]!);
