import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type ClientConfig,
  configureComponent,
  createClient,
  createInformerFactory,
  loadKubeconfig,
  readRateLimit,
  withRateLimit,
} from "@flotilla/client";
import { type Component, type MainDeps, runMain } from "@flotilla/process";
import { RestClientMetrics } from "@flotilla/process/client-metrics.ts";
import { startTraced } from "@flotilla/tracing";
import { settingsOfPairs } from "@flotilla/tracing/settings.ts";
import { createKubelet } from "./app.ts";
import { type BootstrapDeps, bootstrap } from "./bootstrap/bootstrap.ts";
import { loadBootstrapConfig, withRotatedCertificate } from "./bootstrap/credentials.ts";
import { getExpiry, renewCertificate, waitUntilLockedOut } from "./bootstrap/renew.ts";
import { readNodeLimits } from "./cgroups/node-cgroup.ts";
import type { KubeletConfig } from "./config.ts";
import { buildKubeletConfig, type KubeletFlags } from "./configuration/from-flags.ts";
import { withConfigFile } from "./configuration/read.ts";
import { withCpuQuotaCap } from "./cri/cpu-quota-cap.ts";
import { multiplexRuntimes } from "./cri/multiplexer.ts";
import { withOomKillDetection } from "./cri/oom-kill-detection.ts";
import { connectRuntime, type Runtime } from "./cri/runtime.ts";
import { systemExec } from "./exec.ts";
import { KUBELET_FLAGS } from "./flags.ts";
import { systemBindMount } from "./volumes/sub-path-mount.ts";

const readFile = (path: string): string => readFileSync(path, "utf8");

/**
 * Tells the node's agent how long to wait when the node shuts down, as upstream's kubelet tells
 * systemd-logind.
 */
function announceShutdownDelay({ rootDirectory, shutdownSteps }: KubeletConfig, { log }: MainDeps) {
  const file = join(rootDirectory, "shutdown-delay-seconds");
  const seconds = shutdownSteps.reduce((sum, step) => sum + step.periodSeconds, 0);
  try {
    if (seconds > 0) {
      writeFileSync(file, `${seconds}\n`);
    } else {
      rmSync(file, { force: true });
    }
  } catch (error) {
    log.warn("the node may shut down before its pods have terminated", { error });
  }
}

/**
 * Checks that the runtime supports pod-level cgroups.
 * @throws Error unless the runtime creates a cgroup for each pod, as only Flotilla's two do
 */
async function requirePodCgroups(runtime: Runtime): Promise<void> {
  const { runtimeName } = await runtime.version();
  if (runtimeName !== "flotilla-process" && runtimeName !== "docker") {
    throw new Error(`podPidsLimit is not supported with the container runtime ${runtimeName}`);
  }
}

async function obtainCredentials(
  deps: BootstrapDeps,
  flags: KubeletFlags,
  nodeName: string,
): Promise<ClientConfig> {
  const paths = {
    kubeconfig: flags.kubeconfig,
    bootstrapKubeconfig: flags["bootstrap-kubeconfig"],
    certDirectory: flags["cert-dir"],
  };

  const access = paths.bootstrapKubeconfig && loadBootstrapConfig({ ...deps, readFile }, paths);
  if (access) {
    process.once("SIGTERM", () => process.exit(0));
    await bootstrap(deps, access, paths, nodeName, new AbortController().signal);
  }

  const kubeconfig = loadKubeconfig(paths.kubeconfig, readFile);
  return flags["rotate-certificates"]
    ? withRotatedCertificate({ ...deps, readFile }, kubeconfig, paths.certDirectory)
    : kubeconfig;
}

