import { lookup } from "node:dns/promises";
import { join } from "node:path";
import { type Clock, errorMessage } from "@flotilla/base";
import { controlPlanesOf, type NodeSpec } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import { isAlive, type ProcessId, readStat } from "@flotilla/process/proc.ts";
import type { ClockFault, DnsFault, HttpFault, NetworkFault, PodRef, StaleReadsFault, StressFault } from "@flotilla/rpc/control";
import { type Cluster, findTarget } from "../cluster/index.ts";
import { HOST_NAME } from "../egress/index.ts";
import type { AgentPlan, Task } from "./agent-fault.ts";
import { limitsOf } from "./container-limits.ts";
import type { FaultDeps } from "./dependencies.ts";
import { listensOn } from "./listening.ts";
import { memoize } from "./memoize.ts";
import { interfacesOf, isIpOrCidr } from "./network-interfaces.ts";
import { type PodContainer, podContainers } from "./pod-containers.ts";
import { networkOf, sandboxProcess } from "./pod-sandbox.ts";
import { tlsFiles } from "./tls-files.ts";
import { findVethPairs } from "./veth-pairs.ts";

const DNS_PORT = 53;
const ETCD_PORT = 2379;

export type AgentKind =
  | { $case: "network"; value: NetworkFault }
  | { $case: "http"; value: HttpFault }
  | { $case: "dns"; value: DnsFault }
  | { $case: "stress"; value: StressFault }
  | { $case: "clock"; value: ClockFault }
  | { $case: "staleReads"; value: StaleReadsFault };

const identify = (processes: readonly (ProcessId | string | undefined)[]): string =>
  processes.map((each) => (typeof each === "object" ? `${each.pid}/${each.start_ticks}` : each)).join(" ");

/**
 * Tasks identify network namespaces by pid. If the process has exited and its pid is reused, the rules could land in the wrong namespace.
 */
function requireAlive(processes: readonly ProcessId[]): void {
  if (!processes.every(isAlive)) throw new UsageError("the pod has just stopped");
}

/** Resolves the targets of a fault that the agent implements. @throws UsageError if there are none */
export async function planAgent(cluster: Cluster, deps: FaultDeps, kind: AgentKind): Promise<AgentPlan> {
  const { driver } = deps;
  const holder = memoize(
    (pod: PodRef) => {
      if (!cluster.node(pod.node)) throw new UsageError(`there is no node "${pod.node}"`);
      return sandboxProcess(deps.runtime(pod.node), pod);
    },
    ({ uid }) => uid,
  );
  switch (kind.$case) {
    case "network": {
      const fault = kind.value;
      const pods = await Promise.all(fault.podFlows.map(({ pod }) => holder(pod!)));
      const nodes = new Set(fault.flows.flatMap(({ from, to }) => [from, to]).filter(Boolean));
      const networks = [...nodes].map((name) => driver.network(cluster.node(name)!.context.node));
      const task = async (): Promise<Task> => {
        const podFlows = await Promise.all(
          fault.podFlows.map(async (flow) => ({
            ...flow,
            addresses: await resolve(flow.addresses, driver.hostAddress(cluster.spec.network)),
          })),
        );
        const interfaces = await interfacesOf({ ...fault, podFlows }, findVethPairs(cluster, driver, holder));
        requireAlive(pods);
        return { $case: "link", value: { interfaces, fault } };
      };
      return { identity: identify([...pods, ...networks]), task };
    }
    case "http": {
      const fault = kind.value;
      const process = await holder(fault.pod!);
      const task = async (): Promise<Task> => {
        if (!listensOn(process.pid, fault.port)) {
          throw new UsageError(`nothing listens on port ${fault.port} of the pod; name the port of its container, not that of a Service`);
        }
        const tls = fault.tls && (await tlsFiles(cluster.apiClient(), fault.tls));
        requireAlive([process]);
        return { $case: "http", value: { fault, tls, network: networkOf(process) } };
      };
      return { identity: identify([process]), task };
    }
    case "dns": {
      const fault = kind.value;
      const pod = fault.pod!;
      const task = async (): Promise<Task> => {
        const { inside, outside } = await findVethPairs(cluster, driver, holder).pod(pod);
        const queries = { ...inside, matches: [`udp dport ${DNS_PORT}`] };
        requireAlive([await holder(pod)]);
        return { $case: "dns", value: { queries, responses: { ...outside, matches: [] }, fault } };
      };
      return { identity: identify([await holder(pod)]), task };
    }
    case "stress": {
      const found = await containersOf(cluster, deps, kind.value);
      const task = async (): Promise<Task> => ({
        $case: "stress",
        value: { containers: found.map(({ name, main }) => limitsOf(name, main.pid)), fault: kind.value },
      });
      return { identity: identify(found.map(({ main }) => main)), task };
    }
    case "clock": {
      const found = await containersOf(cluster, deps, kind.value);
      const processes = found.map(({ main }) => ({ pid: main.pid, startTicks: main.start_ticks }));
      const value = { processes, offsetMs: kind.value.offsetMs };
      return { identity: identify(found.map(({ main }) => main)), task: async () => ({ $case: "clock", value }) };
    }
    case "staleReads": {
      const node = cluster.node(kind.value.node)!.context.node;
      return { identity: identify([driver.network(node)]), task: async () => etcdWatchTask(cluster, deps, node) };
    }
  }
}

