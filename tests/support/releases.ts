// Upstream's binaries for tests, from conda-forge.
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { copyFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { DISTRIBUTED_COMPONENTS, getOfficialImage, NODE_PROGRAMS } from "@flotilla/cluster-spec";
import { createLayer, createTestImage } from "@flotilla/oci/testing/images.ts";
import { startRegistry, type TestRegistry } from "@flotilla/oci/testing/registry.ts";
import type { TestCluster } from "./cluster.ts";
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
    for (const name of programs)
      await copyFile(join(prefix, "bin", name), join(scratch, "bin", name));
    renameSync(join(scratch, "bin"), directory);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
  return directory;
}

/** Serves a release under the names of its official images, as a mirror for this cluster. */
export async function mirrorRelease(cluster: TestCluster, version: string): Promise<TestRegistry> {
  const directory = await fetchRelease(version);
  const registry = await startRegistry();
  const compress = (layer: Buffer) => gzipSync(layer, { level: 0 });

  const mirrors: Record<string, object> = {};
  for (const name of DISTRIBUTED_COMPONENTS) {
    const [host = "", path = ""] = getOfficialImage(name, version).split("/");
    const header = { name: `usr/local/bin/${name}`, mode: 0o755 };
    const layer = await createLayer([header, readFileSync(join(directory, name))]);
    registry.push(path, createTestImage([layer], {}, { compress }));
    mirrors[host] = { endpoint: [`http://${registry.host}`] };
  }

  mkdirSync(cluster.stateDir, { recursive: true });
  writeFileSync(join(cluster.stateDir, "registries.yaml"), JSON.stringify({ mirrors }));
  return registry;
}
