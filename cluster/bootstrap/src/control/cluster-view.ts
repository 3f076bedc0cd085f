import { ignoreNotFound, Leases, Pods } from "@flotilla/api";
import type { Clock, Logger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { type InjectedFault, type Leaders, resolveTarget, type Target } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { prepareNodeFault } from "@flotilla/control/nodes.ts";
import { type FaultCapability, labelFault, supportsFault } from "@flotilla/faults";
import type { Component, Fault } from "@flotilla/rpc/control";
import { NodeAgentService, type NodeComponent } from "@flotilla/rpc/node";
import { etcdLeader } from "../etcd.ts";
import { getInternalIp, type HostNode, type Hosts } from "./hosts.ts";
import { type ClusterSnapshot, mergeComponents } from "./status.ts";

/** What the hosts' agents can inject without a flotillad. */
const FAULT_CAPABILITIES: readonly FaultCapability[] = [
  "process",
  "container",
  "restart",
  "network",
  "http",
  "dns",
  "stress",
  "clock",
  "volume",
];

/** Timeout for a status request. An agent waits up to two seconds for its container runtime. */
const STATUS_TIMEOUT_MS = 3000;

/** Reads the cluster's current state and resolves targets to hosts. */
export class ClusterView {
  readonly clock: Clock;
  readonly log: Logger;
  private readonly api: ApiClient;
  readonly hosts: Hosts;

  constructor({ clock, log }: { clock: Clock; log: Logger }, api: ApiClient, hosts: Hosts) {
    this.clock = clock;
    this.log = log;
    this.api = api;
    this.hosts = hosts;
  }

  async snapshot(): Promise<ClusterSnapshot> {
    const pods = this.api.list(Pods, { namespace: "kube-system" });
    const [nodes, { items }, leaders] = await Promise.all([
      this.hosts.nodes(),
      pods,
      this.leaders(),
    ]);
    return { nodes, pods: items, leaders, reported: await this.reportedComponents() };
  }

  /**
   * Asks all agents, or only one, for their components. Hosts that don't respond are omitted, and
   * only known from the API.
   */
  private async reportedComponents(only?: string): Promise<Map<string, NodeComponent[]>> {
    const list = async (host: HostNode) =>
      [
        host.name,
        (await host.call(NodeAgentService.status, {}, STATUS_TIMEOUT_MS)).components,
      ] as const;
    const hosts = this.hosts.all().filter(({ name }) => only === undefined || name === only);
    const results = await Promise.allSettled(hosts.map(list));
    return new Map(
      results.filter((result) => result.status === "fulfilled").map(({ value }) => value),
    );
  }

  /** Returns the leader's node for each component, or "" if it has no leader. */
  async leaders(): Promise<Leaders> {
    const holder = async (name: string) => {
      const lease = await this.api
        .get(Leases, name, { namespace: "kube-system" })
        .catch(ignoreNotFound);
      return lease?.spec?.holderIdentity?.split("_")[0] ?? "";
    };
    const self = (await this.hosts.nodes()).find(
      ({ metadata }) => metadata.name === this.hosts.self,
    );
    const [scheduler, manager, etcd] = await Promise.all([
      holder("kube-scheduler"),
      holder("kube-controller-manager"),
      // The local etcd member may itself be paused or killed, in which case the leader is unknown.
      self ? etcdLeader(this.clock, getInternalIp(self)).catch(() => "") : "",
    ]);
    return { "kube-scheduler": scheduler, "kube-controller-manager": manager, etcd };
  }

  /** Resolves a target such as "kubelet@madrid" or "etcd-leader". */
  readonly findTarget = async (text: string): Promise<Target<Component>> => {
    const target = text.includes("@") ? await this.findWithoutApi(text) : undefined;
    if (target && target.kind !== "unknown") return target;
    const snapshot = await this.snapshot();
    const names = snapshot.nodes.map(({ metadata }) => metadata.name!);
    return resolveTarget(text, names, mergeComponents(snapshot), snapshot.leaders);
  };

  /**
   * Resolves a target without the API. Only asks the agents of known hosts, so that a paused API
   * server or etcd member can be resumed.
   */
  private async findWithoutApi(text: string): Promise<Target<Component>> {
    const leaders = { "kube-scheduler": "", "kube-controller-manager": "", etcd: "" };
    const reported = await this.reportedComponents(text.split("@")[1]);
    return resolveTarget(
      text,
      [...reported.keys()],
      mergeComponents({ nodes: [], pods: [], leaders, reported }),
      leaders,
    );
  }

  /**
   * Resolves the targets of a fault.
   * @throws UsageError if there are none, or if multi-host clusters don't support it
   */
  async prepareFault(id: string, fault: Fault): Promise<InjectedFault> {
    if (!supportsFault(FAULT_CAPABILITIES, fault)) {
      throw new UsageError(`multi-host clusters don't support the fault "${labelFault(fault)}"`);
    }

    const { hosts, clock, findTarget } = this;
    await hosts.nodes();
    const cluster = { nodes: () => hosts.all(), findTarget, api: () => this.api };
    return prepareNodeFault({ cluster, clock, id }, fault);
  }
}
