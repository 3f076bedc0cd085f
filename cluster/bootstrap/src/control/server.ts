import { mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { joinHostPort } from "@flotilla/base";
import { createClient, loadKubeconfig } from "@flotilla/client";
import {
  activeShortcuts,
  type Failover,
  getDistribution,
  getProxyMode,
} from "@flotilla/cluster-spec";
import { type ControlBackend, controlHandlers, FaultLeases, pinTarget } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { TunnelSockets } from "@flotilla/control/tunnel-sockets.ts";
import { directServer } from "@flotilla/forwarding/tunnel.ts";
import type { BaseDeps, Component } from "@flotilla/process";
import { bind, startServer } from "@flotilla/rpc";
import { ClusterSummary, ControlService, type StatusReply } from "@flotilla/rpc/control";
import { parse } from "yaml";
import { PKI } from "../certificates.ts";
import { expiryAdvice } from "../certs.ts";
import { etcdCredentials } from "../etcd.ts";
import { CLUSTER, KUBERNETES } from "../layout.ts";
import { type DashboardHandle, HostActor } from "./actor.ts";
import { ClusterView } from "./cluster-view.ts";
import { Hosts } from "./hosts.ts";
import { unreachableKubeletWarnings } from "./kubelet-ports.ts";
import {
  buildNodeStatuses,
  type ClusterSnapshot,
  hostWarnings,
  mergeComponents,
} from "./status.ts";

const ADMIN = join(KUBERNETES, "admin.conf");
const ETCDCTL_ENVIRONMENT = [
  "ETCDCTL_ENDPOINTS=https://127.0.0.1:2379",
  `ETCDCTL_CACERT=${PKI}/etcd/ca.crt`,
  `ETCDCTL_CERT=${PKI}/etcd/healthcheck-client.crt`,
  `ETCDCTL_KEY=${PKI}/etcd/healthcheck-client.key`,
];
const readFile = (path: string): string => readFileSync(path, "utf8");

/**
 * Serves `flotilla status`, `why`, `kill`, `chaos inject` and others on control plane hosts, as
 * flotillad does for `flotilla up` clusters. Unsupported commands are rejected.
 * @param openDashboard starts the dashboard server
 */
export async function startControlServer(
  deps: BaseDeps,
  socket: string,
  self: string,
  failover: Failover,
  openDashboard: (actor: HostActor) => Promise<DashboardHandle>,
): Promise<Component> {
  // `flotilla chaos run` expects the kubeconfig in the cluster's directory.
  mkdirSync(CLUSTER, { recursive: true });
  rmSync(join(CLUSTER, "admin.conf"), { force: true });
  symlinkSync(ADMIN, join(CLUSTER, "admin.conf"));

  const access = loadKubeconfig(ADMIN, readFile);
  const api = createClient({ ...deps, readFile }, { ...access, userAgent: "flotilla" });
  const hosts = new Hosts(api, deps.clock, self, dirname(socket));
  const view = new ClusterView(deps, api, hosts);

  const faults = new FaultLeases({
    ...deps,
    pinTarget: (fault) => pinTarget(fault, view.findTarget),
    prepare: (id, fault) => view.prepareFault(id, fault),
    // The agents heal faults that this process no longer renews, so there is nothing to persist.
    save: () => {},
  });
  const actor = new HostActor(api, view, faults);
  const dashboard = await openDashboard(actor);

  const tunnels = new TunnelSockets(dirname(socket), directServer);
  rmSync(socket, { force: true });
  const server = await startServer({
    address: `unix:${socket}`,
    services: [
      bind(
        ControlService,
        controlHandlers(controlBackend(view, faults, dashboard, tunnels, access.server, failover)),
      ),
    ],
  });

  return {
    async stop() {
      await faults.healAll();
      dashboard.close();
      tunnels.close();
      hosts.close();
      await server.stop(500);
      api.close();
    },
  };
}

/**
 * Creates the control backend of a multi-host cluster. It finds the hosts through the Kubernetes
 * API.
 */
function controlBackend(
  view: ClusterView,
  leases: FaultLeases,
  dashboard: DashboardHandle,
  tunnels: TunnelSockets,
  server: string,
  failover: Failover,
): ControlBackend {
  const { clock } = view;

  return {
    clock,
    faults: { leases },
    act: (action, target) => dashboard.act(action, target),
    beforeFault: () => dashboard.beforeFault(),
    async status() {
      const advice = expiryAdvice(clock.now());
      const snapshot = await view.snapshot().catch((error: Error) => {
        throw advice ? new UsageError(`${error.message}\n${advice}`, { cause: error }) : error;
      });

      // An active fault may be why a kubelet is unreachable.
      const kubeletWarnings =
        (await leases.list()).length > 0 ? [] : await unreachableKubeletWarnings(snapshot.nodes);
      return {
        ...buildStatus(snapshot, server, failover),
        warnings: [
          ...hostWarnings(snapshot.nodes),
          ...kubeletWarnings,
          ...(advice ? [advice] : []),
        ],
      };
    },
    leader: async (component) => (await view.leaders())[component],
    dashboard: (once) => ({ url: dashboard.url({ once }), servicesUrl: "" }),
    nodeShell: async (node) => ({
      agentSocket: (await view.hosts.find(node)).socket,
      etcdctlArgv: ["env", ...ETCDCTL_ENVIRONMENT],
    }),
    tunnel: (address) => tunnels.open(address),
    async etcdAccess() {
      const controlPlanes = buildNodeStatuses(await view.hosts.nodes()).filter(
        ({ role }) => role === "control-plane",
      );
      const members = controlPlanes.map(({ name, address }) => ({
        node: name,
        address: joinHostPort(address, 2379),
      }));
      return { members, ...etcdCredentials() };
    },
    kubeconfig() {
      const yaml = readFile(ADMIN);
      return { yaml, context: String(parse(yaml)["current-context"]), server };
    },
  };
}

function buildStatus(
  snapshot: ClusterSnapshot,
  server: string,
  failover: Failover,
): Omit<StatusReply, "warnings"> {
  const nodes = buildNodeStatuses(snapshot.nodes);
  return {
    config: ClusterSummary.create({ name: "kubernetes", failover }),
    state: "running",
    server,
    nodes,
    components: mergeComponents(snapshot),
    distribution: getDistribution({}).description,
    proxyMode: getProxyMode({}),
    failoverShortcuts: activeShortcuts({ failover, multiHost: {} }),
  };
}
