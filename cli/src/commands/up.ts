import { resolve } from "node:path";
import { removeUnusedBuild } from "@flotilla/cluster-client/cluster-build.ts";
import { requireClusterFormat } from "@flotilla/cluster-client/cluster-format.ts";
import { display } from "@flotilla/cluster-client/command-context.ts";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { addContext } from "@flotilla/cluster-client/context-files.ts";
import { ConsentError, type Control, ControlError } from "@flotilla/cluster-client/control.ts";
import { clusterExists, waitForDaemonExit } from "@flotilla/cluster-client/daemon.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { currentContextIn } from "@flotilla/cluster-client/kubeconfig-file.ts";
import {
  type CommonOptions,
  readSettings,
  type Settings,
} from "@flotilla/cluster-client/settings.ts";
import { removeAbandonedClusters } from "@flotilla/cluster-client/temporary-cluster.ts";
import type { ClusterFlags } from "@flotilla/cluster-spec/gen/fields.ts";
import { common, count, DISCARD_HELP } from "@flotilla/portable-commands/common.ts";
import { ControlService } from "@flotilla/rpc/control";
import type { Command } from "commander";
import { groupOptions } from "../help.ts";
import { addClusterFlags } from "./cluster-flags.ts";
import { buildClusterRequest, type ConfigFile, readConfigFile } from "./cluster-request.ts";
import { kubeadmSteps, nextSteps } from "./next-steps.ts";
import { noteOtherBuild, updateBuild } from "./update-build.ts";

const DEFAULT_TIMEOUT_SECONDS = 120;

/** The headings of `up --help`, with their flags. */
const OPTION_GROUPS = {
  "Size:": ["workers", "control-planes", "hollow-nodes", "cpus", "memory", "disk-size"],
  "Kind of cluster:": ["config", "from", "runtime", "upstream", "failover", "blank"],
  "Networking:": ["api-port", "services-port", "node-ports", "registry", "proxy-mode"],
  "Component settings:": [
    "feature-gates",
    "etcd-flag",
    "apiserver-flag",
    "controller-manager-flag",
    "scheduler-flag",
    "kubelet-flag",
    "kube-proxy-flag",
    "load-balancer-flag",
    "tracing",
    "grpc-transport",
  ],
  "Starting and updating:": [
    "timeout",
    "update-build",
    "no-install",
    "allow-host-access",
    "discard",
  ],
  "Experimental:": ["cloud", "federation"],
};

interface UpOptions extends CommonOptions, ClusterFlags {
  config?: string;
  from?: string;
  allowHostAccess?: boolean;
  updateBuild?: boolean;
  discard?: boolean;
  /** How long to wait for the cluster, in seconds. */
  timeout?: number;
}

/** Adds the command `up`. */
export function upCommand(program: Command, context: Context): void {
  const command = addClusterFlags(common(program.command("up")))
    .summary("Create or update a cluster (idempotent)")
    .description(
      "Creates or updates a cluster, waits until every node is Ready and cluster DNS responds, and adds it to your kubeconfig.",
    )
    .option(
      "--config <file>",
      "a cluster file (kind: Cluster): nodes, labels, taints, mounts, ports, flags, networking; - reads it from stdin",
    )
    .option(
      "--from <file>",
      "create the cluster as a clone of an exported snapshot (see `snapshot export`)",
    )
    .option(
      "--allow-host-access",
      "don't ask before mounting the host's files that the cluster file names. With --from, also trust the snapshot with privileged pods, flags and edited node files",
    )
    .option(
      "--update-build",
      "restart an existing cluster with this command's build of Flotilla, keeping its data",
    )
    .option(
      "--no-install",
      "don't install missing system packages with apt-get when run as root (or set FLOTILLA_NO_INSTALL=1)",
    )
    .option("--discard", DISCARD_HELP)
    .option(
      "--timeout <seconds>",
      "how long to wait for the cluster",
      count(1, 86_400),
      DEFAULT_TIMEOUT_SECONDS,
    )
    .action((options) => up(context, options));
  groupOptions(command, OPTION_GROUPS);
}

/** Runs `flotilla up`, and resolves when the cluster is ready. */
export async function up(context: Context, options: UpOptions): Promise<void> {
  const file = options.config === undefined ? undefined : readConfigFile(options.config);
  await upWithConsent(context, { ...options, name: options.name ?? file?.name }, file);
}

