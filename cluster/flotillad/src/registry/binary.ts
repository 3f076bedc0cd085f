import { mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Install, Layout } from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import { CommandError, run } from "@flotilla/process/command.ts";
import type { RegistryAccess } from "../config/index.ts";
import { findBinary } from "../nodes/index.ts";

/** Debian's name for CNCF Distribution: both the package and its binary. */
const NAME = "docker-registry";
const DOWNLOAD_TIMEOUT_MS = 120_000;

export const MISSING_BINARY = `the registry needs the binary of CNCF Distribution (https://github.com/distribution/distribution/releases) on the PATH, under the name ${NAME}`;

/** Returns the host's binary, or else the one that was unpacked for this cluster. */
export const findRegistryBinary = (layout: Layout, install: Install): string | undefined =>
  findBinary(NAME, `${install.path}:${layout.registry}`);

/**
 * Unpacks the binary from the distribution's package into `directory`. This needs no root. The
 * package isn't installed, because that would start a system service that listens on all addresses
 * of the host.
 *
 * @param env the environment of apt-get, by default this process's environment
 * @throws CommandError
 */
export async function unpackRegistry(
  directory: string,
  env?: Record<string, string>,
): Promise<void> {
  mkdirSync(directory, { recursive: true });
  const cwd = mkdtempSync(join(directory, ".download-"));

  try {
    await run(["apt-get", "download", "-qq", NAME], { cwd, env, timeoutMs: DOWNLOAD_TIMEOUT_MS });
    await run(["sh", "-c", "dpkg-deb --extract ./*.deb files"], { cwd, env });
    renameSync(join(cwd, "files/usr/bin", NAME), join(directory, NAME));
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/**
 * Downloads the binary for this cluster, unless the host has it.
 *
 * @throws Error that says how to get it
 */
export async function ensureRegistryBinary(
  layout: Layout,
  { install, registries }: { install: Install; registries: RegistryAccess },
  { noInstall, steps }: { noInstall: boolean | undefined; steps: Steps },
): Promise<void> {
  if (findRegistryBinary(layout, install)) return;
  if (noInstall || !findBinary("apt-get", install.path)) throw new Error(MISSING_BINARY);

  const { http, https, no } = registries.proxies;
  const env = { PATH: install.path, http_proxy: http, https_proxy: https, no_proxy: no };

  try {
    await steps.step("registry", `Downloading ${NAME} into the cluster's directory`, () =>
      unpackRegistry(layout.registry, env),
    );
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    throw new Error(
      `${error.message}\nRun \`sudo apt-get update\` and retry. Otherwise ${MISSING_BINARY}`,
      { cause: error },
    );
  }
}
