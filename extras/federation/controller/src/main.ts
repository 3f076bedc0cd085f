import { readFileSync } from "node:fs";
import os from "node:os";
import { uuid } from "@flotilla/base";
import {
  createClient,
  electionConfig,
  leaderElectionFlags,
  loadKubeconfig,
} from "@flotilla/client";
import { restDeps } from "@flotilla/client/rest/call.ts";
import { discoverKinds } from "@flotilla/client/rest/discovery.ts";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import { eventLoopCheck, type FlagSpecs, runMain, serveHealth } from "@flotilla/process";
import { createFederation } from "./app.ts";
import { defaultConfig } from "./context.ts";
import { connectRest } from "./members/access.ts";

const FLAGS = {
  kubeconfig: {
    type: "string",
    default: "",
    help: "path to the kubeconfig with which to reach the API of the federation",
  },
  "cluster-status-update-frequency": {
    type: "duration",
    default: defaultConfig.clusterStatusUpdateFrequencyMs,
    help: "how often each cluster's health is checked",
  },
  "cluster-failure-threshold": {
    type: "duration",
    default: defaultConfig.clusterFailureThresholdMs,
    help: "how long a cluster must fail before it counts as not ready",
  },
  "cluster-success-threshold": {
    type: "duration",
    default: defaultConfig.clusterSuccessThresholdMs,
    help: "how long a cluster that wasn't ready must work before it counts as ready",
  },
  "bind-address": { type: "string", default: "127.0.0.1", help: "address of /healthz" },
  "healthz-port": { type: "int", default: 10357, help: "port of /healthz over http; 0: none" },
  ...leaderElectionFlags("federation"),
} satisfies FlagSpecs;

const readFile = (path: string) => readFileSync(path, "utf8");

await runMain(
  "federation",
  "Propagates objects to member clusters, and aggregates their status.",
  FLAGS,
  async (flags, deps) => {
    const config = { ...loadKubeconfig(flags.kubeconfig, readFile), userAgent: "federation" };
    const client = createClient({ ...deps, readFile }, config);
    const http = createNodeHttp(config.server, config.tls);
    const rest = restDeps({ ...deps, readFile, http }, config);

    const federation = createFederation(
      {
        ...deps,
        client,
        kinds: () => discoverKinds(rest),
        connect: (member) => connectRest(deps.clock, member),
      },
      {
        clusterStatusUpdateFrequencyMs: flags["cluster-status-update-frequency"],
        clusterFailureThresholdMs: flags["cluster-failure-threshold"],
        clusterSuccessThresholdMs: flags["cluster-success-threshold"],
      },
    );

    const eventLoop = eventLoopCheck(deps.clock);
    const port = flags["healthz-port"];
    const healthServer = port
      ? await serveHealth(flags["bind-address"], port, () => [eventLoop, ...federation.checks()])
      : undefined;

    const running = federation.start(
      electionConfig(flags, `${os.hostname()}_${uuid(deps.random)}`),
    );
    return {
      async stop() {
        healthServer?.close();
        await running.stop();
        client.close();
        http.close();
      },
    };
  },
);
