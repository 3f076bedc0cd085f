import { chmodSync, mkdirSync } from "node:fs";
import { basename } from "node:path";
import type { Install, Layout } from "@flotilla/cluster-spec";
import { clusterLayout, SpecError } from "@flotilla/cluster-spec";
import type { Proxies } from "@flotilla/oci";
import type { BaseDeps, Component } from "@flotilla/process";
import type { ClusterRequest } from "@flotilla/rpc/control";
import { createDocker, UserScope } from "@flotilla/supervisor";
import { parseUpRequest, readState, writeState } from "./config/index.ts";
import { followContainers } from "./containers/index.ts";
import { serveCluster } from "./control/index.ts";
import {
  acquireSingletonLock,
  checkCluster,
  createWatchdog,
  planCluster,
  removeCluster,
  singletonLockName,
} from "./daemon/index.ts";
import { checkBuild, type Finding } from "./doctor/index.ts";
import { HostLink, type Uplink, UserModeNetwork } from "./egress/index.ts";
import { ContainerDriver, type Driver, NetnsDriver } from "./nodes/index.ts";

/** The first port that a temporary cluster's dashboard tries. */
const TEMPORARY_DASHBOARD_PORT = 17070;

export interface FlotilladConfig {
  /** Absolute path of the cluster's state directory. */
  stateDir: string;
  install: Install;
  cniBinDir: string;
  /** Path of the file in which `docker login` keeps credentials for registries. */
  dockerConfig: string;
  proxies: Proxies;
  /** The address on which the API and the dashboard listen. */
  bindAddress: string;
  /** The dashboard's port, or 0 for the first free one. */
  dashboardPort: number;
  /**
   * The dashboard's external URL behind a proxy, such as "https://cluster.example.com". It is empty
   * if there is no proxy.
   */
  dashboardUrl: string;
  /** The dashboard's access token. If it is empty, a random token is used. */
  dashboardToken: string;
  /** Whether the nodes are the containers of a Compose project, rather than namespaces. */
  hasContainerNodes: boolean;
  /** The port that Compose publishes for the API, if the nodes are containers. */
  composeApiPort?: number;
  isRoot: boolean;
  /** The command line of this process. The watchdog uses it to restart flotillad after a crash. */
  command: readonly string[];
}

export interface FlotilladDeps extends BaseDeps {
  exit: () => void;
}

/**
 * Deletes the cluster in a state directory.
 * @throws Error that lists the remaining resources
 */
export function deleteCluster(
  deps: BaseDeps,
  config: { stateDir: string; dockerEndpoint: string; isRoot: boolean },
): Promise<void> {
  const layout = clusterLayout(config.stateDir);
  const hostLink = config.isRoot
    ? new HostLink(
        layout.id,
        new NetnsDriver(layout.namespaces, { isRoot: true }, deps).outside().net,
        deps,
      )
    : undefined;
  const docker = (endpoint: string | undefined) =>
    createDocker(endpoint?.startsWith("unix://") ? endpoint : config.dockerEndpoint);
  return removeCluster(layout, { ...deps, hostLink, docker });
}

/**
 * Checks this host for the cluster in a state directory or, if there is none, for the one that
 * `request` would create.
 * @throws SpecError if the request is invalid, and DamagedFileError
 */
export async function checkHost(
  config: Pick<
    FlotilladConfig,
    "stateDir" | "install" | "isRoot" | "bindAddress" | "hasContainerNodes"
  >,
  request: ClusterRequest,
): Promise<Finding[]> {
  const layout = clusterLayout(config.stateDir);
  const deps = { ...config, connectDocker: createDocker };
  const requested = await parseUpRequest(request);
  const state = readState(layout.clusterFile);
  if (!state) return (await planCluster(layout, requested, deps)).findings;
  if (requested.file || requested.patch.runtime) {
    throw new SpecError(
      `cluster "${state.spec.name}" exists; to check --config or --runtime for a new cluster, give another --name`,
    );
  }
  const isRunning = state.desired === "running";
  const runningNodes = isRunning
    ? state.spec.nodes.filter(({ name }) => !state.down.includes(name))
    : [];
  const findings = await checkCluster(layout, state.spec, isRunning, deps, runningNodes);
  return [...findings, checkBuild(config.install, layout.state)];
}

