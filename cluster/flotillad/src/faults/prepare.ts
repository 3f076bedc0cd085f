import { join } from "node:path";
import { controlPlanesOf, type NodeSpec } from "@flotilla/cluster-spec";
import type { InjectedFault } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { EtcdFault, Fault } from "@flotilla/rpc/control";
import type { EtcdWatchTask } from "@flotilla/rpc/control/agent";
import type { NodeFault } from "@flotilla/rpc/node";
import { type Cluster, findTarget, type Target } from "../cluster/index.ts";
import { cloudFault } from "./cloud-fault.ts";
import type { FaultDeps } from "./dependencies.ts";
import { EtcdMemberFault } from "./etcd-fault.ts";
import { ExpiredCertificate } from "./expired-certificate.ts";
import { networkFault } from "./network-fault.ts";
import { NodePowerFault } from "./power-fault.ts";
import { revisionsOf } from "./revisions.ts";
import { agentHost, SharedFault } from "./shared-fault.ts";
import { StaleReads } from "./stale-reads.ts";
import { tlsFiles } from "./tls-files.ts";

const ETCD_PORT = 2379;

/** The fault that is being prepared, and its cluster. */
interface Preparation extends FaultDeps {
  cluster: Cluster;
  id: string;
}

/** Resolves the targets of a fault. @throws UsageError if there are none */
export async function prepareFault(cluster: Cluster, deps: FaultDeps, id: string, { kind }: Fault): Promise<InjectedFault> {
  const preparation = { ...deps, cluster, id };
  switch (kind?.$case) {
    case "process": {
      const target = await findTarget(cluster, deps.clock, kind.value.target);
      if (target.kind !== "node") return onComponents(preparation, target, kind);
      return exclusively(new NodePowerFault(cluster, cluster.requireNode(target.name), kind.value.state), [`the node ${target.name}`]);
    }
    case "network":
      return networkFault(cluster, deps, id, kind.value);
    case "container":
    case "restart":
      return onNode(preparation, kind.value.node, kind);
    case "http": {
      const fault = kind.value;
      const tls = fault.tls && (await tlsFiles(cluster.apiClient(), fault.tls));
      return onNode(preparation, fault.pod?.node, { $case: "http", value: { fault, tls, network: "" } });
    }
    case "dns":
      return onNode(preparation, kind.value.pod?.node, kind);
    case "stress":
    case "clock": {
      const { pod, target } = kind.value;
      return pod ? onNode(preparation, pod.node, kind) : onComponents(preparation, await findTarget(cluster, deps.clock, target), kind);
    }
    case "staleReads": {
      const node = controlPlanesOf(cluster.spec).find(({ name }) => name === kind.value.node);
      if (!node) throw new UsageError(`no API server runs on "${kind.value.node}"; use a control plane node`);
      const watchStall = await onNode(preparation, node.name, { $case: "etcdWatch", value: etcdWatchTask(cluster, node) });
      return exclusively(new StaleReads(watchStall, revisionsOf(node, deps)), [`the watch of kube-apiserver@${node.name}`]);
    }
    case "etcd":
      return etcdFault(preparation, kind.value);
    case "certificate": {
      const certificate = `the certificate of ${kind.value.component}@${kind.value.node}`;
      return exclusively(new ExpiredCertificate(deps.layout, cluster.spec, kind.value, deps), [certificate]);
    }
    case "cloud":
      return cloudFault(cluster, id, kind.value);
    default:
      throw new UsageError(
        "the fault has no kind: give process, network, etcd, container, http, dns, stress, clock, certificate, restart, staleReads or cloud",
      );
  }
}

const exclusively = (injected: InjectedFault, exclusive: readonly string[]): InjectedFault => Object.assign(injected, { exclusive });

const onNode = (preparation: Preparation, node: string | undefined, kind: NodeFault["kind"]): Promise<InjectedFault> =>
  onNodes(preparation, new Map([[node ?? "", []]]), kind);

function onComponents(preparation: Preparation, target: Target, kind: NodeFault["kind"]): Promise<InjectedFault> {
  if (target.kind === "unknown") throw new UsageError(target.why);
  if (target.kind === "node") {
    throw new UsageError(`${target.name} is a whole node; name a component on it, such as kube-apiserver@${target.name}`);
  }
  const byNode = [...Map.groupBy(target.components, ({ node }) => node)];
  return onNodes(preparation, new Map(byNode.map(([node, found]) => [node, found.map(({ component }) => component)])), kind);
}

/** Hands a fault to the agents of some nodes. @param targets the target components, by node */
function onNodes({ cluster, clock, id }: Preparation, targets: Map<string, string[]>, kind: NodeFault["kind"]): Promise<InjectedFault> {
  const all = [...targets].map(([name, components]) => {
    const node = cluster.requireNode(name);
    return { node, name, host: agentHost(node), fault: { id, components, kind } };
  });
  // Experiments suspend the backoff on all nodes, so that one must not fail for a container that doesn't run.
  const shares = () => all.filter(({ node }) => kind?.$case !== "restart" || node.container === "responsive");
  // A process must be killed again as soon as it is back. The agent rate-limits the other faults itself.
  const interval_ms = kind?.$case === "process" || kind?.$case === "container" ? 0 : 1000;
  return SharedFault.prepare({ shares, interval_ms }, clock);
}

async function etcdFault(preparation: Preparation, { node, faults }: EtcdFault): Promise<InjectedFault> {
  const { cluster, clock, etcdPeer } = preparation;
  const members = controlPlanesOf(cluster.spec).map(({ name }) => name);
  if (!members.includes(node)) throw new UsageError(`no etcd member runs on "${node}"; they run on ${members.join(", ")}`);
  if (!faults) throw new UsageError("an etcd fault needs at least one of disk, network and clock");
  const { etcd } = cluster.spec;
  const { disk, network, clock: skew } = faults;
  if (etcd && skew && !disk && !network && skew.driftPpm === 0) {
    const value = { target: `etcd@${node}`, pod: undefined, containers: [], offsetMs: skew.offsetMs };
    return onNodes(preparation, new Map([[node, ["etcd"]]]), { $case: "clock", value });
  }
  if (etcd) throw new UsageError(`this cluster runs upstream etcd ${etcd.version}, and only Flotilla's etcd supports disk faults`);
  const runs = async () => (await cluster.requireNode(node).components()).some(({ component, pid }) => component === "etcd" && pid > 0);
  const resources = Object.entries({ disk, network, clock: skew }).flatMap(([subsystem, set]) =>
    set ? [`the ${subsystem} of etcd@${node}`] : [],
  );
  return exclusively(new EtcdMemberFault(faults, await etcdPeer(node), clock, runs), resources);
}

/** The agent gets the certificates of both sides, so that it can intercept the connection transparently. */
function etcdWatchTask({ spec, layout }: Cluster, node: NodeSpec): EtcdWatchTask {
  const file = (name: string, path: string) => join(layout.node(name).pki, path);
  const pair = (name: string, path: string) => ({ cert: file(name, `${path}.crt`), key: file(name, `${path}.key`) });
  return {
    client: pair(node.name, "apiserver-etcd-client"),
    ca: file(node.name, "etcd/ca.crt"),
    members: controlPlanesOf(spec).map(({ name, address }) => ({ address, port: ETCD_PORT, server: pair(name, "etcd/server") })),
  };
}
