import {
  closeSync,
  existsSync,
  lchownSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
} from "node:fs";
import { dirname } from "node:path";
import { type Clock, sleep } from "@flotilla/base";
import { type FileOwner, replaceFile } from "@flotilla/process";
import { inUserNamespace } from "@flotilla/process/proc.ts";
import { parse, stringify } from "yaml";
import { realPath } from "./real-path.ts";

/** A parsed kubeconfig file. Fields that we don't know are kept. */
export interface KubeconfigDoc {
  clusters?: Named[] | null;
  users?: Named[] | null;
  contexts?: Named[] | null;
  "current-context"?: string;
  [field: string]: unknown;
}

interface Named {
  name: string;
  [field: string]: unknown;
}

const LISTS = ["clusters", "users", "contexts"] as const;

/**
 * Merges `generated` into `existing`. Entries with the same name are replaced, and our context
 * becomes the current one.
 */
export function mergeKubeconfig(existing: KubeconfigDoc, generated: KubeconfigDoc): KubeconfigDoc {
  const merged: KubeconfigDoc = { apiVersion: "v1", kind: "Config", preferences: {}, ...existing };
  for (const list of LISTS) {
    const added = generated[list] ?? [];
    const names = new Set(added.map((entry) => entry.name));
    merged[list] = [...(existing[list] ?? []).filter((entry) => !names.has(entry.name)), ...added];
  }
  merged.contexts = merged.contexts?.map((entry) =>
    withUserSettings(
      entry,
      existing.contexts?.find(({ name }) => name === entry.name),
    ),
  );
  merged["current-context"] = generated["current-context"];
  return merged;
}

/**
 * Keeps settings that the user has made in our context, such as the namespace, when we write it
 * again.
 */
function withUserSettings(generated: Named, before: Named | undefined): Named {
  return before === undefined || before === generated
    ? generated
    : {
        ...generated,
        context: { ...(before["context"] as object), ...(generated["context"] as object) },
      };
}

/** Returns the document without the entries called `name`, or undefined if there were none. */
export function pruneKubeconfig(doc: KubeconfigDoc, name: string): KubeconfigDoc | undefined {
  const has =
    LISTS.some((list) => doc[list]?.some((entry) => entry.name === name)) ||
    doc["current-context"] === name;
  if (!has) return undefined;
  const pruned = { ...doc };
  for (const list of LISTS) pruned[list] = (doc[list] ?? []).filter((entry) => entry.name !== name);
  if (pruned["current-context"] === name) pruned["current-context"] = "";
  return pruned;
}

/**
 * Returns the namespace that the user has chosen in a context, or undefined. Only the first file
 * that has the context counts.
 */
export function namespaceIn(files: readonly string[], context: string): string | undefined {
  for (const file of files.filter((path) => existsSync(path))) {
    const found = parseDoc(file, readFileSync(file, "utf8")).contexts?.find(
      ({ name }) => name === context,
    );
    if (found) return (found["context"] as { namespace?: string } | undefined)?.namespace;
  }
  return undefined;
}

/**
 * Returns the context that kubectl uses: that of the first file that names one. Files that can't be
 * read count as empty.
 */
export function currentContextIn(files: readonly string[]): string | undefined {
  for (const file of files.filter((path) => existsSync(path))) {
    try {
      const current = parseDoc(file, readFileSync(file, "utf8"))["current-context"];
      if (current) return current;
    } catch {
      // kubectl reports an unreadable file. Here it only means that no cluster is selected.
    }
  }
  return undefined;
}

/** Chooses the file to change as kubectl does: the first one that exists, or else the last. */
export function chooseFile(files: readonly string[]): string {
  return files.find((file) => existsSync(file)) ?? files.at(-1)!;
}

/** The name of the extension that records which cluster wrote a context. */
const OWNER_EXTENSION = "flotilla";

interface ContextExtensions {
  extensions?: { name: string; extension?: { stateDir?: string } }[];
}

function stateDirOf(doc: KubeconfigDoc, name: string): string | undefined {
  const context = doc.contexts?.find((entry) => entry.name === name)?.["context"] as
    | ContextExtensions
    | undefined;
  return context?.extensions?.find((entry) => entry.name === OWNER_EXTENSION)?.extension?.stateDir;
}

