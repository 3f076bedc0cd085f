import { readdir, readFile, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { type Clock, hasErrorCode, ignoreErrorCodes, type Logger, sleep } from "@flotilla/base";
import { DirectoryWatcher } from "../files/directory-watcher.ts";
import { type Pod, podKey } from "../pods/pod.ts";
import { parseManifest } from "./static-pod.ts";

/** The debounce delay after a change. Editors write, rename and touch files in several steps. */
const DEBOUNCE_MS = 50;

export interface ManifestDeps {
  clock: Clock;
  log: Logger;
  /** Reports a manifest that can't be used. It is called once for each problem. */
  onInvalid(message: string): void;
}

/**
 * Reads the manifests of a directory (or a single one) at the start, after each change, and every
 * `periodMs` milliseconds. Resolves when the signal is aborted.
 */
export async function watchManifests(
  deps: ManifestDeps,
  path: string,
  nodeName: string,
  periodMs: number,
  deliver: (pods: Pod[]) => void,
  signal: AbortSignal,
): Promise<void> {
  const changes = new DirectoryWatcher(path);
  const dir = new ManifestDirectory(deps, path, nodeName);
  while (!signal.aborted) {
    const changed = changes.next();
    const pods = await dir.read();
    if (pods) deliver(pods);
    await sleep(deps.clock, periodMs, changed, signal);
    if (changed.aborted) await sleep(deps.clock, DEBOUNCE_MS, signal);
  }
  changes.close();
}

/** The pods of a file, and the text from which they were read. */
interface Manifest {
  /** The file's last valid text. Undefined if the file was never valid. */
  text: string | undefined;
  pods: Pod[];
}

/**
 * Reads the manifests of a directory, and keeps the last valid version of each. Invariants:
 * 1. An invalid manifest changes nothing. Its pod stays as it was, and so do all others.
 * 2. Each pod comes from one file. If several files contain the same pod, the one with the shortest
 *    name is used, since backups have longer names.
 */
export class ManifestDirectory {
  private readonly deps: ManifestDeps;
  private readonly path: string;
  private readonly nodeName: string;
  private usable = new Map<string, Manifest>();
  private reported = new Set<string>();

  constructor(deps: ManifestDeps, path: string, nodeName: string) {
    this.deps = deps;
    this.path = path;
    this.nodeName = nodeName;
  }

  /**
   * Returns the pods of all manifests, or undefined if the directory can't be read. The running
   * pods should stay in this case.
   */
  async read(): Promise<Pod[] | undefined> {
    try {
      const files = await this.files();
      const usable = new Map<string, Manifest>();
      const problems: string[] = [];
      for (const file of files) usable.set(file, await this.parse(file, problems));
      this.usable = usable;
      const pods = this.withoutDuplicates(problems);
      this.reportProblems(problems);
      return pods;
    } catch (error) {
      this.deps.log.warn("manifests cannot be read", {
        path: this.path,
        error: (error as Error).message,
      });
      return undefined;
    }
  }

  private async files(): Promise<string[]> {
    const found = await stat(this.path).catch(ignoreErrorCodes("ENOENT", "ENOTDIR"));
    if (!found) {
      this.deps.log.warn("the path of the static pod manifests does not exist, ignoring it", {
        path: this.path,
      });
      return [];
    }
    if (!found.isDirectory()) return [this.path];
    const names = (await readdir(this.path)).filter((name) => !name.startsWith("."));
    const paths = names
      .sort((a, b) => a.length - b.length || (a < b ? -1 : 1))
      .map((name) => join(this.path, name));
    const isFile = await Promise.all(paths.map(mayBeFile));
    return paths.filter((_, i) => isFile[i]);
  }

  private async parse(file: string, problems: string[]): Promise<Manifest> {
    const before = this.usable.get(file);
    try {
      const text = await readFile(file, "utf8");
      if (text === before?.text) return before;
      return { text, pods: parseManifest(text, file, this.nodeName, this.deps.clock.now()) };
    } catch (error) {
      const suffix = before?.pods.length ? "; its pod keeps running unchanged" : "";
      // Only the first line of a YAML error is used. The others are an excerpt of the file.
      const [why] = (error as Error).message.split("\n");
      problems.push(
        `Could not process manifest file ${file}: couldn't parse as pod(${why})${suffix}`,
      );
      return before ?? { text: undefined, pods: [] };
    }
  }

  private withoutDuplicates(problems: string[]): Pod[] {
    const owners = new Map<string, string>();
    const pods: Pod[] = [];
    for (const [file, { pods: found }] of this.usable) {
      for (const pod of found) {
        const owner = owners.get(podKey(pod));
        if (owner) {
          problems.push(
            `manifest ${basename(file)} is ignored: pod ${podKey(pod)} comes from ${basename(owner)}`,
          );
        } else {
          owners.set(podKey(pod), file);
          pods.push(pod);
        }
      }
    }
    return pods;
  }

  private reportProblems(problems: readonly string[]): void {
    for (const problem of problems) if (!this.reported.has(problem)) this.deps.onInvalid(problem);
    this.reported = new Set(problems);
  }
}

/**
 * Returns whether a path may be a regular file. A file that can't be examined stays in the list.
 * Reading it then reports the error, and its pod keeps running.
 */
function mayBeFile(path: string): Promise<boolean> {
  return stat(path).then(
    (found) => found.isFile(),
    (error) => !hasErrorCode(error, "ENOENT"),
  );
}
