import type { Failover, Install, Layout } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import {
  apiCollectors,
  type DashboardDeps,
  type DashboardOptions,
  DashboardServer,
  getAssetsDirectory,
  members,
  openTerminal,
  sharedRoutes,
} from "@flotilla/dashboard-server";
import type { Channel } from "@flotilla/rpc";
import type { DashboardHandle, HostActor } from "../control/index.ts";
import { etcdChannel } from "../etcd.ts";
import { MultiHostCluster } from "./cluster.ts";
import { componentCollector } from "./components.ts";
import { hostLogs } from "./logs.ts";

const unsupported = (what: string) => async () => {
  throw new UsageError(`${what}: do it on the host itself`);
};

/**
 * Starts the dashboard of a multi-host cluster. Each control plane node has its own dashboard and
 * recording.
 * @param layout the paths of the cluster's state directory
 */
export async function openHostDashboard(
  deps: DashboardDeps,
  layout: Layout,
  install: Install,
  actor: HostActor,
  failover: Failover,
  options: DashboardOptions = {},
): Promise<DashboardHandle> {
  const server = new DashboardServer(layout.state, deps, options);
  const { observer } = server;
  const { live } = observer;
  const cluster = new MultiHostCluster(actor.api, failover);
  const { leases } = actor;
  const channels = new Map<string, Channel>();
  const etcdClient = async (nodeName: string): Promise<Channel> => {
    const { address = "" } = cluster.spec.nodes.find(({ name }) => name === nodeName) ?? {};
    const channel = channels.get(address) ?? etcdChannel(deps.clock, address);
    channels.set(address, channel);
    return channel;
  };
  await server.open<MultiHostCluster>({
    assets: getAssetsDirectory(install),
    routes: {
      ...sharedRoutes({
        clock: deps.clock,
        layout,
        install,
        observer,
        // Commands on the hosts need no --name.
        cluster: () => "flotilla",
        backend: {
          stop: unsupported("A host can't be powered off from here"),
          start: unsupported("A host can't be powered on from here"),
          faults: { leases },
          act: (action, target) => actor.act(action, target),
          beforeFault: () => observer.boost(),
        },
      }),
      ...hostLogs(actor.hosts, (pod) => live.get(pod as `pod/${string}`)?.node),
    },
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
      terminal: (socket, query) =>
        openTerminal(
          { clock: deps.clock, nodeShell: (node) => ["flotilla", "ssh", node], layout, install },
          socket,
          query,
        ),
    },
    collectors: (sources) => [
      componentCollector(sources),
      members({ ...sources, faults: { etcdClient } }),
      ...apiCollectors(sources, leases),
    ],
    cluster: () => cluster,
  });

  return {
    boost: () => observer.boost(),
    report: (event) => live.report(event),
    url: (once) => server.url(once),
    close() {
      server.close();
      for (const channel of channels.values()) channel.close();
    },
  };
}
