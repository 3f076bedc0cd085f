import type { Docker } from "./docker.ts";

/** Docker mounts some files into each of its containers. They come from a folder that is named after the container. */
const OWN_FILE = /\/([0-9a-f]{64})\/\S* \/etc\/(?:hostname|hosts|resolv\.conf) /;

/**
 * Returns the id of the container in which flotillad runs, or undefined if it runs in none.
 * @param mounts the text of /proc/self/mountinfo
 */
export const ownContainer = (mounts: string): string | undefined => OWN_FILE.exec(mounts)?.[1];

/**
 * Says why Docker can't run the pods of a cluster, although it answers. If flotillad itself is in a container, Docker may have other
 * processes and other files under the same paths. Then it can neither connect pods to their networks nor give them volumes.
 * @param mounts the text of /proc/self/mountinfo
 * @param folder the cluster's folder, which has the volumes
 */
export async function dockerProblem(docker: Docker, mounts: string, folder: string): Promise<string | undefined> {
  const id = ownContainer(mounts);
  if (!id) return undefined;
  const own = await docker.container(id);
  const isSame = own?.Mounts.some(({ Source, Destination }) => Source === Destination && `${folder}/`.startsWith(`${Destination}/`));
  if (own?.HostConfig.PidMode === "host" && isSame) return undefined;
  return "flotillad is in a container that Docker's socket alone isn't enough for; start it with deploy/pods-in-docker.yml (docs/guides/docker.md)";
}
