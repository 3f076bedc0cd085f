import { ignoreNotFound, Pods } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { FaultLeases } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { actOnComponents, actOnPod } from "@flotilla/control/nodes.ts";
import type { DashboardServer } from "@flotilla/dashboard-server";
import type { LifecycleAction, RunActionReply } from "@flotilla/rpc/control";
import type { ClusterView } from "./cluster-view.ts";
import type { Hosts } from "./hosts.ts";

/** The subset of the dashboard that the control handlers use. */
export type DashboardHandle = Pick<
  DashboardServer<unknown>,
  "act" | "beforeFault" | "url" | "close"
>;

/** Runs actions on the components and pods of all hosts. */
export class HostActor {
  readonly api: ApiClient;
  readonly hosts: Hosts;
  readonly leases: FaultLeases;
  private readonly view: ClusterView;

  constructor(api: ApiClient, view: ClusterView, leases: FaultLeases) {
    this.api = api;
    this.view = view;
    this.hosts = view.hosts;
    this.leases = leases;
  }

  /**
   * Runs a lifecycle action on a target.
   * @param target as `flotilla kill` takes it, such as "etcd@berlin", or "pod/default/web-1"
   * @throws UsageError
   */
  async act(action: LifecycleAction, target: string): Promise<RunActionReply> {
    const { clock } = this.view;
    const atMs = clock.now();

    if (target.startsWith("pod/")) {
      const [, namespace = "", name = ""] = target.split("/");
      const pod = await this.api.get(Pods, name, { namespace }).catch(ignoreNotFound);
      if (!pod?.spec.nodeName) throw new UsageError(`no container of ${target} is running`);

      // A mirror pod's UID differs from the UID of its static pod.
      const uid =
        pod.metadata.annotations?.["kubernetes.io/config.mirror"] ?? pod.metadata.uid ?? "";
      const message = await actOnPod(await this.hosts.find(pod.spec.nodeName), uid, target, action);
      return { components: [], message, atMs };
    }

    const found = await this.view.findTarget(target);
    if (found.kind === "unknown") throw new UsageError(found.why);
    if (found.kind === "node") {
      throw new UsageError(`${found.name} is a separate host: power it off or on there`);
    }

    const reply = await actOnComponents(this.hosts.all(), found.components, action);
    return { ...reply, atMs };
  }
}
