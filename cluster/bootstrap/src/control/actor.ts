import { ignoreNotFound, Pods } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import { ACTION_NAMES, type FaultLeases } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { actOnComponents, actOnPod } from "@flotilla/control/nodes.ts";
import type { ClusterEvent, Key } from "@flotilla/recording";
import type { LifecycleAction, RunActionReply } from "@flotilla/rpc/control";
import type { ClusterView } from "./cluster-view.ts";
import type { Hosts } from "./hosts.ts";

/** The subset of the dashboard that the control handlers use. */
export interface DashboardHandle {
  /** Signals that a change is imminent, so that the dashboard polls faster. */
  boost(): void;
  report(event: ClusterEvent): void;
  url(once: boolean): string;
  close(): void;
}

/**
 * Runs actions on components and pods for both the CLI and the dashboard, and records them on the
 * dashboard's timeline.
 */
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

  /**
   * @param target as `flotilla kill` takes it, such as "etcd@berlin", or "pod/default/web-1"
   * @throws UsageError
   */
  async act(action: LifecycleAction, target: string): Promise<RunActionReply> {
    this.dashboard?.boost();
    const { clock } = this.view;
    const atMs = clock.now();

    if (target.startsWith("pod/")) {
      const [, namespace = "", name = ""] = target.split("/");
      const pod = await this.api.get(Pods, name, { namespace }).catch(ignoreNotFound);
      if (!pod?.spec.nodeName) throw new UsageError(`no container of ${target} is running`);

      // A mirror pod's UID differs from that of its static pod.
      const uid =
        pod.metadata.annotations?.["kubernetes.io/config.mirror"] ?? pod.metadata.uid ?? "";
      const message = await actOnPod(await this.hosts.find(pod.spec.nodeName), uid, target, action);
      this.dashboard?.report({
        type: "acted",
        at: atMs,
        action: ACTION_NAMES[action],
        targets: [target as Key<"pod">],
      });
      return { components: [], message, atMs };
    }

    const found = await this.view.findTarget(target);
    if (found.kind === "unknown") throw new UsageError(found.why);
    if (found.kind === "node")
      throw new UsageError(`${found.name} is a separate host: power it off or on there`);

    const reply = await actOnComponents(this.hosts.all(), found.components, action);
    const targets = reply.components.map(
      ({ node, component }): Key => `process/${node}/${component}`,
    );
    this.dashboard?.report({ type: "acted", at: atMs, action: ACTION_NAMES[action], targets });
    return { ...reply, atMs };
  }
}
