import { rmSync } from "node:fs";
import type { Layout } from "@flotilla/cluster-spec";
import type { LivePageOptions } from "@flotilla/dashboard-server";
import type { Component } from "@flotilla/process";
import { bind, startServer } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import { Daemon, type DaemonPorts } from "../daemon/index.ts";
import { LivePage } from "../dashboard/index.ts";
import { flotilladHandlers } from "./service.ts";

export interface Flotillad extends Component {
  daemon: Daemon;
  page: LivePage;
}

/** Brings back the cluster that is described in its folder, if there is one, and serves its commands and its live page. */
export async function serveCluster(layout: Layout, ports: DaemonPorts, pageOptions?: LivePageOptions): Promise<Flotillad> {
  rmSync(layout.controlSocket, { force: true }); // left behind by a flotillad that has died
  const daemon = new Daemon(layout, ports);
  const page = new LivePage(layout, daemon, ports.install, ports, pageOptions);
  await page.open();
  const resumed = daemon.resume();
  const server = await startServer({
    address: `unix:${layout.controlSocket}`,
    services: [bind(ControlService, flotilladHandlers(daemon, page))],
  });
  ports.log.info("serving", { socket: layout.controlSocket });
  return {
    daemon,
    page,
    async stop() {
      page.close();
      daemon.release();
      await resumed;
      await server.stop(500);
    },
  };
}