async function start(flags: KubeletFlags, deps: MainDeps): Promise<Component> {
  const config = await buildKubeletConfig(flags, deps);

  const others = Object.entries(flags["runtime-handler-endpoints"]).map(
    ([handler, endpoint]) =>
      [
        handler,
        connectRuntime(endpoint, deps.clock, flags["runtime-request-timeout"], deps.tracer),
      ] as const,
  );
  const main = withOomKillDetection(
    connectRuntime(
      flags["container-runtime-endpoint"],
      deps.clock,
      flags["runtime-request-timeout"],
      deps.tracer,
    ),
    deps.clock,
  );
  if (flags["pod-max-pids"] > 0) await requirePodCgroups(main);
  const runtimes = others.length > 0 ? multiplexRuntimes(main, new Map(others)) : main;

  const cpus = config.nodeCgroup ? readNodeLimits(config.nodeCgroup).cpus : undefined;
  const runtime = cpus ? withCpuQuotaCap(runtimes, cpus) : runtimes;

  const isClusterStarting = () => existsSync(flags["cluster-starting-file"]);
  const clientMetrics = new RestClientMetrics();
  const connect = (client: ClientConfig) =>
    createClient(
      { ...deps, readFile, clientMetrics },
      {
        ...configureComponent(client, flags, { isClusterStarting: isClusterStarting() }),
        userAgent: "kubelet",
      },
    );

  const kubeconfig = flags.kubeconfig
    ? await obtainCredentials({ ...deps, connect }, flags, config.nodeName)
    : undefined;
  const client = kubeconfig && connect(kubeconfig);
  const api = client && {
    client: withRateLimit(client, deps.clock, readRateLimit(flags)),
    unlimitedClient: client,
    informers: createInformerFactory({ ...deps, client }),
  };

  const bindMount = flags["mount-subpaths"] ? systemBindMount : undefined;
  const kubelet = await createKubelet(
    {
      ...deps,
      runtime,
      exec: systemExec,
      bindMount,
      faultfs: flags.faultfs,
      api,
      isClusterStarting,
    },
    config,
  );
  clientMetrics.register(kubelet.metrics.registry);

  announceShutdownDelay(config, deps);
  // Init systems send this signal when the node is shutting down.
  process.on(
    "SIGPWR",
    () => void kubelet.kubelet.shutdownNode().finally(() => process.kill(process.pid, "SIGTERM")),
  );

  const stopped = new AbortController();
  const certificates = { directory: flags["cert-dir"], nodeName: config.nodeName };
  // The supervisor restarts the kubelet. Pods keep running in the meantime.
  const restartIf = (renewed: boolean) => renewed && process.kill(process.pid, "SIGTERM");
  if (client && flags["rotate-certificates"]) {
    const expiresMs = getExpiry(kubeconfig?.tls.cert, deps.log);
    const exitIf = (isLockedOut: boolean) => {
      if (!isLockedOut) return;
      deps.log.error(
        "The currently active client certificate has expired and the server is responsive, exiting.",
      );
      process.exit(1);
    };
    void waitUntilLockedOut(deps, client, { ...certificates, expiresMs }, stopped.signal).then(
      exitIf,
    );

    const onFailure = kubelet.metrics.observeClientCertificate(expiresMs);
    void renewCertificate({ ...deps, onFailure }, client, certificates, stopped.signal).then(
      restartIf,
    );
  }
  if (client && flags["rotate-server-certificates"]) {
    const serving = { ...certificates, servingHosts: [config.nodeName, ...config.nodeIPs] };
    void renewCertificate(deps, client, serving, stopped.signal).then(restartIf);
  }

  return {
    async stop() {
      stopped.abort();
      await kubelet.stop();
      client?.close();
    },
  };
}

await runMain(
  "kubelet",
  "The kubelet runs the pods of one node.",
  KUBELET_FLAGS,
  (flags, deps) =>
    startTraced(
      deps,
      { name: "kubelet", instance: flags["hostname-override"] },
      settingsOfPairs(flags.tracing),
      (deps) => start(flags, deps),
    ),
  (argv) => withConfigFile(argv, readFile),
);
