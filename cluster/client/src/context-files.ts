// Adds a cluster's context to the user's kubeconfig, and removes it. Only these functions change
// the current context, and they print a message whenever they do.
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { errorMessage } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import type { CommandContext } from "./command-context.ts";
import {
  currentContextIn,
  editKubeconfig,
  findContextFile,
  readKubeconfig,
} from "./kubeconfig-file.ts";
import { KubeconfigText } from "./kubeconfig-text.ts";
import type { Settings } from "./settings.ts";

type Deps = Pick<CommandContext, "clock" | "printErr">;
type Cluster = Pick<Settings, "name" | "stateDir" | "kubeconfigFiles">;

/**
 * This file in the state directory lists every kubeconfig with the cluster's context, so that all
 * can be cleaned up even if KUBECONFIG has changed.
 */
const FILE_LIST = "kubeconfigs.json";

export const getContextName = ({ name }: Cluster): string => `flotilla-${name}`;

export const getAdminKubeconfig = ({ stateDir }: Cluster): string => join(stateDir, "admin.conf");

export function contextFiles({ stateDir }: Cluster): string[] {
  const files = readOptionalJson(join(stateDir, FILE_LIST));
  return Array.isArray(files) ? files.filter((file) => typeof file === "string") : [];
}

/**
 * When `addContext` makes the context the current one. It also does so in a file that it creates.
 * - `always`: the cluster was just created.
 * - `if-added`: the kubeconfig doesn't have the cluster yet.
 */
export type Selection = "always" | "if-added" | "never";

/**
 * Adds the cluster's context to the user's kubeconfig, or updates it. Settings that the user has
 * made in the context, such as the namespace, stay. Resolves to the file's path.
 * @param yaml the administrator's kubeconfig
 * @throws Error if the file can't be changed safely
 */
export async function addContext(
  { clock, printErr }: Deps,
  cluster: Cluster,
  yaml: string,
  selection: Selection,
): Promise<string> {
  const { stateDir, kubeconfigFiles: files } = cluster;
  const admin = new KubeconfigText(yaml);
  const name = admin.currentContext;
  const wasCurrent = currentContextIn(files);
  // kubectl takes the current context from, and adds entries to, the first file that exists.
  const firstFile = files.find((each) => existsSync(each)) ?? files.at(-1)!;
  const file = selection === "always" ? firstFile : (findContextFile(files, name) ?? firstFile);

  const known = contextFiles(cluster);
  if (!known.includes(resolve(file))) {
    replaceFile(join(stateDir, FILE_LIST), JSON.stringify([...known, resolve(file)]));
  }

  const replaced = await editKubeconfig(file, { clock, stateDir }, (config) => {
    const record = config.getRecord(name);
    if (!record && config.has(name) && !hasSameCa(config, admin, name)) {
      throw new Error(`it has entries named "${name}" for another cluster`);
    }
    const isAdded = record?.stateDir !== stateDir;
    const selects =
      config.text === "" || selection === "always" || (selection === "if-added" && isAdded);
    const isSwitch = selects && config.currentContext !== name;
    const previousContext = isSwitch ? config.currentContext : (record?.previousContext ?? "");

    config.set("cluster", name, admin.get("cluster", name) ?? {});
    config.set("user", name, admin.get("user", name) ?? {});
    config.set("context", name, { ...config.get("context", name), cluster: name, user: name });
    config.setRecord(name, { stateDir, previousContext });
    if (isSwitch) config.selectContext(name);
    return isAdded ? record : undefined;
  }).catch((error) => {
    const advice = "Fix the file, or specify another one with --kubeconfig";
    throw new Error(`${errorMessage(error)}. ${advice}`, { cause: error });
  });

  if (replaced) {
    printErr(`The context "${name}" no longer refers to the cluster in ${replaced.stateDir}.\n`);
  }
  reportSwitch(printErr, wasCurrent, currentContextIn(files));
  return file;
}

/**
 * Removes the cluster's context from all kubeconfigs, and selects the previous context again unless
 * the user has selected another. A context of the same name for another cluster stays.
 * @returns warnings about files that could not be changed
 */
export async function removeContexts(
  { clock, printErr }: Deps,
  cluster: Cluster,
): Promise<string[]> {
  const { stateDir, kubeconfigFiles } = cluster;
  const name = getContextName(cluster);
  const admin = readKubeconfig(getAdminKubeconfig(cluster));
  const wasCurrent = currentContextIn(kubeconfigFiles);
  const known = contextFiles(cluster);
  const files = new Set([...kubeconfigFiles.map((path) => resolve(path)), ...known]);

  const isOwn = (config: KubeconfigText) => {
    const record = config.getRecord(name);
    return record ? record.stateDir === stateDir : hasSameCa(config, admin, name);
  };
  // `kubectl config use-context` writes to the first file, which may not be the one with the
  // context.
  const contextFile = findContextFile(kubeconfigFiles, name);
  const selectsOwn = contextFile !== undefined && isOwn(readKubeconfig(contextFile));
  const isAffected = (config: KubeconfigText) =>
    config.has(name) ? isOwn(config) : selectsOwn && config.currentContext === name;

  const warnings: string[] = [];
  for (const file of files) {
    // A file that had the context and is now unreadable deserves a warning. Others aren't locked.
    const mayHaveContext = known.includes(file) && existsSync(file);
    if (!mayHaveContext && !isAffected(readKubeconfig(file))) continue;

    await editKubeconfig(file, { clock, stateDir }, (config) => {
      if (isAffected(config)) removeContext(config, name);
    }).catch((error) => {
      warnings.push(`could not remove the context ${name}: ${errorMessage(error)}`);
    });
  }
  reportSwitch(printErr, wasCurrent, currentContextIn(kubeconfigFiles));
  return warnings;
}

function removeContext(config: KubeconfigText, name: string): void {
  const previousContext = config.getRecord(name)?.previousContext ?? "";
  config.remove(name);
  if (config.currentContext === name) config.selectContext(previousContext);

  // Clusters that were created after this one return to the context from before it.
  for (const other of config.recordedContexts) {
    const record = config.getRecord(other);
    if (record?.previousContext !== name) continue;
    config.setRecord(other, {
      ...record,
      previousContext: previousContext === other ? "" : previousContext,
    });
  }
}

/**
 * Returns whether two kubeconfigs have a cluster of this name with the same certificate authority.
 */
export function hasSameCa(a: KubeconfigText, b: KubeconfigText, name: string): boolean {
  const getCa = (config: KubeconfigText) =>
    config.get("cluster", name)?.["certificate-authority-data"];
  return getCa(a) !== undefined && getCa(a) === getCa(b);
}

function reportSwitch(
  printErr: Deps["printErr"],
  from: string | undefined,
  to: string | undefined,
): void {
  if (from === to) return;
  if (to === undefined) {
    printErr("kubectl no longer has a current context.\n");
  } else {
    printErr(
      `Switched kubectl ${from ? `from the context "${from}" to` : "to the context"} "${to}".\n`,
    );
  }
}