function labelContext(doc: KubeconfigDoc, stateDir: string): void {
  const context = doc.contexts?.find(({ name }) => name === doc["current-context"])?.["context"] as
    | ContextExtensions
    | undefined;
  if (!context) return;
  const others = context.extensions?.filter(({ name }) => name !== OWNER_EXTENSION) ?? [];
  context.extensions = [...others, { name: OWNER_EXTENSION, extension: { stateDir } }];
}

/**
 * Writes our context into the user's kubeconfig and returns the file's path.
 * @param stateDir the cluster's state directory, with which the context is labeled
 * @throws Error that names the file
 */
export async function writeContext(
  files: readonly string[],
  yaml: string,
  clock: Clock,
  stateDir?: string,
): Promise<string> {
  const file = chooseFile(files);
  await edit(file, clock, (doc) => {
    const merged = mergeKubeconfig(doc, parse(yaml) as KubeconfigDoc);
    if (stateDir !== undefined) labelContext(merged, stateDir);
    return merged;
  });
  return file;
}

/**
 * @param belongsToCluster determines ownership from the context's state directory label, which may
 *   be undefined
 */
export async function removeContext(
  files: readonly string[],
  name: string,
  clock: Clock,
  belongsToCluster: (stateDir: string | undefined) => boolean = () => true,
): Promise<void> {
  for (const file of files) {
    if (!statSync(file, { throwIfNoEntry: false })?.isFile()) continue;
    await edit(file, clock, (doc) =>
      belongsToCluster(stateDirOf(doc, name)) ? pruneKubeconfig(doc, name) : undefined,
    );
  }
}

const LOCK_TIMEOUT_MS = 5000;

/** Changes a kubeconfig file atomically, while holding the same lock file as kubectl. */
async function edit(
  file: string,
  clock: Clock,
  change: (doc: KubeconfigDoc) => KubeconfigDoc | undefined,
): Promise<void> {
  // If the file is a symbolic link, its target is replaced and the link stays.
  const target = realPath(file);
  if (statSync(target, { throwIfNoEntry: false })?.isFile() === false) {
    throw new Error(`${file} is not a regular file; specify another kubeconfig with --kubeconfig`);
  }
  const owner = ownerFor(target);
  makeDirectory(dirname(target), owner);
  const lock = `${file}.lock`;
  await acquireLock(lock, clock);
  try {
    const text = existsSync(target) ? readFileSync(target, "utf8") : "";
    const changed = change(parseDoc(file, text));
    if (!changed) return;
    const mode = existsSync(target) ? statSync(target).mode & 0o777 : 0o600;
    replaceFile(target, stringify(changed, { lineWidth: 0 }), mode, owner);
  } finally {
    rmSync(lock, { force: true });
  }
}

/**
 * Under `sudo -E`, root writes another user's kubeconfig. An existing file keeps its owner, and a
 * new one gets the owner of its directory. Returns undefined without root, since only root can
 * chown.
 */
function ownerFor(path: string): FileOwner | undefined {
  if (process.getuid?.() !== 0 || inUserNamespace()) return undefined;
  return statSync(path, { throwIfNoEntry: false }) ?? ownerFor(dirname(path));
}

function makeDirectory(path: string, owner: FileOwner | undefined): void {
  if (existsSync(path)) return;
  makeDirectory(dirname(path), owner);
  mkdirSync(path, { recursive: true });
  if (owner) lchownSync(path, owner.uid, owner.gid);
}

function parseDoc(file: string, text: string): KubeconfigDoc {
  try {
    const doc = parse(text) ?? {};
    if (typeof doc !== "object" || Array.isArray(doc)) throw new Error("not a mapping");
    return doc as KubeconfigDoc;
  } catch (error) {
    throw new Error(
      `${file} is not a kubeconfig (${(error as Error).message}); fix it, or specify another with --kubeconfig`,
      {
        cause: error,
      },
    );
  }
}

async function acquireLock(lock: string, clock: Clock): Promise<void> {
  const deadlineMs = clock.monotonic() + LOCK_TIMEOUT_MS;
  for (;;) {
    try {
      closeSync(openSync(lock, "wx"));
      return;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
      if (clock.monotonic() > deadlineMs)
        throw new Error(`${lock} is held by another process; remove it if it is stale`, {
          cause: error,
        });
      await sleep(clock, 20);
    }
  }
}
