// Serves programs from conda-forge and Debian under the names of their public images, so that the
// addons' own manifests run unchanged.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { createLayer, createTestImage, type TestEntry } from "@flotilla/oci/testing/images.ts";
import { startRegistry, type TestRegistry } from "@flotilla/oci/testing/registry.ts";
import type { TestCluster } from "../../support/cluster.ts";
import { debianRootfs, PATH } from "../../support/debian.ts";
import { fetchPrograms } from "../../support/releases.ts";
import { ok } from "../../support/run.ts";

export interface Image {
  /** A directory that becomes the lower layer. */
  rootfs?: string;
  files?: TestEntry[];
  /** As in the OCI image configuration. */
  config?: { Entrypoint?: string[]; User?: string };
  /** Environment variables besides PATH, as NAME=value. */
  env?: string[];
}

/** Resolves to a root file system with all programs that come from Debian. */
export const fetchDebian = (): Promise<string> =>
  debianRootfs(["git", "tini", "redis-server", "prometheus-node-exporter"]);

/** Returns a program of a conda-forge package, as a file in /usr/local/bin. */
export async function fetchProgram(spec: string, name: string): Promise<TestEntry> {
  const directory = await fetchPrograms(spec, [spec], [name]);
  return [{ name: `usr/local/bin/${name}`, mode: 0o755 }, readFileSync(join(directory, name))];
}

/** Starts a registry with the images, and makes it the cluster's mirror of their registries. */
export async function mirrorImages(
  cluster: TestCluster,
  images: Record<string, Image>,
): Promise<TestRegistry> {
  const registry = await startRegistry();
  const compress = (layer: Buffer) => gzipSync(layer, { level: 0 });
  const archive = join(cluster.home, "layer.tar");

  const mirrors: Record<string, object> = {};
  for (const [name, { rootfs, files = [], config, env = [] }] of Object.entries(images)) {
    const layers = [await createLayer(...files)];
    if (rootfs) {
      await ok("tar", ["-C", rootfs, "--exclude=./dev/*", "-cf", archive, "."]);
      layers.unshift(readFileSync(archive));
    }

    const [host = "", ...path] = name.split("/");
    const Env = [`PATH=/usr/local/bin:${PATH}`, ...env];
    registry.push(path.join("/"), createTestImage(layers, { Env, ...config }, { compress }));
    mirrors[host] = { endpoint: [`http://${registry.host}`] };
  }

  mkdirSync(cluster.stateDir, { recursive: true });
  writeFileSync(join(cluster.stateDir, "registries.yaml"), JSON.stringify({ mirrors }));
  return registry;
}