export async function createFlotillad(
  deps: FlotilladDeps,
  requested: FlotilladConfig,
): Promise<Component> {
  const layout = clusterLayout(requested.stateDir);
  const config = layout.isTemporary ? forTemporaryCluster(requested) : requested;
  const { install, cniBinDir, isRoot, command, bindAddress } = config;

  mkdirSync(layout.run, { recursive: true, mode: 0o700 });
  // This directory also holds pods' files, which may include setuid root binaries that other users
  // must not run.
  chmodSync(layout.state, 0o700);

  if (
    !(await acquireSingletonLock(singletonLockName(layout.state), layout.controlSocket, deps.clock))
  ) {
    deps.log.info("another flotillad serves this cluster");
    deps.exit();
    return { stop: async () => {} };
  }

  if (config.hasContainerNodes && config.composeApiPort) moveApiPort(layout, config.composeApiPort);
  const { driver, uplink } = createDriver(layout, deps, config);
  const watchdog = createWatchdog(layout, install, command, deps);
  const registries = { ...config, isInContainer: listensOnAllAddresses(requested) };
  const tools = {
    install,
    cniBinDir,
    isRoot,
    connectDocker: createDocker,
    registries,
    bindAddress,
    hasContainerNodes: config.hasContainerNodes,
  };

  const flotillad = await serveCluster(
    layout,
    { ...deps, ...tools, driver, uplink, watchdog },
    {
      host: bindAddress,
      port: config.dashboardPort,
      url: config.dashboardUrl,
      token: config.dashboardToken,
    },
  );

  const containers = config.hasContainerNodes
    ? followContainers(flotillad.daemon, deps)
    : undefined;
  return {
    async stop() {
      containers?.close();
      await flotillad.stop();
    },
  };
}

/**
 * Returns whether flotillad listens on all addresses, which is taken as the sign that it runs in a
 * container.
 */
const listensOnAllAddresses = ({ bindAddress }: FlotilladConfig): boolean =>
  bindAddress === "0.0.0.0";

/**
 * Adapts the configuration to a temporary cluster. In a container, the environment variables hold
 * the address, port and token of the user's cluster, which a temporary cluster must not use. Its
 * dashboard has no published port, so the user's dashboard forwards to it.
 */
function forTemporaryCluster(config: FlotilladConfig): FlotilladConfig {
  const forwardedUrl = `http://${basename(config.stateDir)}.localhost:${config.dashboardPort}`;
  return {
    ...config,
    bindAddress: "127.0.0.1",
    dashboardPort: TEMPORARY_DASHBOARD_PORT,
    dashboardUrl: listensOnAllAddresses(config) && config.dashboardPort ? forwardedUrl : "",
    dashboardToken: "",
  };
}

/**
 * Stores a new API port in the cluster's spec. Compose recreates this container to publish another
 * port, so neither the relay nor any client still uses the old one.
 */
function moveApiPort(layout: Layout, apiPort: number): void {
  const state = readState(layout.clusterFile);
  if (state && state.spec.apiPort !== apiPort) {
    writeState(layout.clusterFile, { ...state, spec: { ...state.spec, apiPort } });
  }
}

function createDriver(
  layout: Layout,
  deps: BaseDeps,
  config: FlotilladConfig,
): { driver: Driver; uplink: Uplink | undefined } {
  const { install, isRoot } = config;
  if (config.hasContainerNodes) {
    return { driver: new ContainerDriver(layout, deps), uplink: undefined };
  }
  const scope = layout.scope ? new UserScope(layout.scope, deps.clock) : undefined;
  const driver = new NetnsDriver(layout.namespaces, { isRoot }, { ...deps, scope });
  const uplink = isRoot
    ? new HostLink(layout.id, driver.outside().net, deps)
    : new UserModeNetwork(layout, () => driver.outside(), { ...deps, driver, install });
  return { driver, uplink };
}
