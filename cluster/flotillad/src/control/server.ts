import { rmSync } from "node:fs";
import type { Layout } from "@flotilla/cluster-spec";
import type { DashboardOptions } from "@flotilla/dashboard-server";
import type { Component } from "@flotilla/process";
import { bind, startServer } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import { Daemon, type DaemonDeps } from "../daemon/index.ts";
import { createDashboard, type Dashboard } from "../dashboard/index.ts";
import { flotilladHandlers } from "./service.ts";

export interface Flotillad extends Component {
  daemon: Daemon;
  dashboard: Dashboard;
}

/**
 * Resumes the cluster in the state directory, if there is one, and serves its control API and
 * dashboard.
 */
export async function serveCluster(
  layout: Layout,
  deps: DaemonDeps,
  dashboardOptions?: DashboardOptions,
): Promise<Flotillad> {
  rmSync(layout.controlSocket, { force: true }); // left behind by a flotillad that crashed
  const daemon = new Daemon(layout, deps);
  const dashboard = createDashboard({ ...deps, layout }, daemon, dashboardOptions);
  await daemon.connected();
  await dashboard.open();
  const resumed = daemon.resume();
  void resumed.then(() => daemon.watchDisks());
  void resumed.then(() => daemon.followKubeadm());
  void daemon.limitDisks();
  const server = await startServer({
    address: `unix:${layout.controlSocket}`,
    services: [bind(ControlService, flotilladHandlers(daemon, dashboard))],
  });
  deps.log.info("serving", { socket: layout.controlSocket });
  return {
    daemon,
    dashboard,
    async stop() {
      dashboard.close();
      daemon.release();
      await resumed;
      await server.stop(500);
    },
  };
}
