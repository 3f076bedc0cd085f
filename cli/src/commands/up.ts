import { resolve } from "node:path";
import { removeUnusedBuild } from "@flotilla/cluster-client/cluster-build.ts";
import { display } from "@flotilla/cluster-client/command-context.ts";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { addContext } from "@flotilla/cluster-client/context-files.ts";
import { ConsentError, type Control, ControlError } from "@flotilla/cluster-client/control.ts";
import { clusterExists, waitForDaemonExit } from "@flotilla/cluster-client/daemon.ts";
import {
  DEFAULT_DOCKER_ENDPOINT,
  dockerEndpoint,
} from "@flotilla/cluster-client/docker-context.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { currentContextIn } from "@flotilla/cluster-client/kubeconfig-file.ts";
import { readSettings, type Settings } from "@flotilla/cluster-client/settings.ts";
import { removeAbandonedClusters } from "@flotilla/cluster-client/temporary-cluster.ts";
import { resolveSource } from "@flotilla/cluster-spec/releases.ts";
import { common, count, DISCARD_HELP } from "@flotilla/portable-commands/common.ts";
import { ControlService } from "@flotilla/rpc/control";
import { type Command, Option } from "commander";
import {
  type ConfigFile,
  componentChanges,
  componentOptions,
  readConfigFile,
} from "./component-options.ts";
import { kubeadmSteps, nextSteps } from "./next-steps.ts";
import { noteOtherBuild, updateBuild } from "./update-build.ts";

export const runtimeOption = (): Option =>
  new Option(
    "--runtime <runtime>",
    "container runtime (default: docker if available, otherwise process)",
  ).choices(["docker", "process", "containerd"]);

/** Adds the command `up` with its options. `buildUpConfig` converts them for flotillad. */
export function upCommand(program: Command, context: Context): void {
  componentOptions(common(program.command("up")))
    .summary("Create or update a cluster (idempotent)")
    .description(
      "Creates or updates a cluster, waits until every node is Ready and cluster DNS responds, and adds it to your kubeconfig.",
    )
    .option("--workers <n>", "number of worker nodes (default: 3)", count(0, 179))
    .option(
      "--hollow-nodes <n>",
      "number of hollow nodes, which have real kubelets but run no processes (default: 0)",
      count(0, 8192),
    )
    .option(
      "--control-planes <n>",
      "number of control plane nodes, preferably odd (default: 3)",
      count(1, 7),
    )
    .option("--blank", "start the nodes without a cluster, to run kubeadm init and join on them")
    .option(
      "--from <file>",
      "create the cluster as a clone of an exported snapshot (see `snapshot export`)",
      (file: string) => resolve(file),
    )
    .option(
      "--allow-host-access",
      "don't ask before mounting the host's files that the cluster file names. With --from, also trust the snapshot with privileged pods, flags and edited node files",
    )
    .option(
      "--update-build",
      "restart an existing cluster with this command's build of Flotilla, keeping its data",
    )
    .addOption(runtimeOption())
    .addOption(
      new Option(
        "--driver <driver>",
        "how nodes are isolated: a network namespace; for containers see docker-compose.yml",
      )
        .choices(["netns", "compose"])
        .default("netns"),
    )
    .addOption(
      new Option(
        "--failover <speed>",
        "fast: shorter elections, leases and node timeouts than upstream's, and retries in kube-proxy",
      ).choices(["default", "fast"]),
    )
    .option(
      "--cpus <quantity>",
      "CPUs of each node, such as 2 or 500m, or no-limit (default: those of the host)",
    )
    .option(
      "--memory <quantity>",
      "memory of each node, such as 2Gi, or no-limit (default: that of the host)",
    )
    .option(
      "--disk-size <quantity>",
      "disk size of each node, such as 10Gi (default: the host's free space, up to 100Gi)",
    )
    .option(
      "--upstream <version|directory>",
      "run upstream's etcd, control plane and kube-proxy: the official images of a version such as 1.34.3, or a directory of binaries, which may include the kubelet and kubeadm",
      (source: string) => source && resolveSource(source, "."),
    )
    .addOption(
      new Option(
        "--grpc-transport <name>",
        "gRPC transport for etcd and the API server (default: builtin, which is faster)",
      ).choices(["builtin", "grpc-js"]),
    )
    .option(
      "--cloud [zones]",
      "experimental: run in a simulated cloud with these zones (default: eu-1a,eu-1b,eu-1c), which has load balancers, volumes and node groups",
    )
    .option(
      "--federation",
      "experimental: run no pods here, and distribute objects to other clusters (see `federation join`)",
    )
    .option(
      "--tracing [endpoint]",
      "send OpenTelemetry traces to this OTLP collector (default: host.flotilla.internal:4317, on this host), or off",
    )
    .option(
      "--api-port <port>",
      "port of the API on 127.0.0.1 (default: 6443, or the next free one)",
      count(1, 65535),
    )
    .option(
      "--services-port <port>",
      "port on 127.0.0.1 that proxies to all Services and Ingresses (default: 7080, or the next free one)",
      count(1, 65535),
    )
    .option(
      "--registry [port]",
      "run an image registry on this port of 127.0.0.1 (default: 5001), or off",
    )
    .option(
      "--node-ports <range>",
      "publish these TCP NodePorts on 127.0.0.1, such as 30080 or 30080-30082, or off",
    )
    .option(
      "--no-install",
      "don't install missing system packages with apt-get when run as root (or set FLOTILLA_NO_INSTALL=1)",
    )
    .option("--discard", DISCARD_HELP)
    .option("--timeout <seconds>", "how long to wait for the cluster", count(1, 86_400), 120)
    .action((options) => {
      const file = options.config === undefined ? undefined : readConfigFile(options.config);
      return upWithConsent(context, { ...options, name: options.name ?? file?.name }, file);
    });
}

