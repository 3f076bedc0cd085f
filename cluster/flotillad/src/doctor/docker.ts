import { DOCKER_API_VERSIONS, negotiateApiVersion } from "@flotilla/oci/docker-api-version.ts";
import type { Docker } from "@flotilla/supervisor";
import { currentContainerId } from "./current-container.ts";
import type { DockerFacts } from "./facts.ts";
import { error, type Verdict } from "./report.ts";

/** What Docker's view of the system is compared with. */
interface LocalSystem {
  kernel: string;
  /** The content of /proc/self/mountinfo. */
  mounts: string;
}

/** Queries the engine at `endpoint`. A failure is one of the possible results. */
export async function inspectDocker(
  endpoint: string,
  docker: Pick<Docker, "describe">,
  local: LocalSystem,
): Promise<DockerFacts> {
  if (!endpoint.startsWith("unix://")) return { endpoint, state: "remote" };
  try {
    const { version, info } = await docker.describe();
    const engine = {
      version: version.Version,
      apiVersion: negotiateApiVersion(version),
      operatingSystem: info?.OperatingSystem ?? "",
      cgroupDriver: info?.CgroupDriver ?? "",
      rootDir: info?.DockerRootDir ?? "",
      isRootless: info?.SecurityOptions?.includes("name=rootless") ?? false,
      sharesKernel: version.KernelVersion === local.kernel,
      sharesPidsAndPaths: currentContainerId(local.mounts) === undefined,
    };
    return { endpoint, state: "running", engine };
  } catch (failure) {
    const { code, message } = failure as NodeJS.ErrnoException;
    return { endpoint, state: "unreachable", code, error: message };
  }
}

const SELECT_LOCAL =
  "Select this host's engine: unset DOCKER_HOST DOCKER_CONTEXT; docker context use default";
const USE_COMPOSE =
  "Or run the whole cluster in that engine, with Docker Compose (docs/guides/docker.md).";

/**
 * Returns why Docker can't run a cluster's pods, or undefined if it can. Nodes connect the
 * containers' network namespaces and provide their volumes, so the engine must run on the same
 * system.
 */
export function dockerProblem(facts: DockerFacts, isRoot: boolean): Verdict | undefined {
  const at = `Docker at ${facts.endpoint}`;
  if (facts.state === "remote") {
    return error(
      `${at} is remote, but pods need an engine on this host`,
      SELECT_LOCAL,
      USE_COMPOSE,
    );
  }
  if (facts.state === "unreachable") {
    if (facts.code === "EACCES") {
      return error(`this user may not access ${at}`, "Run flotilla as root.");
    }
    const isDown = facts.code === "ENOENT" || facts.code === "ECONNREFUSED";
    return error(
      `Docker is not reachable at ${facts.endpoint}${isDown ? "" : `: ${facts.error}`}`,
      "sudo systemctl start docker",
    );
  }

  const { version, apiVersion, operatingSystem, isRootless, sharesKernel, sharesPidsAndPaths } =
    facts.engine;
  if (!apiVersion) {
    const { oldest, newest } = DOCKER_API_VERSIONS;
    return error(
      `Docker ${version} supports none of the API versions ${oldest} to ${newest}`,
      "Use Docker 20.10 or later, and the latest Flotilla.",
    );
  }
  if (!sharesPidsAndPaths) {
    return error(
      `flotillad runs in a container, whose process IDs and paths ${at} doesn't share`,
      "Under Docker Compose, each node has an engine of its own (docs/guides/docker.md).",
    );
  }

  if (!sharesKernel) {
    return error(`${at} runs in a virtual machine (${operatingSystem})`, SELECT_LOCAL, USE_COMPOSE);
  }
  if (isRootless) {
    return error(
      `${at} is rootless, so nodes can't connect its containers to their networks`,
      SELECT_LOCAL,
    );
  }
  if (!isRoot) {
    return error(
      "only root can connect Docker's containers to a node's network",
      "Run flotilla as root.",
    );
  }

  return undefined;
}