/** The agent gets the certificates of both sides, so that it can intercept the connection transparently. */
function etcdWatchTask({ spec }: Cluster, { layout, driver }: FaultDeps, node: NodeSpec): Task {
  const file = (name: string, path: string) => join(layout.node(name).pki, path);
  const pair = (name: string, path: string) => ({ cert: file(name, `${path}.crt`), key: file(name, `${path}.key`) });
  const value = {
    network: driver.networkFile(node),
    address: spec.loadBalancer,
    client: pair(node.name, "apiserver-etcd-client"),
    ca: file(node.name, "etcd/ca.crt"),
    members: controlPlanesOf(spec).map(({ name, address }) => ({ address, port: ETCD_PORT, server: pair(name, "etcd/server") })),
  };
  return { $case: "etcdWatch", value };
}

/** Resolves hostnames, including HOST_NAME, to addresses with the host's resolver. The caller has already resolved Service names. */
async function resolve(texts: readonly string[], hostAddress: string): Promise<string[]> {
  const found = texts.map(async (text) => {
    if (isIpOrCidr(text)) return [text];
    if (text === HOST_NAME) return [hostAddress];
    const addresses = await lookup(text, { all: true }).catch((cause) => {
      throw new UsageError(`"${text}" is not a Service, and the host can't resolve it: ${errorMessage(cause)}`, { cause });
    });
    return addresses.map(({ address }) => address);
  });
  return (await Promise.all(found)).flat();
}

/** Finds the running containers of a regular pod, or of control plane components. */
async function containersOf(cluster: Cluster, deps: FaultDeps, { target, pod, containers }: StressFault | ClockFault) {
  const found = pod ? await podContainers(deps.runtime(pod.node), pod.uid, containers) : await componentsOf(cluster, deps.clock, target);
  if (found.length === 0) throw new UsageError(pod ? `no container of the pod runs on ${pod.node}` : `${target} doesn't run`);
  return found;
}

async function componentsOf(cluster: Cluster, clock: Clock, text: string): Promise<PodContainer[]> {
  const target = await findTarget(cluster, clock, text);
  if (target.kind === "unknown") throw new UsageError(target.why);
  if (target.kind === "node") throw new UsageError(`${text} is a whole node; name a component on it, such as kube-apiserver@${text}`);
  return target.components.flatMap(({ name, pid }) => {
    const main = pid > 0 ? readStat(pid) : undefined;
    return main ? [{ name, main }] : [];
  });
}
