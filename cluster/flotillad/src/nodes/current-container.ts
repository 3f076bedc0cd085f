import type { Docker } from "./docker.ts";

/** Docker bind-mounts these files into each container, from a directory named after the container's ID. */
const DOCKER_MOUNT = /\/([0-9a-f]{64})\/\S* \/etc\/(?:hostname|hosts|resolv\.conf) /;

/**
 * Returns the ID of the container that flotillad runs in, or undefined if it isn't containerized.
 * @param mounts the content of /proc/self/mountinfo
 */
export const currentContainerId = (mounts: string): string | undefined => DOCKER_MOUNT.exec(mounts)?.[1];

/**
 * Returns why a reachable Docker engine can't run the cluster's pods. If flotillad runs in a container, Docker may see different pids and
 * different files at the same paths, so pod networking and volumes wouldn't work.
 * @param mounts the text of /proc/self/mountinfo
 * @param dir the cluster's state directory, which contains the volumes
 */
export async function dockerProblem(docker: Docker, mounts: string, dir: string): Promise<string | undefined> {
  const id = currentContainerId(mounts);
  if (!id) return undefined;
  const container = await docker.container(id);
  const isSame = container?.Mounts.some(({ Source, Destination }) => Source === Destination && `${dir}/`.startsWith(`${Destination}/`));
  if (container?.HostConfig.PidMode === "host" && isSame) return undefined;
  return "flotillad's container doesn't share the host's PID namespace and state directory; start it with deploy/pods-in-docker.yml (docs/guides/docker.md)";
}
