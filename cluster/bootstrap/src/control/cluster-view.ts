import { ignoreNotFound, Leases, Pods } from "@flotilla/api";
import type { Clock, Logger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { type Leaders, resolveTarget, type Target } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Fault } from "@flotilla/rpc/control";
import { etcdLeader } from "../etcd.ts";
import { addressOf, type Hosts } from "./hosts.ts";
import { linkFaultCommands } from "./link-fault.ts";
import { type Component, checkNotOnlyConnection, componentsIn, processFaultCommand } from "./processes.ts";
import type { FaultCommand } from "./remote-fault.ts";
import { type ClusterSnapshot, componentsOf } from "./status.ts";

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
    const [nodes, { items }, leaders] = await Promise.all([this.hosts.nodes(), pods, this.leaders()]);
    return { nodes, pods: items, leaders };
  }

  /** Returns the leader's node for each component, or "" if it has no leader. */
  async leaders(): Promise<Leaders> {
    const holder = async (name: string) => {
      const lease = await this.api.get(Leases, name, { namespace: "kube-system" }).catch(ignoreNotFound);
      return lease?.spec?.holderIdentity?.split("_")[0] ?? "";
    };
    const self = (await this.hosts.nodes()).find(({ metadata }) => metadata.name === this.hosts.self);
    const [scheduler, manager, etcd] = await Promise.all([
      holder("kube-scheduler"),
      holder("kube-controller-manager"),
      // The local etcd member may itself be paused or killed, in which case the leader is unknown.
      self ? etcdLeader(this.clock, addressOf(self)).catch(() => "") : "",
    ]);
    return { "kube-scheduler": scheduler, "kube-controller-manager": manager, etcd };
  }

  /** Resolves a target such as "kubelet@madrid" or "etcd-leader". */
  readonly find = async (text: string): Promise<Target<Component>> => {
    const snapshot = await this.snapshot();
    const names = snapshot.nodes.map(({ metadata }) => metadata.name!);
    return resolveTarget(text, names, componentsOf(snapshot), snapshot.leaders);
  };

  /**
   * Returns the remote commands that inject a fault.
   * @throws UsageError if multi-host clusters don't support the fault
   */
  async faultCommands(id: string, kind: Fault["kind"]): Promise<FaultCommand[]> {
    if (kind?.$case === "network") return linkFaultCommands(this.hosts, id, kind.value);
    if (kind?.$case !== "process") throw new UsageError("multi-host clusters only support these faults: cut, loss, delay, pause, down");
    const [component] = componentsIn(await this.find(kind.value.target));
    checkNotOnlyConnection(component!, this.hosts.self);
    return [processFaultCommand(component!, kind.value)];
  }
}
