import type { ApiClient } from "@flotilla/client";
import { ACTION_NAMES, type FaultLeases } from "@flotilla/control";
import type { ClusterEvent, Key } from "@flotilla/recording";
import type { LifecycleAction, RunActionReply } from "@flotilla/rpc/control";
import { actOn } from "./actions.ts";
import type { ClusterView } from "./cluster-view.ts";
import type { Hosts } from "./hosts.ts";
import { actOnPod } from "./pod-actions.ts";
import { componentsIn } from "./processes.ts";

/** The subset of the dashboard that the control handlers use. */
export interface DashboardHandle {
  /** Signals that a change is imminent, so that the dashboard polls faster. */
  boost(): void;
  report(event: ClusterEvent): void;
  url(once: boolean): string;
  close(): void;
}

/** Runs actions on components and pods for both the CLI and the dashboard, and records them on the dashboard's timeline. */
export class HostActor {
  readonly api: ApiClient;
  readonly hosts: Hosts;
  readonly leases: FaultLeases;
  private readonly view: ClusterView;
  dashboard: DashboardHandle | undefined;

  constructor(api: ApiClient, view: ClusterView, leases: FaultLeases) {
    this.api = api;
    this.view = view;
    this.hosts = view.hosts;
    this.leases = leases;
  }

  /** @param target as `flotilla kill` takes it, such as "etcd@berlin", or "pod/default/web-1" @throws UsageError */
  async act(action: LifecycleAction, target: string): Promise<RunActionReply> {
    this.dashboard?.boost();
    const { clock } = this.view;
    const atMs = clock.now();
    if (target.startsWith("pod/")) {
      const message = await actOnPod(this.view, this.api, this.hosts, target, action);
      this.dashboard?.report({ type: "acted", at: atMs, action: ACTION_NAMES[action], targets: [target as Key<"pod">] });
      return { components: [], message, atMs };
    }
    const reply = await actOn(this.hosts, componentsIn(await this.view.find(target)), action);
    const targets = reply.components.map(({ node, component }): Key => `process/${node}/${component}`);
    this.dashboard?.report({ type: "acted", at: atMs, action: ACTION_NAMES[action], targets });
    return { ...reply, atMs };
  }
}
