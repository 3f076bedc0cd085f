// Several nodes can share one host. Each then has private versions of a few directories, such as
// /var/lib. The images of the control plane list them in `nodeDirectories`. Their containers see
// the node's versions, and need no root file system for volumes in there.

import { join, normalize } from "node:path";
import { ENTER_NODE, type ProcessImage } from "@flotilla/cri/images.ts";
import type { Mount } from "@flotilla/rpc/cri";

/** Whether the node's script makes this mount. */
export const isInNodeDirectory = (
  { nodeDirectories = [] }: ProcessImage,
  { containerPath }: Mount,
): boolean =>
  nodeDirectories.some((directory) => `${normalize(containerPath)}/`.startsWith(`${directory}/`));

/**
 * Returns the command prefix that gives a container the node's directories and its volumes in them.
 * It is empty for other images.
 * @param rootDir the runtime's --root-dir
 */
export function enterNodeCommand(
  rootDir: string,
  image: ProcessImage,
  mounts: readonly Mount[],
): string[] {
  if (!image.nodeDirectories) return [];
  const volumes = mounts
    .filter((mount) => isInNodeDirectory(image, mount))
    .toSorted((a, b) => a.containerPath.length - b.containerPath.length)
    .flatMap(({ readonly, hostPath, containerPath }) => [
      readonly ? "ro" : "rw",
      hostPath,
      normalize(containerPath),
    ]);
  return ["/bin/sh", join(rootDir, ENTER_NODE), ...volumes, "--"];
}
