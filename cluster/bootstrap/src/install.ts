import { constants, copyFileSync, cpSync, existsSync, mkdirSync, readdirSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Install } from "@flotilla/cluster-spec";
import type { HostLayout } from "./layout.ts";

const SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Where each host has Flotilla. The paths are the same on all of them, because pods mount these folders. */
export const hostInstall = ({ program }: HostLayout): Install => ({
  node: join(program, "bin/node"),
  dist: join(program, "dist"),
  path: SYSTEM_PATH,
});

/** Copies Node and the components to their place on this host. @param dist the folder of the bundles */
export function installProgram(layout: HostLayout, dist: string): void {
  const install = hostInstall(layout);
  if (install.dist === dist) return;
  for (const folder of [dirname(install.node), install.dist]) mkdirSync(folder, { recursive: true });
  copy(process.execPath, install.node);
  for (const file of readdirSync(dist)) if (/\.m?js$/.test(file)) copy(join(dist, file), join(install.dist, file));
  // The live page, and the experiments that it offers.
  for (const folder of ["dashboard", "../examples/chaos"]) {
    if (existsSync(join(dist, folder))) cpSync(join(dist, folder), join(install.dist, folder), { recursive: true });
  }
}

/** Copies a file so that a process which runs the old one goes on undisturbed. */
function copy(from: string, to: string): void {
  const fresh = `${to}.new`;
  copyFileSync(from, fresh, constants.COPYFILE_FICLONE);
  renameSync(fresh, to);
}
