// Serves test images under the names of public ones.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { createLayer, createTestImage, type TestEntry } from "@flotilla/oci/testing/images.ts";
import { startRegistry, type TestRegistry } from "@flotilla/oci/testing/registry.ts";
import type { TestCluster } from "./cluster.ts";
import { PATH } from "./debian.ts";
import { ok } from "./run.ts";

export interface Image {
  /** A directory that becomes the lower layer. */
  rootfs?: string;
  files?: TestEntry[];
  /** As in the OCI image configuration. */
  config?: { Entrypoint?: string[]; User?: string };
  /** Environment variables besides PATH, as NAME=value. */
  env?: string[];
}

/** Returns a program of a directory, as a file in an image's /usr/local/bin. */
export const readProgram = (directory: string, name: string): TestEntry => [
  { name: `usr/local/bin/${name}`, mode: 0o755 },
  readFileSync(join(directory, name)),
];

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
