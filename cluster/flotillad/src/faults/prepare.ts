import type { Clock } from "@flotilla/base";
import { controlPlanesOf } from "@flotilla/cluster-spec";
import type { InjectedFault } from "@flotilla/control";
import { isLossOnly } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { isAlive, readStat } from "@flotilla/process/proc.ts";
import { type ContainerFault, type Fault, type NetworkFault, type ProcessFault, ProcessFault_State } from "@flotilla/rpc/control";
import { type Cluster, findTarget } from "../cluster/index.ts";
import { AgentFault } from "./agent-fault.ts";
import { planAgent } from "./agent-plans.ts";
import { cloudFault } from "./cloud-fault.ts";
import type { FaultDeps } from "./dependencies.ts";
import { EtcdMemberFault } from "./etcd-fault.ts";
import { ExpiredCertificate } from "./expired-certificate.ts";
import { PacketLoss } from "./network-fault.ts";
import { type PodContainer, podContainers, processesOf } from "./pod-containers.ts";
import { hasSandbox } from "./pod-sandbox.ts";
import { type NamedProcess, NodePowerFault, ProcessesFault } from "./process-fault.ts";
import { RestartFault } from "./restart-fault.ts";
import { revisionsOf } from "./revisions.ts";
import { StaleReads } from "./stale-reads.ts";
import { StoppedContainers } from "./stopped-containers.ts";

/** Resolves the targets of a fault. @throws UsageError if there are none */
export async function prepareFault(cluster: Cluster, deps: FaultDeps, id: string, { kind }: Fault): Promise<InjectedFault> {
  switch (kind?.$case) {
    case "process":
      return processFault(cluster, deps.clock, kind.value);
    case "network":
      checkFlows(cluster, kind.value);
      // nftables can drop packets on our bridge. Every other network fault redirects them through the agent.
      if (isLossOnly(kind.value)) return new PacketLoss(id, kind.value, deps.driver.enter(undefined), deps.clock);
      return new AgentFault(id, () => planAgent(cluster, deps, kind), deps);
    case "http":
    case "dns":
    case "stress":
    case "clock":
      return new AgentFault(id, () => planAgent(cluster, deps, kind), deps);
    case "staleReads": {
      const node = controlPlanesOf(cluster.spec).find(({ name }) => name === kind.value.node);
      if (!node) throw new UsageError(`no API server runs on "${kind.value.node}"; use a control plane node`);
      const watchStall = new AgentFault(id, () => planAgent(cluster, deps, kind), deps);
      return exclusively(new StaleReads(watchStall, revisionsOf(node, deps)), [`the watch of kube-apiserver@${node.name}`]);
    }
    case "etcd": {
      const { node, faults } = kind.value;
      const members = controlPlanesOf(cluster.spec).map(({ name }) => name);
      if (!members.includes(node)) throw new UsageError(`no etcd member runs on "${node}"; they run on ${members.join(", ")}`);
      const { etcd } = cluster.spec;
      if (!faults) throw new UsageError("an etcd fault needs at least one of disk, network and clock");
      const { disk, network, clock } = faults;
      if (etcd && clock && !disk && !network && clock.driftPpm === 0) {
        const value = { target: `etcd@${node}`, pod: undefined, containers: [], offsetMs: clock.offsetMs };
        return new AgentFault(id, () => planAgent(cluster, deps, { $case: "clock", value }), deps);
      }
      if (etcd) throw new UsageError(`this cluster runs upstream etcd ${etcd.version}, and only Flotilla's etcd supports disk faults`);
      const runs = async () => {
        const components = await cluster.components(({ name }) => name === node);
        return components.some(({ component, pid }) => component === "etcd" && pid > 0 && readStat(pid) !== undefined);
      };
      const resources = Object.entries({ disk, network, clock }).flatMap(([subsystem, set]) =>
        set ? [`the ${subsystem} of etcd@${node}`] : [],
      );
      return exclusively(new EtcdMemberFault(faults, await deps.etcdPeer(node), deps.clock, runs), resources);
    }
    case "certificate": {
      const certificate = `the certificate of ${kind.value.component}@${kind.value.node}`;
      return exclusively(new ExpiredCertificate(deps.layout, cluster.spec, kind.value, deps), [certificate]);
    }
    case "cloud":
      return cloudFault(cluster, id, kind.value);
    case "container":
      return containerFault(cluster, deps, id, kind.value);
    case "restart": {
      const { node } = kind.value;
      if (!cluster.node(node)) throw new UsageError(`there is no node "${node}"`);
      return new RestartFault(node, cluster.layout.node(node).kubelet, deps.clock);
    }
    default:
      throw new UsageError(
        "the fault has no kind: give process, network, etcd, container, http, dns, stress, clock, certificate, restart, staleReads or cloud",
      );
  }
}

