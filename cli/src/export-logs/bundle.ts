/**
 * Writes the bundle of `flotilla export logs`. Invariants:
 * 1. Every text passes through the redactor.
 * 2. A source that fails is listed in `missing.txt`, and doesn't affect the others.
 * 3. The cluster is only read.
 * 4. The logs of the user's containers are never exported, so the bundle doesn't depend on the API
 *    to be free of their Secrets.
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { arch, availableParallelism, release, totalmem } from "node:os";
import { dirname, join, relative } from "node:path";
import { BUILD, type Clock, errorMessage, GIT_VERSION } from "@flotilla/base";
import { clusterLayout } from "@flotilla/cluster-spec";
import { CLUSTER_DIRECTORY } from "@flotilla/process/cluster-directory.ts";
import { readOwnership } from "@flotilla/process/owned-directory.ts";
import { exportedFiles, readTail, storedSecrets } from "./files.ts";
import { apiState, daemonStatus } from "./live-state.ts";
import { createRedactor, passwordsInUrls } from "./redact.ts";

const MAX_BUNDLE_BYTES = 200 * 1024 * 1024;

export interface ExportDeps {
  clock: Clock;
  /** Resolves to the report of `flotilla doctor`. */
  doctor(): Promise<string>;
  /** The values of the user's proxy variables. */
  proxies: readonly string[];
}

/**
 * Returns whether there is anything to export. A failed `flotilla up` leaves only flotillad's log.
 */
export const hasClusterFiles = (stateDir: string): boolean =>
  existsSync(stateDir) && readOwnership(stateDir, CLUSTER_DIRECTORY) === "owned";

/**
 * Resolves to the number of files written to `dir`, a line for each unreadable source, and whether
 * the Secrets' values were known.
 */
export async function exportLogs(
  stateDir: string,
  dir: string,
  deps: ExportDeps,
): Promise<{ files: number; missing: string[]; checkedForSecrets: boolean }> {
  const layout = clusterLayout(stateDir);
  const missing: string[] = [];
  async function attempt<T>(what: string, read: () => T | Promise<T>): Promise<T | undefined> {
    try {
      return await read();
    } catch (error) {
      missing.push(`${what}: ${errorMessage(error)}`);
      return undefined;
    }
  }
  const [doctor, status, api] = await Promise.all([
    attempt("the host's checks", deps.doctor),
    attempt("the components' status", () => daemonStatus(deps.clock, layout)),
    attempt("nodes, pods and events", () => apiState(deps.clock, layout)),
  ]);
  const redact = createRedactor([
    ...storedSecrets(layout),
    ...deps.proxies.flatMap(passwordsInUrls),
    ...(api?.secrets ?? []),
  ]);
  let files = 0;
  let writtenBytes = 0;
  const write = (name: string, text: string | undefined) => {
    if (text === undefined) return;
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), redact(text), { flag: "wx" });
    files++;
    writtenBytes += text.length;
  };

  write("version.txt", versions());
  write("doctor.txt", doctor);
  write("status.yaml", status);
  for (const [name, text] of Object.entries(api?.files ?? {})) write(join("api", name), text);
  for (const path of exportedFiles(layout)) {
    const name = relative(stateDir, path);
    if (writtenBytes > MAX_BUNDLE_BYTES) {
      missing.push(`${name} and all further files: the bundle is too large`);
      break;
    }
    write(name, await attempt(name, () => readTail(path)));
  }
  if (missing.length > 0) write("missing.txt", `${missing.join("\n")}\n`);
  return { files, missing: missing.map(redact), checkedForSecrets: api !== undefined };
}

const versions = (): string => `Flotilla: ${GIT_VERSION} (commit ${BUILD.commit})
Node.js: ${process.version}
Kernel: ${release()} (${arch()})
CPUs: ${availableParallelism()}
Memory: ${Math.round(totalmem() / 1e6)} MB
`;
