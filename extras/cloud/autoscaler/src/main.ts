import { readFileSync } from "node:fs";
import os from "node:os";
import { uuid } from "@flotilla/base";
import {
  createClient,
  electionConfig,
  inClusterConfig,
  leaderElectionFlags,
  loadKubeconfig,
} from "@flotilla/client";
import { eventLoopCheck, type FlagSpecs, healthPage, runMain, servePages } from "@flotilla/process";
import { createAutoscaler, defaultConfig } from "./app.ts";
import { connectProvider } from "./provider.ts";

const FLAGS = {
  kubeconfig: {
    type: "string",
    default: "",
    help: "path to the kubeconfig; empty: the pod's own service account",
  },
  kubernetes: {
    type: "string",
    default: "https://10.96.0.1",
    help: "API server, where no kubeconfig is given",
  },
  "cloud-provider": {
    type: "string",
    default: "externalgrpc",
    oneOf: ["externalgrpc"],
    help: "how to reach the cloud",
  },
  "cloud-config": {
    type: "string",
    default: "",
    help: "path to a YAML file with address, key, cert and cacert of the cloud's gRPC service",
  },
  "scan-interval": {
    type: "duration",
    default: defaultConfig.scanIntervalMs,
    help: "how often the cluster is reevaluated for scale-up or scale-down",
  },
  "scale-down-enabled": { type: "bool", default: true, help: "whether nodes may be removed" },
  "scale-down-delay-after-add": {
    type: "duration",
    default: defaultConfig.scaleDownDelayAfterAddMs,
    help: "how long after a node was added nodes may be removed again",
  },
  "scale-down-unneeded-time": {
    type: "duration",
    default: defaultConfig.scaleDownUnneededTimeMs,
    help: "how long a node must have been unneeded before it is removed",
  },
  "scale-down-utilization-threshold": {
    type: "float",
    default: defaultConfig.scaleDownUtilizationThreshold,
    help: "ratio of requests to allocatable resources below which a node can be removed",
  },
  address: { type: "string", default: ":8085", help: "address and port of /health-check" },
  ...leaderElectionFlags("cluster-autoscaler"),
} satisfies FlagSpecs;

const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
const readFile = (path: string) => readFileSync(path, "utf8");

await runMain(
  "cluster-autoscaler",
  "Adds nodes for unschedulable pods, and removes unneeded nodes.",
  FLAGS,
  async (flags, deps) => {
    const access = flags.kubeconfig
      ? loadKubeconfig(flags.kubeconfig, readFile)
      : inClusterConfig(
          { readFile },
          {
            server: flags.kubernetes,
            caFile: `${SERVICE_ACCOUNT}/ca.crt`,
            tokenFile: `${SERVICE_ACCOUNT}/token`,
          },
        );

    const client = createClient(
      { ...deps, readFile },
      { ...access, userAgent: "cluster-autoscaler" },
    );
    const provider = connectProvider(flags["cloud-config"], deps.clock);

    const autoscaler = createAutoscaler(
      { ...deps, client, provider },
      {
        scanIntervalMs: flags["scan-interval"],
        scaleDownEnabled: flags["scale-down-enabled"],
        scaleDownDelayAfterAddMs: flags["scale-down-delay-after-add"],
        scaleDownUnneededTimeMs: flags["scale-down-unneeded-time"],
        scaleDownUtilizationThreshold: flags["scale-down-utilization-threshold"],
      },
    );
    const running = autoscaler.start(
      electionConfig(flags, `${os.hostname()}_${uuid(deps.random)}`),
    );

    const at = flags.address.lastIndexOf(":");
    const eventLoop = eventLoopCheck(deps.clock);
    const healthServer = await servePages(
      flags.address.slice(0, at) || undefined,
      Number(flags.address.slice(at + 1)),
      async (path) =>
        path === "/health-check"
          ? healthPage("/healthz", [eventLoop, ...autoscaler.checks()], new URLSearchParams())
          : undefined,
    );

    return {
      async stop() {
        healthServer.close();
        await running.stop();
        provider.close();
        client.close();
      },
    };
  },
);
