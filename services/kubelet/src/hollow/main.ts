import { readFileSync, rmSync, statSync } from "node:fs";
import { GPU_RESOURCE, type HollowPool, hollowPool } from "@flotilla/api/hollow.ts";
import { createClient, loadKubeconfig } from "@flotilla/client";
import {
  type Component,
  type FlagSpecs,
  type Flags,
  type MainDeps,
  runMain,
} from "@flotilla/process";
import { bind, startServer } from "@flotilla/rpc";
import { HollowNodesService } from "@flotilla/rpc/hollow";
import { type HollowNodes, startHollowNodes } from "./app.ts";
import { validatePools } from "./fleet.ts";
import { checkNamesAreFree } from "./names.ts";

const DEFAULTS = hollowPool({});

const FLAGS = {
  kubeconfig: {
    type: "string",
    isFile: true,
    help: "kubeconfig of a user who may impersonate nodes, such as an administrator (required)",
  },
  count: { type: "int", default: DEFAULTS.count, help: "number of nodes" },
  pool: {
    type: "string",
    default: DEFAULTS.name,
    help: "name of the node pool; its nodes are NAME-1, NAME-2 and so on",
  },
  cpu: { type: "string", default: DEFAULTS.capacity.cpu!, help: "CPUs of each node" },
  memory: { type: "string", default: DEFAULTS.capacity.memory!, help: "memory of each node" },
  "max-pods": {
    type: "int",
    default: Number(DEFAULTS.capacity.pods),
    help: "number of pods that fit on each node",
  },
  gpus: { type: "int", default: 0, help: `number of ${GPU_RESOURCE} on each node` },
  zones: { type: "list", default: DEFAULTS.zones, help: "zones that the nodes are spread over" },
  "node-labels": { type: "map", default: {}, help: "labels that the nodes register with" },
  "register-with-taints": {
    type: "list",
    default: DEFAULTS.taints,
    help: "taints that the nodes register with, as key=value:Effect",
  },
  "start-latency": { type: "duration", default: 0, help: "how long each container takes to start" },
  "pod-subnet": {
    type: "string",
    default: DEFAULTS.podSubnet,
    help: "CIDR of which each node gets a /24 for its pods",
  },
  events: {
    type: "string",
    default: "warnings",
    oneOf: ["warnings", "all"],
    help: "which events the kubelets record: warnings or all",
  },
  "node-ip": {
    type: "string",
    default: "127.0.0.1",
    help: "address of all nodes, at which this process answers for their kubelets",
  },
  port: { type: "int", default: 0, help: "kubelet port of all nodes; by default a free one" },
  "control-socket": {
    type: "string",
    help: "unix socket on which flotillad replaces the pools and injects faults",
  },
} as const satisfies FlagSpecs;

const readFile = (path: string): string => readFileSync(path, "utf8");

const buildPool = (flags: Flags<typeof FLAGS>): HollowPool => ({
  name: flags.pool,
  count: flags.count,
  capacity: {
    cpu: flags.cpu,
    memory: flags.memory,
    pods: `${flags["max-pods"]}`,
    ...(flags.gpus && { [GPU_RESOURCE]: `${flags.gpus}` }),
  },
  zones: flags.zones,
  labels: flags["node-labels"],
  taints: flags["register-with-taints"],
  startLatencyMs: flags["start-latency"],
  podSubnet: flags["pod-subnet"],
});

function serveControl(socket: string, nodes: HollowNodes) {
  const service = bind(HollowNodesService, {
    async apply({ pools, leaseDurationSeconds, ...faults }) {
      nodes.apply({
        ...faults,
        leaseDurationSeconds: leaseDurationSeconds || undefined,
        pools: pools.map(({ startLatencyMs, ...pool }) => ({ ...pool, startLatencyMs })),
      });
      return {};
    },
    status: async () => ({ starting: nodes.starting() }),
  });
  // A process that crashed has left its socket.
  if (statSync(socket, { throwIfNoEntry: false })?.isSocket()) rmSync(socket);
  return startServer({ address: `unix://${socket}`, services: [service] });
}

async function start(flags: Flags<typeof FLAGS>, deps: MainDeps): Promise<Component> {
  const { kubeconfig, "control-socket": socket } = flags;
  if (!kubeconfig) throw new Error("--kubeconfig is required");
  const config = loadKubeconfig(kubeconfig, readFile);

  const pool = buildPool(flags);
  validatePools([pool]);

  const client = createClient({ ...deps, readFile }, config);
  await checkNamesAreFree({ ...deps, client }, pool).finally(() => client.close());

  const nodes = await startHollowNodes(
    { ...deps, readFile },
    {
      client: config,
      pools: [pool],
      server: { address: flags["node-ip"], port: flags.port },
      events: flags.events as "warnings" | "all",
    },
  );
  const control = socket ? await serveControl(socket, nodes) : undefined;
  deps.log.info("started");

  return {
    async stop() {
      await control?.stop();
      await nodes.stop();
    },
  };
}

await runMain(
  "hollow-nodes",
  "Runs many nodes with real kubelets, whose containers have no processes.",
  FLAGS,
  start,
);
