// Reads and changes the user's kubeconfig files. Every change goes through `editKubeconfig`.
import { closeSync, openSync, readdirSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Clock, errorMessage, hasErrorCode, retry, unlessErrorCode } from "@flotilla/base";
import { realPath } from "@flotilla/process/real-path.ts";
import {
  getBackupPath,
  makeUserDirectory,
  readUserFile,
  replaceUserFile,
} from "@flotilla/process/user-file.ts";
import { KubeconfigText } from "./kubeconfig-text.ts";

const LOCK_TIMEOUT_MS = 5000;
const GITIGNORE = ".gitignore";
const GITIGNORE_TEXT = "# Created by Flotilla.\n*\n";

export interface EditOptions {
  clock: Clock;
  /** The cluster's state directory. Backups are kept next to it, so that they outlive it. */
  stateDir: string;
}

/** Reads a kubeconfig. A file that is missing or invalid counts as empty: kubectl reports it. */
export function readKubeconfig(file: string): KubeconfigText {
  try {
    return new KubeconfigText(readUserFile(file) ?? "");
  } catch {
    return new KubeconfigText("");
  }
}

/** Returns the file from which kubectl takes a context: the first one that has it. */
export const findContextFile = (files: readonly string[], context: string): string | undefined =>
  files.find((file) => readKubeconfig(file).get("context", context));

/** Returns the context that kubectl uses: the current context of the first file that names one. */
export const currentContextIn = (files: readonly string[]): string | undefined =>
  files.map((file) => readKubeconfig(file).currentContext).find((name) => name !== "");

/** Returns the namespace that the user has chosen in a context, or undefined. */
export function namespaceIn(files: readonly string[], context: string): string | undefined {
  const file = findContextFile(files, context);
  const namespace = file && readKubeconfig(file).get("context", context)?.["namespace"];
  return typeof namespace === "string" && namespace !== "" ? namespace : undefined;
}

/**
 * Sets a context's default namespace, or unsets it if `namespace` is empty. Unlike `kubectl config
 * set-context`, this doesn't rewrite the rest of the file. A missing context is not created.
 * @throws Error that names the file
 */
export async function setNamespace(
  file: string,
  context: string,
  namespace: string,
  options: EditOptions,
): Promise<void> {
  if (!readKubeconfig(file).get("context", context)) return;

  await editKubeconfig(file, options, (config) => {
    const { namespace: _, ...settings } = config.get("context", context) ?? {};
    config.set("context", context, { ...settings, ...(namespace && { namespace }) });
  });
}

/**
 * Changes a kubeconfig atomically, while holding the same lock file as kubectl. Two copies are kept
 * in the directory `.backups`: the file before the last change, and before it got its first context
 * from Flotilla. When the last such context is removed and the user has changed nothing else, the
 * file gets its original bytes back, or is deleted if Flotilla has created it.
 * @throws Error that names the file, which is then unchanged
 */
export async function editKubeconfig<T>(
  file: string,
  { clock, stateDir }: EditOptions,
  change: (config: KubeconfigText) => T,
): Promise<T> {
  try {
    const isOwnFile = realPath(file).startsWith(`${stateDir}/`);
    const backups = join(isOwnFile ? stateDir : dirname(stateDir), ".backups");
    makeUserDirectory(dirname(file));
    using _lock = await acquireLock(`${file}.lock`, clock);
    return applyChange(file, getBackupPath(backups, file), change);
  } catch (error) {
    throw new Error(`the kubeconfig ${file} was not changed: ${errorMessage(error)}`, {
      cause: error,
    });
  }
}

function applyChange<T>(file: string, backup: string, change: (config: KubeconfigText) => T): T {
  const originalFile = `${backup}.original`;
  const before = readUserFile(file);
  const config = new KubeconfigText(before ?? "");
  const hadContexts = config.recordedContexts.length > 0;

  const result = change(config);
  if (config.text === (before ?? "")) return result;
  const hasContexts = config.recordedContexts.length > 0;
  if (before !== undefined) hideFromGit(dirname(backup));

  if (hasContexts && !hadContexts) {
    if (before === undefined) {
      rmSync(originalFile, { force: true });
    } else {
      replaceUserFile(originalFile, before);
    }
  }

  const isLastRemoval = hadContexts && !hasContexts;
  const original = isLastRemoval ? readUserFile(originalFile) : undefined;
  if (isLastRemoval && differsOnlyByTraces(config, original ?? "")) {
    if (original === undefined) {
      rmSync(realPath(file));
    } else {
      replaceUserFile(file, original);
    }
    rmSync(backup, { force: true });
  } else {
    replaceUserFile(file, config.text, backup);
  }

  if (isLastRemoval) {
    rmSync(originalFile, { force: true });
    removeIfUnused(dirname(backup));
  }
  return result;
}

/**
 * Adds a .gitignore file to the directory of backups. Backups have the user's credentials, and
 * `--state-dir .` puts them into a working tree.
 */
function hideFromGit(backups: string): void {
  const file = join(backups, GITIGNORE);
  if (readUserFile(file) === undefined) replaceUserFile(file, GITIGNORE_TEXT);
}

function removeIfUnused(backups: string): void {
  const names = unlessErrorCode(["ENOENT"], () => readdirSync(backups)) ?? [];
  if (names.some((name) => name !== GITIGNORE)) return;

  const file = join(backups, GITIGNORE);
  if (readUserFile(file) === GITIGNORE_TEXT) rmSync(file, { force: true });
  unlessErrorCode(["ENOENT", "ENOTEMPTY"], () => rmdirSync(backups));
}

function differsOnlyByTraces(config: KubeconfigText, original: string): boolean {
  try {
    return (
      config.text === original || config.withTraces() === new KubeconfigText(original).withTraces()
    );
  } catch {
    return false; // the copy is damaged, and the edited text is just as valid
  }
}

async function acquireLock(lock: string, clock: Clock): Promise<Disposable> {
  const isHeld = (error: unknown) => hasErrorCode(error, "EEXIST");
  const options = { timeoutMs: LOCK_TIMEOUT_MS, intervalMs: 20, isRetriable: isHeld };
  try {
    await retry(clock, options, async () => closeSync(openSync(lock, "wx")));
  } catch (error) {
    if (!isHeld(error)) throw error;
    throw new Error(`${lock} is held by another process; remove it if it is stale`, {
      cause: error,
    });
  }
  return { [Symbol.dispose]: () => rmSync(lock, { force: true }) };
}
