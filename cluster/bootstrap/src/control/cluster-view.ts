import { Leases, Pods, undefinedIfGone } from "@flotilla/api";
import type { Clock, Logger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { type Leaders, resolveTarget, type Target } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Fault } from "@flotilla/rpc/control";
import { storeLeader } from "../etcd.ts";
import { addressOf, type Hosts } from "./hosts.ts";
import { holdLink } from "./link-fault.ts";
import { type Component, checkWay, componentsIn, holdProcesses } from "./processes.ts";
import type { Holding } from "./remote-fault.ts";
import { componentsOf, type Seen } from "./status.ts";

/** What is known about the cluster now, and which host has what. */
export class Desk {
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

  async look(): Promise<Seen> {
    const pods = this.api.list(Pods, { namespace: "kube-system" });
    const [nodes, { items }, leaders] = await Promise.all([this.hosts.nodes(), pods, this.leaders()]);
    return { nodes, pods: items, leaders };
  }

  /** The hosts on which the leaders are. A component without a leader is left out. */
  async leaders(): Promise<Leaders> {
    const holder = async (name: string) => {
      const lease = await this.api.get(Leases, name, { namespace: "kube-system" }).catch(undefinedIfGone);
      return lease?.spec?.holderIdentity?.split("_")[0] ?? "";
    };
    const self = (await this.hosts.nodes()).find(({ metadata }) => metadata.name === this.hosts.self);
    const [scheduler, manager, etcd] = await Promise.all([
      holder("kube-scheduler"),
      holder("kube-controller-manager"),
      // The local etcd member may be the very component that is paused or killed. No leader is known then.
      self ? storeLeader(this.clock, addressOf(self)).catch(() => "") : "",
    ]);
    return { "kube-scheduler": scheduler, "kube-controller-manager": manager, etcd };
  }

  /** Finds what a user means, such as "kubelet@madrid" or "etcd-leader". */
  readonly find = async (text: string): Promise<Target<Component>> => {
    const seen = await this.look();
    const names = seen.nodes.map(({ metadata }) => metadata.name!);
    return resolveTarget(text, names, componentsOf(seen), seen.leaders);
  };

  /** Says how to keep up a fault. @throws UsageError if hosts can't have it */
  async hold(id: string, kind: Fault["kind"]): Promise<Holding[]> {
    if (kind?.$case === "network") return holdLink(this.hosts, id, kind.value);
    if (kind?.$case !== "process") throw new UsageError("multi-host clusters only support these faults: cut, loss, delay, pause, down");
    const [component] = componentsIn(await this.find(kind.value.target));
    checkWay(component!, this.hosts.self);
    return [holdProcesses(component!, kind.value)];
  }
}
