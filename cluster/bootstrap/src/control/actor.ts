import type { ApiClient } from "@flotilla/client";
import { ACTION_NAMES, type FaultLeases } from "@flotilla/control";
import type { ClusterEvent, Key } from "@flotilla/recording";
import type { ActReply, ActRequest_Action } from "@flotilla/rpc/control";
import { actOn } from "./actions.ts";
import type { Desk } from "./cluster-view.ts";
import type { Hosts } from "./hosts.ts";
import { actOnPod } from "./pod-actions.ts";
import { componentsIn } from "./processes.ts";

/** The live page, as far as the commands need it. */
export interface DeskPage {
  /** Tells it that something will happen. */
  stir(): void;
  report(event: ClusterEvent): void;
  url(once: boolean): string;
  close(): void;
}

/** Breaks and mends parts of the cluster, for the command line and the live page alike, and notes that on the page's time axis. */
export class HostActor {
  readonly api: ApiClient;
  readonly hosts: Hosts;
  readonly leases: FaultLeases;
  private readonly desk: Desk;
  page: DeskPage | undefined;

  constructor(api: ApiClient, desk: Desk, leases: FaultLeases) {
    this.api = api;
    this.desk = desk;
    this.hosts = desk.hosts;
    this.leases = leases;
  }

  /** @param target as `flotilla kill` takes it, such as "etcd@berlin", or "pod/default/web-1" @throws UsageError */
  async act(action: ActRequest_Action, target: string): Promise<ActReply> {
    this.page?.stir();
    const { clock } = this.desk;
    const atMs = clock.now();
    if (target.startsWith("pod/")) {
      const message = await actOnPod(this.desk, this.api, this.hosts, target, action);
      this.page?.report({ type: "acted", at: atMs, action: ACTION_NAMES[action], targets: [target as Key<"pod">] });
      return { components: [], message, atMs };
    }
    const reply = await actOn(this.hosts, componentsIn(await this.desk.find(target)), action);
    const targets = reply.components.map(({ machine, component }): Key => `process/${machine}/${component}`);
    this.page?.report({ type: "acted", at: atMs, action: ACTION_NAMES[action], targets });
    return { ...reply, atMs };
  }
}