const exclusively = (injected: InjectedFault, exclusive: readonly string[]): InjectedFault => Object.assign(injected, { exclusive });

async function processFault(cluster: Cluster, clock: Clock, { target: text, state }: ProcessFault): Promise<InjectedFault> {
  const target = await findTarget(cluster, clock, text);
  if (target.kind === "unknown") throw new UsageError(target.why);
  if (target.kind === "node") {
    return exclusively(new NodePowerFault(cluster, cluster.node(target.name)!, state), [`the node ${target.name}`]);
  }
  const hit = new Set(target.components.map(({ name }) => name));
  const nodes = new Set(target.components.map(({ node }) => node));
  const identify = (components: readonly { name: string; pid: number }[]): NamedProcess[] =>
    components.flatMap(({ name, pid }) => {
      const id = pid > 0 ? readStat(pid) : undefined;
      return id ? [{ name, id }] : [];
    });
  let found = identify(target.components);
  const findRunning = async () => {
    // Listing components is slow, and paused processes don't change.
    if (found.length < hit.size || !found.every(({ id }) => isAlive(id) && readStat(id.pid)?.state === "T")) {
      found = identify((await cluster.components(({ name }) => nodes.has(name))).filter(({ name }) => hit.has(name)));
    }
    return found;
  };
  return exclusively(new ProcessesFault(findRunning, state, clock), state === ProcessFault_State.PAUSED ? [...hit] : []);
}

/** How long the container list is cached. The kubelet may restart containers at any time. */
const CONTAINER_CACHE_MS = 1000;

async function containerFault(cluster: Cluster, deps: FaultDeps, id: string, fault: ContainerFault): Promise<InjectedFault> {
  const { node, podUid, containers, state } = fault;
  const host = cluster.node(node);
  if (!host) throw new UsageError(`there is no node "${node}"`);
  const runtime = deps.runtime(node);
  const listProcesses = async () => {
    const found = await podContainers(runtime, podUid, containers);
    const processes = (container: PodContainer) =>
      state === ProcessFault_State.PAUSED ? processesOf(container, host.processNamespace) : [container.main];
    return found.flatMap((container) => processes(container).map((id) => ({ name: `container ${container.name}`, id })));
  };
  let last = await listProcesses();
  let listed_ms = deps.clock.monotonic();
  // Another fault may already keep the containers stopped, and this one may overlap with it.
  if (last.length === 0 && !fault.keepStopped) throw new UsageError(`no container of the pod runs on ${node}`);
  const recent = async () => {
    if (deps.clock.monotonic() - listed_ms > CONTAINER_CACHE_MS) {
      last = await listProcesses();
      listed_ms = deps.clock.monotonic();
    }
    return last;
  };
  const signaling = new ProcessesFault(recent, state, deps.clock);
  if (state === ProcessFault_State.PAUSED)
    return exclusively(signaling, [...new Set(last.map(({ name }) => `${name} of the pod ${podUid}`))]);
  if (!fault.keepStopped) return signaling;
  if (last.length === 0 && !(await hasSandbox(runtime, podUid))) throw new UsageError(`the pod does not run on ${node}`);
  return new StoppedContainers(id, fault, cluster.layout.node(node).kubelet, signaling, deps.clock);
}

function checkFlows(cluster: Cluster, { flows, podFlows }: NetworkFault): void {
  if (flows.length + podFlows.length === 0) throw new UsageError("a network fault needs at least one flow");
  for (const { from, to } of flows) {
    if (from === to) throw new UsageError(`packets from "${from}" to itself don't pass the network between nodes`);
    const unknown = [from, to].find((name) => name !== "" && !cluster.node(name));
    if (unknown) throw new UsageError(`there is no node "${unknown}"`);
  }
}
