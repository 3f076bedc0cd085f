import {
  constants,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { Install } from "@flotilla/cluster-spec";
import { copyCodeCache } from "@flotilla/cluster-spec/code-cache.ts";
import type { HostLayout } from "./layout.ts";

const SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * Returns the paths at which Flotilla is installed. They are the same on all hosts, because pods
 * mount these directories.
 */
export const hostInstall = ({ installDir }: HostLayout): Install => ({
  node: join(installDir, "bin/node"),
  dist: join(installDir, "dist"),
  path: SYSTEM_PATH,
});

/**
 * Installs Node.js, the component bundles and their native addon on this host.
 * @param dist the directory with the bundles
 */
export function installBinaries(layout: HostLayout, dist: string): void {
  const install = hostInstall(layout);
  if (install.dist === dist) return;
  for (const dir of [dirname(install.node), install.dist]) mkdirSync(dir, { recursive: true });
  copy(process.execPath, install.node);
  for (const file of readdirSync(dist)) {
    if (/\.(m?js|node)$/.test(file)) copy(join(dist, file), join(install.dist, file));
    if (file.endsWith(".js")) copyCodeCache(join(dist, file), join(install.dist, file));
  }
  // The dashboard and its example experiments.
  for (const dir of ["dashboard", "../examples/chaos"]) {
    if (existsSync(join(dist, dir))) {
      cpSync(join(dist, dir), join(install.dist, dir), { recursive: true });
    }
  }
}

/** Copies a file atomically, so that processes running the old one aren't affected. */
function copy(from: string, to: string): void {
  const tempFile = `${to}.new`;
  copyFileSync(from, tempFile, constants.COPYFILE_FICLONE);
  renameSync(tempFile, to);
}
