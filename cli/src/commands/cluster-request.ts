import { dirname, resolve } from "node:path";
import { tryParseYaml } from "@flotilla/api/yaml-file.ts";
import type { Context } from "@flotilla/cluster-client/context.ts";
import {
  DEFAULT_DOCKER_ENDPOINT,
  dockerEndpoint,
} from "@flotilla/cluster-client/docker-context.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { createPatchFromFlags, SpecError } from "@flotilla/cluster-spec";
import type { ClusterFlags } from "@flotilla/cluster-spec/gen/fields.ts";
import { readUserText } from "@flotilla/process/read-input.ts";
import type { ClusterRequest } from "@flotilla/rpc/control";

/** The options that `buildClusterRequest` reads. */
interface ClusterOptions extends ClusterFlags {
  name: string;
  allowHostAccess?: boolean;
}

/**
 * Describes a cluster to flotillad: the cluster file, and the flags as a patch on it.
 * @throws UsageError if a flag is invalid
 */
export function buildClusterRequest(
  { hostEnv }: Context,
  options: ClusterOptions,
  file?: ConfigFile,
): ClusterRequest {
  const mayUseDocker = (options.runtime ?? "docker") === "docker";
  try {
    return {
      file,
      patch: JSON.stringify({ name: options.name, ...createPatchFromFlags(options) }),
      dockerEndpoint: mayUseDocker ? dockerEndpoint(hostEnv) : DEFAULT_DOCKER_ENDPOINT,
      noInstall: hostEnv.noInstall,
      allowHostAccess: options.allowHostAccess,
    };
  } catch (error) {
    throw error instanceof SpecError ? new UsageError(error.message, { cause: error }) : error;
  }
}

export interface ConfigFile {
  text: string;
  /** The base directory for relative paths in the file. */
  dir: string;
  /** The cluster's name, if the file contains one. */
  name: string | undefined;
}

/**
 * Reads the file passed to --config. flotillad validates its content.
 * @throws UsageError if the file can't be read
 */
export function readConfigFile(path: string): ConfigFile {
  try {
    const text = readUserText(path);
    return { text, dir: path === "-" ? resolve(".") : dirname(resolve(path)), name: nameIn(text) };
  } catch (error) {
    throw new UsageError(`--config ${(error as Error).message}`, { cause: error });
  }
}

/**
 * Returns the name in a cluster file, if it has one. flotillad parses the file, too, and reports
 * what is wrong with it.
 */
function nameIn(text: string): string | undefined {
  const name = (tryParseYaml(text) as { name?: unknown } | undefined)?.name;
  return typeof name === "string" ? name : undefined;
}
