import { existsSync } from "node:fs";
import type { KubeObject } from "@flotilla/api";
import { Steps } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { actOnPod } from "@flotilla/control/nodes.ts";
import {
  type DashboardDeps,
  type DashboardOptions,
  DashboardServer,
  follow,
} from "@flotilla/dashboard-server";
import type { Key } from "@flotilla/recording";
import { getLockFile } from "@flotilla/recording/drill-api.ts";
import type { LifecycleAction, RunActionReply } from "@flotilla/rpc/control";
import type { Cluster } from "../cluster/index.ts";
import { act } from "../faults/index.ts";
import { notOnHollowNode } from "../nodes/index.ts";
import { COLLECTORS } from "./collectors/index.ts";
import type { DashboardDaemon } from "./daemon.ts";
import { readNodeLog } from "./logs.ts";

export type Dashboard = DashboardServer<Cluster>;

/**
 * Creates a cluster's dashboard. flotillad serves it, not the API server, because it must work
 * while everything else is down.
 */
export function createDashboard(
  deps: DashboardDeps,
  daemon: DashboardDaemon,
  options?: DashboardOptions,
): Dashboard {
  const { clock, layout } = deps;
  const { faults } = daemon;
  const steps = () => new Steps(clock, () => {});

  const actOnRecordedPod = async (
    action: LifecycleAction,
    key: Key<"pod">,
  ): Promise<RunActionReply> => {
    const atMs = clock.now();
    const { live, recording } = dashboard.observer;
    const nodeName = live.get(key)?.node ?? "";
    if (daemon.cluster().hollow.has(nodeName)) throw new UsageError(notOnHollowNode(nodeName));

    const node = daemon.cluster().node(nodeName);
    // The recording has the pod even if all API servers are down.
    const pod = (await recording.object(key, atMs)) as KubeObject | undefined;
    if (!node || !pod) {
      throw new UsageError(
        `there is no pod "${key.slice("pod/".length)}" on any node; see: kubectl get pods -A`,
      );
    }
    return { components: [], message: await actOnPod(node, pod.metadata.uid!, key, action), atMs };
  };

  const dashboard: Dashboard = new DashboardServer(
    { ...deps, isLocked: () => existsSync(getLockFile(layout.state)) },
    {
      name: () => daemon.cluster().spec.name,
      faults,
      stop: (target) => daemon.stop(target, steps()),
      start: (target) => daemon.start(target, 0, steps()),
      act: (action, target) =>
        target.startsWith("pod/")
          ? actOnRecordedPod(action, target as Key<"pod">)
          : act(daemon.cluster(), clock, action, target),
      readLog: (request) => readNodeLog(daemon.cluster(), request),
      checkNodeShell: (node) => daemon.enter(node),
      sockets: {
        labs: (socket, query) => follow(deps, "lab", socket, query),
        drills: (socket, query) => follow(deps, "drill", socket, query),
      },
      collectors: (sources) => COLLECTORS.map((make) => make({ ...sources, faults })),
      cluster: () => daemon.running(),
    },
    options,
  );
  return dashboard;
}
