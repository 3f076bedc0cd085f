import { existsSync, realpathSync } from "node:fs";

/** The directory in which a node's runtimes look for CNI plugins, and installers put theirs. */
export const CNI_BIN = "/opt/cni/bin";

/**
 * Returns the host's directories with CNI plugins. They are the layers of an overlay at `CNI_BIN`,
 * which can't have the same directory twice.
 * @param searchPath directories, separated by colons
 */
export function listCniLayers(searchPath: string): string[] {
  const directories = searchPath.split(":").filter(existsSync);
  return [...new Set(directories.map((path) => realpathSync(path)))];
}
