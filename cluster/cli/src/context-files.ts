import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type Clock, errorMessage } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";
import { removeContext, writeContext } from "./kubeconfig-file.ts";
import type { Settings } from "./settings.ts";

/**
 * This file in the state directory lists every kubeconfig with the cluster's context, so that all
 * can be cleaned up even if KUBECONFIG has changed.
 */
const RECORD = "kubeconfigs.json";

export function contextFiles(settings: Settings): string[] {
  try {
    const files: unknown = JSON.parse(readFileSync(join(settings.stateDir, RECORD), "utf8"));
    return Array.isArray(files) ? files.filter((file) => typeof file === "string") : [];
  } catch {
    return []; // the list is best effort, so it may be missing or corrupt
  }
}

/** Writes the cluster's context into the user's kubeconfig. Resolves to the file's path. */
export async function addContext(settings: Settings, yaml: string, clock: Clock): Promise<string> {
  const file = await writeContext(settings.kubeconfigFiles, yaml, clock, settings.stateDir);
  const known = contextFiles(settings);
  if (!known.includes(resolve(file)))
    replaceFile(join(settings.stateDir, RECORD), JSON.stringify([...known, resolve(file)]));
  return file;
}

/**
 * Removes the cluster's context from all kubeconfigs. A cluster of the same name in another state
 * directory keeps its context.
 * @param exists whether the cluster exists; a context without a state directory label is only
 *   removed if it does
 * @returns warnings about files that could not be changed
 */
export async function removeContexts(
  settings: Settings,
  exists: boolean,
  clock: Clock,
): Promise<string[]> {
  const name = `flotilla-${settings.name}`;
  const belongsToCluster = (stateDir: string | undefined) =>
    stateDir === undefined ? exists : stateDir === settings.stateDir;
  const warnings: string[] = [];
  for (const file of new Set([
    ...settings.kubeconfigFiles.map((path) => resolve(path)),
    ...contextFiles(settings),
  ])) {
    await removeContext([file], name, clock, belongsToCluster).catch((error) =>
      warnings.push(`could not remove the context ${name}: ${errorMessage(error)}`),
    );
  }
  return warnings;
}