/** Parses the optional value of `--cloud`. */
const zonesOf = (cloud: string | true | undefined): string[] =>
  cloud === undefined
    ? []
    : (cloud === true ? "eu-1a,eu-1b,eu-1c" : cloud).split(",").map((zone) => zone.trim());

/**
 * Converts the options of the command line into the configuration that flotillad expects. A new
 * option gets a field here.
 */
export function buildUpConfig(
  context: Context,
  clusterName: string,
  // biome-ignore lint/suspicious/noExplicitAny: commander's options have no static types
  options: any,
  clusterFile: ConfigFile | undefined,
) {
  return {
    name: clusterName,
    controlPlanes: options.controlPlanes ?? 0,
    workers: options.workers ?? -1,
    ...(options.hollowNodes !== undefined && { hollowNodes: options.hollowNodes }),
    runtime: options.runtime ?? "",
    failover: options.failover ?? "",
    apiPort: options.apiPort ?? 0,
    servicesPort: options.servicesPort ?? 0,
    registry: options.registry === true ? "on" : (options.registry ?? ""),
    nodePorts: options.nodePorts ?? "",
    noInstall: context.hostEnv.noInstall === true,
    isolated: false,
    allowedEgress: [],
    upstream: options.upstream ?? "",
    grpcTransport: options.grpcTransport ?? "",
    tracing: options.tracing === true ? "on" : (options.tracing ?? ""),
    dockerEndpoint:
      (options.runtime ?? "docker") === "docker"
        ? dockerEndpoint(context.hostEnv)
        : DEFAULT_DOCKER_ENDPOINT,
    configFile: clusterFile?.text ?? "",
    configDir: clusterFile?.dir ?? "",
    cloudZones: zonesOf(options.cloud),
    federation: options.federation === true,
    blank: options.blank === true,
    allowHostAccess: options.allowHostAccess === true,
    nodeResources: {
      ...(options.cpus && { cpu: options.cpus }),
      ...(options.memory && { memory: options.memory }),
      ...(options.diskSize && { disk: options.diskSize }),
    },
    flags: componentChanges(options),
  };
}

/** Runs `up`. If a file needs access to the host, it asks the user, and then runs it again. */
async function upWithConsent(...[context, options, clusterFile]: Parameters<typeof up>) {
  const settings = readSettings(options, context.hostEnv);
  try {
    await up(context, options, clusterFile);
  } catch (error) {
    const isNew = !clusterExists(settings);
    if (isNew && error instanceof ControlError) await removeUnusedBuild(settings);
    if (!(error instanceof ConsentError)) throw error;

    const question = options.from ? "Allow this, and privileged pods?" : "Allow this?";
    if (!(await context.hostEnv.confirm?.(question))) throw error;
    // A flotillad without a cluster exits.
    if (isNew) await waitForDaemonExit(settings, context.clock);
    await upWithConsent(context, { ...options, allowHostAccess: true }, clusterFile);
  }
}

