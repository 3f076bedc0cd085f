import { mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { joinHostPort } from "@flotilla/base";
import { createClient, loadKubeconfig } from "@flotilla/client";
import { type ControlBackend, controlHandlers, FaultLeases, pinTarget } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { TunnelSockets } from "@flotilla/control/tunnel-sockets.ts";
import { directServer } from "@flotilla/forwarding/tunnel.ts";
import type { BasePorts, Component } from "@flotilla/process";
import { bind, startServer } from "@flotilla/rpc";
import { ClusterConfig, ControlService, type StatusReply } from "@flotilla/rpc/control";
import { parse } from "yaml";
import { expiryAdvice } from "../certs.ts";
import { storeCredentials } from "../etcd.ts";
import { CLUSTER, KUBERNETES } from "../layout.ts";
import { type DeskPage, HostActor } from "./actor.ts";
import { Desk } from "./cluster-view.ts";
import { Hosts } from "./hosts.ts";
import { closedKubelets } from "./kubelet-ports.ts";
import { HeldFaults } from "./remote-fault.ts";
import { componentsOf, hostWarnings, machinesOf, type Seen } from "./status.ts";

const ADMIN = join(KUBERNETES, "admin.conf");
const readFile = (path: string): string => readFileSync(path, "utf8");

/**
 * Serves `flotilla status`, `why`, `kill`, `chaos inject` and others on the hosts of the control plane, as flotillad does for the clusters of
 * `flotilla up`. Commands that it doesn't know are refused.
 * @param openPage opens the live page
 */
export async function serveDesk(
  ports: BasePorts,
  socket: string,
  self: string,
  openPage: (actor: HostActor) => Promise<DeskPage>,
): Promise<Component> {
  // `flotilla chaos run` looks for the kubeconfig in the cluster's folder.
  mkdirSync(CLUSTER, { recursive: true });
  rmSync(join(CLUSTER, "admin.conf"), { force: true });
  symlinkSync(ADMIN, join(CLUSTER, "admin.conf"));
  const access = loadKubeconfig(ADMIN, readFile);
  const api = createClient({ ...ports, readFile }, { ...access, userAgent: "flotilla" });
  const hosts = new Hosts(api, access, self);
  const desk = new Desk(ports, api, hosts);
  const faults = new FaultLeases({
    ...ports,
    settle: (fault) => pinTarget(fault, desk.find),
    prepare: async (id, { kind }) => new HeldFaults({ clock: ports.clock, hosts }, await desk.hold(id, kind)),
    // Every fault ends with this process, so the next one has none to heal.
    save: () => {},
  });
  const actor = new HostActor(api, desk, faults);
  const dashboard = await openPage(actor);
  actor.page = dashboard;
  const tunnels = new TunnelSockets(dirname(socket), directServer);
  rmSync(socket, { force: true });
  const server = await startServer({
    address: `unix:${socket}`,
    services: [bind(ControlService, controlHandlers(controlBackend(desk, actor, dashboard, tunnels, access.server)))],
  });
  return {
    async stop() {
      await faults.healAll();
      dashboard.close();
      tunnels.close();
      await server.stop(500);
      api.close();
    },
  };
}

/** The control backend of a multi-host cluster. It knows the hosts only through the Kubernetes API. */
function controlBackend(desk: Desk, actor: HostActor, dashboard: DeskPage, tunnels: TunnelSockets, server: string): ControlBackend {
  const { clock } = desk;
  const { leases } = actor;
  return {
    clock,
    faults: { leases },
    act: (action, target) => actor.act(action, target),
    beforeFault: () => dashboard.stir(),
    async status() {
      const advice = expiryAdvice(clock.now());
      const seen = await desk.look().catch((error: Error) => {
        throw advice ? new UsageError(`${error.message}\n${advice}`, { cause: error }) : error;
      });
      // An active fault may be why a kubelet is unreachable.
      const closed = (await leases.list()).length > 0 ? [] : await closedKubelets(seen.nodes);
      return { ...statusOf(seen, server), warnings: [...hostWarnings(seen.nodes), ...closed, ...(advice ? [advice] : [])] };
    },
    leader: async (component) => (await desk.leaders())[component],
    dashboard: (once) => ({ url: dashboard.url(once), servicesUrl: "" }),
    tunnel: (address) => tunnels.open(address),
    async etcdAccess() {
      const controlPlanes = machinesOf(await desk.hosts.nodes()).filter(({ role }) => role === "control-plane");
      const members = controlPlanes.map(({ name, address }) => ({ machine: name, address: joinHostPort(address, 2379) }));
      return { members, ...storeCredentials() };
    },
    kubeconfig() {
      const yaml = readFile(ADMIN);
      return { yaml, context: String(parse(yaml)["current-context"]), server };
    },
  };
}

function statusOf(seen: Seen, server: string): Omit<StatusReply, "warnings"> {
  const machines = machinesOf(seen.nodes);
  const controlPlanes = machines.filter(({ role }) => role === "control-plane").length;
  return {
    config: ClusterConfig.create({
      name: "kubernetes",
      controlPlanes,
      workers: machines.length - controlPlanes,
      failover: "default",
      apiPort: 6443,
    }),
    state: "running",
    server,
    machines,
    components: componentsOf(seen),
  };
}
