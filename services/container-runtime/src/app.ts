import type { Clock, Logger, Random } from "@flotilla/base";
import {
  type Backend,
  builtinPlugins,
  createPodNetwork,
  criErrors,
  type PodNetwork,
  serveCri,
} from "@flotilla/cri";
import { type NodeOnHost, toHostPath } from "./docker/node-paths.ts";
import { createProcessBackend, type ProcessConfig } from "./process/backend.ts";

export interface ContainerRuntimeDeps {
  clock: Clock;
  random: Random;
  log: Logger;
}

export interface ContainerRuntimeConfig extends ProcessConfig {
  listen: string;
  cniConfDir: string;
  cniBinDirs: string[];
  streamingAddress: string;
  /** The runtime handlers to serve: "process", "docker". */
  handlers: string[];
  /** The handler for pods that don't specify one. "" means the first of `handlers`. */
  defaultHandler: string;
  dockerEndpoint: string;
  dockerInNode: boolean;
  node: NodeOnHost;
  /** Labels of every Docker container. */
  labels: Record<string, string>;
  pauseImage: string;
}

/** Serves CRI with the handlers that are configured. */
export async function createContainerRuntime(
  deps: ContainerRuntimeDeps,
  config: ContainerRuntimeConfig,
): Promise<{ stop(): Promise<void> }> {
  const [first] = config.handlers;
  if (first === undefined) {
    throw criErrors.invalid("--handlers needs at least one of process and docker");
  }
  if (config.node.root && config.handlers.includes("process")) {
    throw criErrors.invalid("the handler process runs on the node, so it has no --node-root");
  }

  const network = createPodNetwork({
    confDir: config.cniConfDir,
    binDirs: config.cniBinDirs,
    builtin: builtinPlugins,
    toHostPath: config.node.root ? (path) => toHostPath(config.node, path).path : undefined,
  });
  const backends: Backend[] = [];
  for (const handler of config.handlers) {
    backends.push(await createHandler(handler, { ...deps, network }, config));
  }
  const { listen, streamingAddress } = config;
  return serveCri(
    deps,
    { listen, defaultHandler: config.defaultHandler || first, streamingAddress },
    backends,
  );
}

async function createHandler(
  handler: string,
  deps: ContainerRuntimeDeps & { network: PodNetwork },
  config: ContainerRuntimeConfig,
): Promise<Backend> {
  if (handler === "process") return createProcessBackend(deps, config);
  if (handler !== "docker") throw criErrors.unknownHandler(handler, ["process", "docker"]);
  if (config.hostAccessPolicy) {
    throw criErrors.invalid("the handler docker can't enforce --host-access-policy");
  }
  // Loaded lazily, so that nodes without Docker don't pay for the client's memory.
  const { createDockerBackend } = await import("./docker/backend.ts");
  return createDockerBackend(deps, config);
}
