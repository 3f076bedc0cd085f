import { isLed, resolveTarget, Steps, streamHandler, unaryHandler } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Handlers } from "@flotilla/rpc";
import type { ControlService } from "@flotilla/rpc/gen/flotilla/control/v1/control.ts";
import { previousContainerLog, readLog } from "@flotilla/supervisor";
import { cloudAccess } from "../cluster/index.ts";
import type { Daemon } from "../daemon/index.ts";
import { accessToStore } from "./etcd-access.ts";
import { cloudMachines, status } from "./status.ts";

/** Starts and stops the cluster and its machines, and says how they are. */
export function clusterCalls(daemon: Daemon): Handlers<typeof ControlService> {
  const { clock } = daemon.ports;
  return {
    up: streamHandler((request, send) => {
      if (!request.config) throw new UsageError("config is missing");
      return daemon.up(request.config, request.timeoutMs, new Steps(clock, send));
    }),
    stop: streamHandler((request, send) => daemon.stop(request.machine, new Steps(clock, send))),
    start: streamHandler((request, send) => daemon.start(request.machine, request.timeoutMs, new Steps(clock, send))),
    status: unaryHandler(async () => {
      const reply = await status(daemon.cluster());
      return { ...reply, warnings: [...reply.warnings, ...daemon.faults.leases.problems()] };
    }),
    leader: unaryHandler(async ({ component }) => {
      if (!isLed(component)) throw new UsageError(`"${component}" has no leader; use etcd, kube-scheduler or kube-controller-manager`);
      return { identity: (await daemon.cluster().leader(component)) ?? "" };
    }),
    kubeconfig: unaryHandler(async () => daemon.kubeconfig()),
    storeAccess: unaryHandler(async () => accessToStore(daemon.cluster(), daemon.ports)),
    logs: streamHandler(async ({ target, tailLines, follow, previous }, send, signal) => {
      const file = await logFile(daemon, target, previous);
      for await (const data of readLog(file, tailLines, follow, clock, signal)) send({ data });
    }),
    enter: unaryHandler(async (request) => daemon.enter(request.machine)),
  };
}

/** Returns the log of a component. @throws UsageError if the target is no component, or has no log */
async function logFile(daemon: Daemon, asked: string, previous: boolean): Promise<string> {
  const cluster = daemon.cluster();
  const components = await cluster.components();
  const names = cluster.all().map((machine) => machine.name);
  const leaders = /-leader$/.test(asked) ? await cluster.leaders() : {};
  const target = resolveTarget(asked, names, components, leaders);
  if (target.kind === "unknown") throw new UsageError(target.why);
  if (target.kind !== "components") throw new UsageError(`${target.name} is a node; specify a component: kubelet@${target.name}`);
  const { component, machine: name } = target.components[0]!;
  const machine = cluster.machine(name);
  if (previous) {
    if (machine?.find(component))
      throw new UsageError(`${asked} does not run in a container, and its log includes all previous runs; omit --previous`);
    const earlier = previousContainerLog(cluster.layout.machine(name).podLogs, component);
    if (!earlier) throw new UsageError(`previous terminated container of ${asked} not found`);
    return earlier;
  }
  const file = machine?.logFile(component);
  if (!file) throw new UsageError(`${asked} has not written a log yet`);
  return file;
}

/** What the pretended cloud does with the machines, which are its instances. */
export function cloudCalls(daemon: Daemon): Handlers<typeof ControlService> {
  return {
    cloudAccess: unaryHandler(() => cloudAccess(daemon.cluster())),
    listMachines: unaryHandler(async () => ({ machines: cloudMachines(daemon.cluster()) })),
    addMachine: unaryHandler(async ({ name, capacity }) => {
      await daemon.addMachine(name, capacity);
      return {};
    }),
    removeMachine: unaryHandler(async ({ name }) => {
      await daemon.removeMachine(name);
      return {};
    }),
  };
}
