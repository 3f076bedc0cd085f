import { createHash } from "node:crypto";
import { join } from "node:path";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import { UsageError } from "./errors.ts";
import type { HostEnvironment } from "./settings.ts";

export const DEFAULT_DOCKER_ENDPOINT = "unix:///var/run/docker.sock";

type DockerEnvironment = Pick<
  HostEnvironment,
  "home" | "dockerHost" | "dockerContext" | "dockerConfig"
>;

/** Returns the directory with Docker's config.json and its contexts. */
export const dockerConfigDir = ({ dockerConfig, home }: DockerEnvironment): string =>
  dockerConfig ?? join(home, ".docker");

/**
 * Returns the endpoint that the docker command would use: DOCKER_HOST, or else the endpoint of the
 * context named by DOCKER_CONTEXT or by `currentContext` in config.json.
 * @throws UsageError if that context doesn't exist
 */
export function dockerEndpoint(env: DockerEnvironment): string {
  if (env.dockerHost) return env.dockerHost;
  const dir = dockerConfigDir(env);
  const name =
    env.dockerContext ||
    readOptionalJson<{ currentContext?: string }>(join(dir, "config.json"))?.currentContext;
  if (typeof name !== "string" || name === "" || name === "default") return DEFAULT_DOCKER_ENDPOINT;
  const file = join(
    dir,
    "contexts/meta",
    createHash("sha256").update(name).digest("hex"),
    "meta.json",
  );
  const endpoint = readOptionalJson<{ Endpoints?: { docker?: { Host?: string } } }>(file)?.Endpoints
    ?.docker?.Host;
  if (typeof endpoint === "string" && endpoint !== "") return endpoint;
  const remedy = env.dockerContext ? "unset DOCKER_CONTEXT" : "docker context use default";
  throw new UsageError(
    `the Docker context "${name}" doesn't exist. Use --runtime process, or select another context: ${remedy}`,
  );
}
