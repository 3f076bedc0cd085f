import { readFileSync } from "node:fs";
import os from "node:os";
import { uuid } from "@flotilla/base";
import {
  createClient,
  electionConfig,
  leaderElectionFlags,
  loadKubeconfig,
} from "@flotilla/client";
import { CloudClient, PROVIDER } from "@flotilla/cloud-api";
import { eventLoopCheck, type FlagSpecs, runMain, serveHealth } from "@flotilla/process";
import { createCloudManager } from "./app.ts";
import { defaultConfig } from "./context.ts";

const FLAGS = {
  kubeconfig: {
    type: "string",
    default: "",
    help: "path to the kubeconfig with which to reach the API server",
  },
  "cloud-provider": {
    type: "string",
    default: PROVIDER,
    oneOf: [PROVIDER],
    help: "name of the cloud",
  },
  "cloud-config": {
    type: "string",
    default: "",
    isFile: true,
    help: 'path to a JSON file with the address of the cloud\'s API, and the token for it: {"url": …, "token": …}',
  },
  "cluster-name": {
    type: "string",
    default: defaultConfig.clusterName,
    help: "name of the cluster",
  },
  controllers: {
    type: "list",
    default: [],
    help: "controllers to run: '*' for all, 'foo' to add one, '-foo' to leave one out (default *)",
  },
  "node-monitor-period": {
    type: "duration",
    default: defaultConfig.nodeMonitorPeriodMs,
    help: "how often nodes that aren't ready are compared with the cloud",
  },
  "node-status-update-frequency": {
    type: "duration",
    default: defaultConfig.nodeStatusUpdateFrequencyMs,
    help: "how often nodes' addresses are compared with the cloud",
  },
  "route-reconciliation-period": {
    type: "duration",
    default: defaultConfig.routeReconciliationPeriodMs,
    help: "how often the routes to pods are compared with the nodes",
  },
  "concurrent-service-syncs": {
    type: "int",
    default: defaultConfig.concurrentServiceSyncs,
    help: "number of services that are synced concurrently",
  },
  "bind-address": { type: "string", default: "127.0.0.1", help: "address of /healthz" },
  "healthz-port": { type: "int", default: 10258, help: "port of /healthz over http; 0: none" },
  ...leaderElectionFlags("cloud-controller-manager"),
} satisfies FlagSpecs;

const readFile = (path: string) => readFileSync(path, "utf8");

await runMain(
  "cloud-controller-manager",
  "Runs the cloud-specific controllers for nodes, routes, load balancers and volumes.",
  FLAGS,
  async (flags, deps) => {
    const client = createClient(
      { ...deps, readFile },
      { ...loadKubeconfig(flags.kubeconfig, readFile), userAgent: "cloud-controller-manager" },
    );

    const cloud = new CloudClient(
      JSON.parse(readFile(flags["cloud-config"])) as { url: string; token: string },
    );
    const manager = createCloudManager(
      { ...deps, client, cloud },
      {
        controllers: flags.controllers.length > 0 ? flags.controllers : ["*"],
        clusterName: flags["cluster-name"],
        nodeMonitorPeriodMs: flags["node-monitor-period"],
        nodeStatusUpdateFrequencyMs: flags["node-status-update-frequency"],
        routeReconciliationPeriodMs: flags["route-reconciliation-period"],
        concurrentServiceSyncs: flags["concurrent-service-syncs"],
      },
    );

    const eventLoop = eventLoopCheck(deps.clock);
    const port = flags["healthz-port"];
    const healthServer = port
      ? await serveHealth(flags["bind-address"], port, () => [eventLoop, ...manager.checks()])
      : undefined;

    const running = manager.start(electionConfig(flags, `${os.hostname()}_${uuid(deps.random)}`));
    return {
      async stop() {
        healthServer?.close();
        await running.stop();
        client.close();
        cloud.close();
      },
    };
  },
);
