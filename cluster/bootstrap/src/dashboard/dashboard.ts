import type { Install, Layout } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import {
  apiCollectors,
  assetsOf,
  type LivePageOptions,
  type LivePagePorts,
  members,
  openTerminal,
  PageFrame,
  sharedAnswers,
} from "@flotilla/dashboard-server";
import { entriesOf } from "@flotilla/recording";
import type { Channel } from "@flotilla/rpc";
import type { EnterReply } from "@flotilla/rpc/control";
import { type DeskPage, type HostActor, seenByHost } from "../control/index.ts";
import { storeChannel } from "../etcd.ts";
import { HostsCluster } from "./cluster.ts";
import { parts } from "./components.ts";
import { hostLogs } from "./logs.ts";

const refuse = (what: string) => async () => {
  throw new UsageError(`${what}: do it on the host itself`);
};

/**
 * Opens the live page of a cluster over several hosts, on one of its control planes. Each control plane has a page of its own, with its own
 * recording.
 * @param layout the folder that this cluster has in FLOTILLA_HOME
 */
export async function openHostPage(
  ports: LivePagePorts,
  layout: Layout,
  install: Install,
  desk: HostActor,
  options: LivePageOptions = {},
): Promise<DeskPage> {
  const frame = new PageFrame(layout.state, ports, options);
  const { observation } = frame;
  const { live } = observation;
  const cluster = new HostsCluster(desk.api);
  const { leases } = desk;
  const channels = new Map<string, Channel>();
  const store = async (machine: string): Promise<Channel> => {
    const { address = "" } = cluster.spec.machines.find(({ name }) => name === machine) ?? {};
    const channel = channels.get(address) ?? storeChannel(ports.clock, address);
    channels.set(address, channel);
    return channel;
  };
  await frame.open<HostsCluster>({
    assets: assetsOf(install),
    answers: {
      ...sharedAnswers({
        ...{ clock: ports.clock, layout, install, observation },
        // Commands on the hosts need no --name.
        cluster: () => "flotilla",
        backend: {
          stop: refuse("A host can't be switched off from here"),
          start: refuse("A host can't be switched on from here"),
          faults: { leases },
          act: (action, target) => desk.act(action, target),
          beforeFault: () => observation.stir(),
        },
      }),
      ...hostLogs(desk.hosts, (pod) => live.get(pod as `pod/${string}`)?.machine),
    },
    sockets: {
      labs(socket) {
        socket.send(JSON.stringify({ problem: "Labs need a cluster of `flotilla up`. Lab 32 is about hosts: flotilla lab start 32" }));
        socket.close();
      },
      terminal: (socket, query) => openTerminal({ clock: ports.clock, daemon: { enter }, layout, install }, socket, query),
    },
    collectors: (sources) => [parts(sources), members({ ...sources, faults: { store } }), ...apiCollectors(sources, leases)],
    cluster: () => cluster,
  });

  /** Says how to open a shell on a host. Others are entered by their pod of the DaemonSet pod-network. */
  function enter(name: string): EnterReply {
    const common = { shell: "/bin/sh", env: { PS1: `${name}# `, KUBECONFIG: layout.adminKubeconfig }, workdir: "/" };
    if (name === desk.hosts.self) return { argv: ["env"], ...common };
    const [way] = [...entriesOf(live.table, "pod")].find(
      ([key, { machine, ready }]) => machine === name && ready && key.startsWith("pod/kube-system/pod-network-"),
    ) ?? [""];
    if (!way) throw new UsageError(`${name} can't be reached: no pod of the DaemonSet pod-network is ready there`);
    const inside = seenByHost(["env", `PS1=${name}# `]);
    const argv = ["kubectl", "exec", "-it", "--namespace=kube-system", way.split("/")[2]!, "--", ...inside];
    return { argv, ...common };
  }

  return {
    stir: () => observation.stir(),
    report: (event) => live.report(event),
    url: (once) => frame.url(once),
    close() {
      frame.close();
      for (const channel of channels.values()) channel.close();
    },
  };
}
