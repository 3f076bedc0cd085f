import type { Failover } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import {
  apiCollectors,
  type DashboardBackend,
  type DashboardDeps,
  DashboardServer,
  members,
} from "@flotilla/dashboard-server";
import type { Channel } from "@flotilla/rpc";
import type { DashboardHandle, HostActor } from "../control/index.ts";
import { etcdChannel } from "../etcd.ts";
import { MultiHostCluster } from "./cluster.ts";
import { componentCollector } from "./components.ts";
import { readHostLog } from "./logs.ts";

const unsupported = (what: string) => async () => {
  throw new UsageError(`${what}: do it on the host itself`);
};

/**
 * Starts the dashboard of a multi-host cluster. Each control plane node has its own dashboard and
 * recording.
 */
export async function openHostDashboard(
  deps: DashboardDeps,
  actor: HostActor,
  failover: Failover,
): Promise<DashboardHandle> {
  const cluster = new MultiHostCluster(actor.api, failover);
  const { leases } = actor;
  const channels = new Map<string, Channel>();
  const etcdClient = async (nodeName: string): Promise<Channel> => {
    const { address = "" } = cluster.spec.nodes.find(({ name }) => name === nodeName) ?? {};
    const channel = channels.get(address) ?? etcdChannel(deps.clock, address);
    channels.set(address, channel);
    return channel;
  };

  const backend: DashboardBackend<MultiHostCluster> = {
    // Commands on the hosts need no --name.
    name: () => "flotilla",
    faults: { leases },
    stop: unsupported("A host can't be powered off from here"),
    start: unsupported("A host can't be powered on from here"),
    act: (action, target) => actor.act(action, target),
    readLog: (request) => readHostLog(actor.hosts, request),
    sockets: {
      labs(socket) {
        socket.send(
          JSON.stringify({
            problem:
              "Labs need a cluster of `flotilla up`. Lab 32 is about hosts: flotilla lab start 32",
          }),
        );
        socket.close();
      },
      drills(socket) {
        socket.send(JSON.stringify({ problem: "Drills need a cluster of `flotilla up`." }));
        socket.close();
      },
    },
    collectors: (sources) => [
      componentCollector(sources),
      members({ ...sources, faults: { etcdClient } }),
      ...apiCollectors(sources, leases),
    ],
    cluster: () => cluster,
  };
  const server = new DashboardServer(deps, backend);
  await server.open();

  return {
    act: (action, target) => server.act(action, target),
    beforeFault: () => server.beforeFault(),
    url: (options) => server.url(options),
    close() {
      server.close();
      for (const channel of channels.values()) channel.close();
    },
  };
}
