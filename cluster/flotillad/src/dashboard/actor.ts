import type { KubeObject } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import { ACTION_NAMES } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { actOnPod } from "@flotilla/control/nodes.ts";
import type { Key, LiveTable, Recording } from "@flotilla/recording";
import type { LifecycleAction, RunActionReply } from "@flotilla/rpc/control";
import { act } from "../faults/index.ts";
import { notOnHollowNode } from "../nodes/index.ts";
import type { DashboardDaemon } from "./daemon.ts";

export interface ActorDeps {
  clock: Clock;
  daemon: DashboardDaemon;
  live: LiveTable;
  recording: Recording;
  /** Called before each action, so that its first effects are recorded. */
  beforeAction(): void;
}

/**
 * Kills, pauses, resumes and restarts targets for both the CLI and the dashboard, and records that
 * on the dashboard's timeline.
 */
export class Actor {
  private readonly deps: ActorDeps;

  constructor(deps: ActorDeps) {
    this.deps = deps;
  }

  /**
   * @param target as `flotilla kill` takes it, such as "etcd@cp1", or "pod/default/web-1"
   * @throws UsageError
   */
  async act(action: LifecycleAction, target: string): Promise<RunActionReply> {
    const { clock, daemon, beforeAction } = this.deps;
    beforeAction();
    if (target.startsWith("pod/")) {
      const atMs = clock.now();
      const message = await this.actOnPod(action, target as Key<"pod">);
      this.record(atMs, action, [target as Key<"pod">]);
      return { components: [], message, atMs };
    }
    const reply = await act(daemon.cluster(), clock, action, target);
    const processKeys = reply.components.map(
      ({ node, component }): Key => `process/${node}/${component}`,
    );
    this.record(reply.atMs, action, processKeys.length > 0 ? processKeys : [`node/${target}`]);
    return reply;
  }

  private record(at: number, action: LifecycleAction, targets: Key[]): void {
    this.deps.live.report({ type: "acted", at, action: ACTION_NAMES[action], targets });
  }

  private async actOnPod(action: LifecycleAction, key: Key<"pod">): Promise<string> {
    const { clock, daemon, live, recording } = this.deps;
    const nodeName = live.get(key)?.node ?? "";
    if (daemon.cluster().hollow.has(nodeName)) throw new UsageError(notOnHollowNode(nodeName));
    const node = daemon.cluster().node(nodeName);
    // The recording has the pod even if all API servers are down.
    const pod = (await recording.object(key, clock.now())) as KubeObject | undefined;
    if (!node || !pod)
      throw new UsageError(
        `there is no pod "${key.slice("pod/".length)}" on any node; see: kubectl get pods -A`,
      );
    return actOnPod(node, pod.metadata.uid!, key, action);
  }
}