async function up(
  context: Context,
  // biome-ignore lint/suspicious/noExplicitAny: commander's options have no static types
  options: any,
  clusterFile: ConfigFile | undefined,
): Promise<void> {
  if (options.driver === "compose") {
    throw new UsageError(
      "--driver compose: Docker Compose itself starts those nodes, with: npm run build -- image && docker-compose up -d",
    );
  }
  if (options.federation && process.getuid?.() !== 0) {
    throw new UsageError(
      "--federation needs root: without it, clusters on the same host can't reach each other",
    );
  }
  if (options.blank && options.from) throw new UsageError("--blank can't be combined with --from");

  const config = buildUpConfig(
    context,
    readSettings(options, context.hostEnv).name,
    options,
    clusterFile,
  );
  const composeCluster = context.hostEnv.daemonFlags?.["FLOTILLAD_COMPOSE_CLUSTER"];
  if (
    composeCluster &&
    config.name !== composeCluster &&
    !clusterExists(readSettings(options, context.hostEnv))
  ) {
    throw new UsageError(
      `a Compose project has one cluster, because it only publishes the ports of that one. For another, start a second project on the host, with other ports in ${config.name}.env (see docs/guides/docker.md): docker compose -p ${config.name} --env-file ${config.name}.env up --wait`,
    );
  }

  await removeAbandonedClusters(context, readSettings(options, context.hostEnv));
  if (options.updateBuild) {
    await updateBuild(context, readSettings(options, context.hostEnv));
  } else {
    noteOtherBuild(context, readSettings(options, context.hostEnv));
  }

  await withControl(
    context,
    options,
    async ({ control, settings }) => {
      const startMs = context.clock.monotonic();
      const selection = clusterExists(settings) ? "if-added" : "always";
      const request = { config, timeoutMs: options.timeout * 1000, discard: options.discard };
      const call = options.from
        ? control.callWithProgress(
            ControlService.clone,
            { ...request, path: options.from },
            display(context),
          )
        : control.callWithProgress(ControlService.up, request, display(context));
      const failure = await call.catch((error) => error);
      if (failure instanceof ConsentError || (failure && !clusterExists(settings))) throw failure;

      // The kubeconfig is also written if some nodes did not become ready in time, because the user
      // needs kubectl to find out why.
      const kubeconfig = await control.call(ControlService.kubeconfig, {}).catch(async (error) => {
        if (failure) throw failure;
        const { config } = await control.call(ControlService.status, {});
        if (!config?.blank) throw error;
      });
      if (!kubeconfig) return printBlankNodes(context, control, settings);

      const file = await addContext(context, settings, kubeconfig.yaml, selection);
      if (failure) throw failure;

      const elapsedSeconds = (context.clock.monotonic() - startMs) / 1000;
      // Users may have removed the proxy for Ingresses.
      const ingress = { namespace: "kube-system", name: "ingress", colocated: false };
      const { urls } = await control.call(ControlService.serviceUrl, ingress).catch((error) => {
        if (!(error instanceof ControlError)) throw error;
        return { urls: [] };
      });
      const { url: dashboardUrl, servicesUrl: services } = await control.call(
        ControlService.dashboard,
        { once: false },
      );

      if (settings.output === "json") {
        const result = {
          name: settings.name,
          context: kubeconfig.context,
          server: kubeconfig.server,
          kubeconfig: file,
          ingress: urls[0],
          services,
          page: dashboardUrl,
          elapsedSeconds: Number(elapsedSeconds.toFixed(2)),
        };
        context.print(`${JSON.stringify(result, null, 2)}\n`);
        return;
      }

      const started = {
        name: settings.name,
        selectionFlags: settings.selectionFlags,
        kubeconfig,
        file,
        elapsedSeconds,
        services,
        page: dashboardUrl,
        isCurrent: currentContextIn(settings.kubeconfigFiles) === kubeconfig.context,
        isFederation: options.federation === true,
      };
      context.print(nextSteps(started, context.hostEnv.command, context.hostEnv.removal));
    },
    true,
  );
}

/** Reports nodes that have no cluster, and so no kubeconfig. */
async function printBlankNodes(
  context: Context,
  control: Control,
  settings: Settings,
): Promise<void> {
  const { nodes, config } = await control.call(ControlService.status, {});
  const { url: page } = await control.call(ControlService.dashboard, { once: false });
  const result = { name: settings.name, nodes, page, upstream: config?.upstream };

  context.print(
    settings.output === "json"
      ? `${JSON.stringify(result, null, 2)}\n`
      : kubeadmSteps({ ...settings, ...result }, context.hostEnv.command, context.hostEnv.removal),
  );
}
