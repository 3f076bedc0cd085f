import { chmodSync, mkdirSync } from "node:fs";
import type { Install } from "@flotilla/cluster-spec";
import { clusterLayout } from "@flotilla/cluster-spec";
import type { Proxies } from "@flotilla/oci";
import type { BasePorts, Component } from "@flotilla/process";
import { serveCluster } from "./control/index.ts";
import { becomeSole, createWatchdog, removeCluster, soleName } from "./daemon/index.ts";
import { HostLink, UserModeNetwork } from "./egress/index.ts";
import { createDocker, NetnsDriver } from "./nodes/index.ts";
import { followSwitches } from "./switches/index.ts";

export interface FlotilladConfig {
  /** Absolute path of the folder that holds everything of this cluster. */
  stateDir: string;
  install: Install;
  cniBinDir: string;
  dockerEndpoint: string;
  /** Path of the file in which `docker login` keeps credentials for registries. */
  dockerConfig: string;
  proxies: Proxies;
  /** The address at which the API and the live page listen. */
  bindAddress: string;
  /** 0: the first free port. */
  pagePort: number;
  /** Where browsers find the live page through a proxy, such as "https://cluster.example.com". Empty: there is no proxy. */
  pageUrl: string;
  /** Opens the live page. Empty: a random token. */
  pageToken: string;
  /** The folder with the pipes of containers that switch machines on and off. Empty: there are none. */
  switchesDir: string;
  isRoot: boolean;
  /** The command line of this process. The watchdog uses it to start flotillad again after a crash. */
  command: readonly string[];
}

export interface FlotilladPorts extends BasePorts {
  exit: () => void;
}

/** Deletes the cluster in a state directory. @throws Error that says what remains */
export function deleteCluster(ports: BasePorts, config: Pick<FlotilladConfig, "stateDir" | "dockerEndpoint" | "isRoot">): Promise<void> {
  const layout = clusterLayout(config.stateDir);
  const hostLink = config.isRoot
    ? new HostLink(layout.id, new NetnsDriver(layout.namespaces, true, ports).outside().net, ports.log)
    : undefined;
  const docker = (endpoint: string | undefined) => createDocker(endpoint?.startsWith("unix://") ? endpoint : config.dockerEndpoint);
  return removeCluster(layout, { ...ports, hostLink, docker });
}

export async function createFlotillad(ports: FlotilladPorts, config: FlotilladConfig): Promise<Component> {
  const { install, cniBinDir, isRoot, command, bindAddress } = config;
  const layout = clusterLayout(config.stateDir);
  mkdirSync(layout.run, { recursive: true, mode: 0o700 });
  // Pods' files are in this folder, too. Other users could start programs among them that run as root.
  chmodSync(layout.state, 0o700);
  if (!(await becomeSole(soleName(layout.state), layout.controlSocket, ports.clock))) {
    ports.log.info("another flotillad serves this cluster");
    ports.exit();
    return { stop: async () => {} };
  }
  const driver = new NetnsDriver(layout.namespaces, isRoot, ports);
  const wayOut = isRoot
    ? new HostLink(layout.id, driver.outside().net, ports.log)
    : new UserModeNetwork(layout, () => driver.outside(), { ...ports, driver, install });
  const watchdog = createWatchdog(layout, install, command, ports);
  const tools = { install, cniBinDir, docker: createDocker(config.dockerEndpoint), registries: config, bindAddress };
  const flotillad = await serveCluster(
    layout,
    { ...ports, ...tools, driver, wayOut, watchdog },
    { host: bindAddress, port: config.pagePort, url: config.pageUrl, token: config.pageToken },
  );
  const switches = config.switchesDir ? followSwitches(config.switchesDir, flotillad, ports) : undefined;
  return {
    async stop() {
      switches?.close();
      await flotillad.stop();
    },
  };
}