/** Runs `up`. If a file needs access to the host, it asks the user, and then runs it again. */
async function upWithConsent(
  context: Context,
  options: UpOptions,
  clusterFile: ConfigFile | undefined,
): Promise<void> {
  const settings = readSettings(options, context.hostEnv);
  try {
    await createOrUpdate(context, settings, options, clusterFile);
  } catch (error) {
    const isNew = !clusterExists(settings);
    if (isNew && error instanceof ControlError) await removeUnusedBuild(settings);
    if (!(error instanceof ConsentError)) throw error;

    const question = options.from ? "Allow this, and privileged pods?" : "Allow this?";
    if (!(await context.hostEnv.confirm?.(question))) throw error;
    // flotillad exits if it couldn't create its cluster. Wait for that, so that the retry starts a
    // new one.
    if (isNew) await waitForDaemonExit(settings, context.clock);
    await upWithConsent(context, { ...options, allowHostAccess: true }, clusterFile);
  }
}

/**
 * Has flotillad create, clone or update the cluster, adds the cluster to the kubeconfig, and prints
 * the result.
 */
async function createOrUpdate(
  context: Context,
  target: Settings,
  options: UpOptions,
  clusterFile: ConfigFile | undefined,
): Promise<void> {
  if (options.federation && process.getuid?.() !== 0) {
    throw new UsageError(
      "--federation needs root: without it, clusters on the same host can't reach each other",
    );
  }

  const { name } = target;
  const cluster = buildClusterRequest(context, { ...options, name }, clusterFile);
  const composeCluster = context.hostEnv.daemonFlags?.["FLOTILLAD_COMPOSE_CLUSTER"];
  if (composeCluster && name !== composeCluster && !clusterExists(target)) {
    throw new UsageError(
      `a Compose project has one cluster, because it only publishes the ports of that one. For another ordinary cluster, start a second project (docs/guides/docker.md#several-clusters). For a lab or a cluster file, use a container without Compose (docs/guides/docker.md#clusters-that-compose-cant-run)`,
    );
  }

  context.selected.flags = target.selectionFlags;
  requireClusterFormat(target, context.hostEnv);

  await removeAbandonedClusters(context, target);
  if (options.updateBuild) {
    await updateBuild(context, target);
  } else {
    noteOtherBuild(context, target);
  }

  // `withControl` reads the settings again, since they depend on which clusters still exist.
  await withControl(
    context,
    options,
    async ({ control, settings }) => {
      const startMs = context.clock.monotonic();
      const whenToSelectContext = clusterExists(settings) ? "if-added" : "always";
      const timeoutMs = (options.timeout ?? DEFAULT_TIMEOUT_SECONDS) * 1000;
      const request = { cluster, timeoutMs, discard: options.discard };
      const call = options.from
        ? control.callWithProgress(
            ControlService.clone,
            { ...request, path: resolve(options.from) },
            display(context),
          )
        : control.callWithProgress(ControlService.up, request, display(context));
      const failure: Error | undefined = await call.catch((error) => error);
      if (failure instanceof ConsentError || (failure && !clusterExists(settings))) throw failure;

      // The kubeconfig is also written if some nodes did not become ready in time, because the user
      // needs kubectl to find out why.
      const kubeconfig = await control.call(ControlService.kubeconfig, {}).catch(async (error) => {
        if (failure) throw failure;
        const { config } = await control.call(ControlService.status, {});
        if (!config?.blank) throw error;
      });
      // Blank nodes have no kubeconfig until the user runs kubeadm.
      if (!kubeconfig) return printBlankNodes(context, control, settings);

      const kubeconfigFile = await addContext(
        context,
        settings,
        kubeconfig.yaml,
        whenToSelectContext,
      );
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
          kubeconfig: kubeconfigFile,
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
        file: kubeconfigFile,
        elapsedSeconds,
        services,
        page: dashboardUrl,
        isCurrent: currentContextIn(settings.kubeconfigFiles) === kubeconfig.context,
        isFederation: options.federation === true,
      };
      context.print(nextSteps(started, context.hostEnv.command, context.hostEnv.removal));
    },
    { create: true },
  );
}

/**
 * Prints the result of `up` for blank nodes, which have no cluster and no kubeconfig until the user
 * runs kubeadm on them.
 */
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
