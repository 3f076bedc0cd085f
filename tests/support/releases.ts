// Upstream's binaries for tests, from conda-forge.
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { copyFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { DISTRIBUTED_COMPONENTS, getOfficialImage, NODE_PROGRAMS } from "@flotilla/cluster-spec";
import type { TestRegistry } from "@flotilla/oci/testing/registry.ts";
import type { TestCluster } from "./cluster.ts";
import { mirrorImages, readProgram } from "./mirror.ts";
import { ok } from "./run.ts";

export const CURRENT_RELEASE = "1.34.3";
export const PREVIOUS_RELEASE = "1.33.4";

const CACHE = join(process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"), "flotilla/upstream");

/** Resolves to a directory for `--upstream`. It is cached. */
export const fetchRelease = (version: string): Promise<string> =>
  fetchPrograms(version, [`kubernetes-server=${version}`, "etcd"], DISTRIBUTED_COMPONENTS);

/** Like `fetchRelease`, for blank nodes. The directory also has CoreDNS. */
export const fetchNodeRelease = (version: string): Promise<string> =>
  fetchPrograms(
    `${version}-node`,
    [`kubernetes-server=${version}`, `kubernetes-node=${version}`, "etcd", "coredns"],
    [...DISTRIBUTED_COMPONENTS, ...NODE_PROGRAMS, "coredns"],
  );

/** Resolves to a cached directory with these programs, which must need no other files. */
export async function fetchPrograms(
  cacheKey: string,
  packages: readonly string[],
  programs: readonly string[],
): Promise<string> {
  const directory = join(CACHE, cacheKey);
  if (existsSync(directory)) return directory;

  mkdirSync(CACHE, { recursive: true });
  const scratch = mkdtempSync(join(CACHE, "fetching-"));
  try {
    const prefix = join(scratch, "env");
    const channel = ["--override-channels", "--channel=conda-forge"];
    await ok("micromamba", [
      "create",
      "--yes",
      "--quiet",
      `--prefix=${prefix}`,
      ...channel,
      ...packages,
    ]);

    mkdirSync(join(scratch, "bin"));
    for (const name of programs) {
      await copyFile(join(prefix, "bin", name), join(scratch, "bin", name));
    }
    renameSync(join(scratch, "bin"), directory);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
  return directory;
}

/** Serves a release under the names of its official images, as a mirror for this cluster. */
export async function mirrorRelease(cluster: TestCluster, version: string): Promise<TestRegistry> {
  const directory = await fetchRelease(version);
  const images = DISTRIBUTED_COMPONENTS.map((name) => [
    getOfficialImage(name, version),
    { files: [readProgram(directory, name)] },
  ]);
  return mirrorImages(cluster, Object.fromEntries(images));
}
