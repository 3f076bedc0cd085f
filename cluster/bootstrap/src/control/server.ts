import { mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Clock, joinHostPort } from "@flotilla/base";
import { createClient, loadKubeconfig } from "@flotilla/client";
import { FaultLeases, isLed, settleTarget, unaryHandler } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { InsideSockets } from "@flotilla/control/tunnel-sockets.ts";
import { directServer } from "@flotilla/forwarding/tunnel.ts";
import type { BasePorts, Component } from "@flotilla/process";
import { bind, type Handlers, startServer } from "@flotilla/rpc";
import { ControlService, type StatusReply } from "@flotilla/rpc/gen/flotilla/control/v1/control.ts";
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
    settle: (fault) => settleTarget(fault, desk.find),
    prepare: async (id, { kind }) => new HeldFaults({ clock: ports.clock, hosts }, await desk.hold(id, kind)),
    // Every fault ends with this process, so the next one has none to heal.
    save: () => {},
  });
  const actor = new HostActor(api, desk, faults);
  actor.page = await openPage(actor);
  const ways = new InsideSockets(dirname(socket), directServer);
  rmSync(socket, { force: true });
  const server = await startServer({
    address: `unix:${socket}`,
    services: [bind(ControlService, handlers(ports.clock, desk, actor, ways, access.server))],
  });
  return {
    async stop() {
      await faults.healAll();
      actor.page?.close();
      ways.close();
      await server.stop(500);
      api.close();
    },
  };
}

function handlers(clock: Clock, desk: Desk, actor: HostActor, ways: InsideSockets, server: string): Handlers<typeof ControlService> {
  const faults = actor.leases;
  return {
    status: unaryHandler(async () => {
      const advice = expiryAdvice(clock.now());
      const seen = await desk.look().catch((error: Error) => {
        throw advice ? new UsageError(`${error.message}\n${advice}`) : error;
      });
      // While a fault lasts, it may be the reason.
      const closed = (await faults.list()).length > 0 ? [] : await closedKubelets(seen.nodes);
      const warnings = [...hostWarnings(seen.nodes), ...closed, ...(advice ? [advice] : []), ...faults.problems()];
      return { ...statusOf(seen, server), warnings };
    }),
    page: unaryHandler(async ({ once }) => ({ url: actor.page!.url(once), servicesUrl: "" })),
    act: unaryHandler(({ action, target }) => actor.act(action, target)),
    inject: unaryHandler(({ fault, owner, leaseMs }) => {
      if (!fault || leaseMs <= 0) throw new UsageError("give a fault, and lease_ms greater than 0");
      return faults.inject(fault, owner, leaseMs);
    }),
    break: unaryHandler((request) => actor.break(request)),
    renew: unaryHandler(async ({ ids, leaseMs }) => ({ faults: await faults.renew(ids, leaseMs) })),
    heal: unaryHandler(async ({ ids }) => {
      const healed = ids.length > 0 ? { faults: await faults.heal(ids), problems: [] } : await faults.healAll();
      return { ...healed, causes: [] };
    }),
    listFaults: unaryHandler(async () => ({ faults: await faults.list() })),
    prepareFaults: unaryHandler(async () => ({})),
    leader: unaryHandler(async ({ component }) => {
      if (!isLed(component)) throw new UsageError(`"${component}" has no leader; use etcd, kube-scheduler or kube-controller-manager`);
      return { identity: (await desk.leaders())[component] ?? "" };
    }),
    reach: unaryHandler(async ({ address }) => ({ socket: await ways.open(address) })),
    storeAccess: unaryHandler(async () => {
      const controlPlanes = machinesOf(await desk.hosts.nodes()).filter(({ role }) => role === "control-plane");
      const members = controlPlanes.map(({ name, address }) => ({ machine: name, address: joinHostPort(address, 2379) }));
      return { members, ...storeCredentials() };
    }),
    kubeconfig: unaryHandler(async () => {
      const yaml = readFile(ADMIN);
      return { yaml, context: String(parse(yaml)["current-context"]), server };
    }),
  };
}

function statusOf(seen: Seen, server: string): Omit<StatusReply, "warnings"> {
  const machines = machinesOf(seen.nodes);
  const controlPlanes = machines.filter(({ role }) => role === "control-plane").length;
  return {
    config: {
      ...{ name: "kubernetes", controlPlanes, workers: machines.length - controlPlanes, runtime: "", failover: "default" },
      ...{
        apiPort: 6443,
        dockerEndpoint: "",
        configFile: "",
        folder: "",
        flags: [],
        cloudZones: [],
        etcdProgram: "",
        servicesPort: 0,
        federation: false,
      },
    },
    state: "running",
    server,
    machines,
    components: componentsOf(seen),
  };
}
