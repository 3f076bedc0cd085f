import { copyFileSync, existsSync, mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import { componentEnv, getBundlePath, nodeCommand } from "@flotilla/cluster-spec";
import { ADDON_COMPONENTS, componentImage } from "@flotilla/cluster-spec/manifests/index.ts";
import { copyBinary } from "@flotilla/oci/copy-binary.ts";
import { packImages } from "@flotilla/oci/pack-directory.ts";
import { removeTree } from "@flotilla/process";
import type { HostDeps } from "./dependencies.ts";

/** The binaries that kube-proxy and the pod network run. */
const BINARIES = [
  ...["sh", "cat", "grep", "sleep", "ip", "bridge", "nft", "iptables", "iptables-save"],
  ...["nsenter", "unshare", "setsid", "mount", "tr", "tail"],
];
const PATH = "/bin";
const DIST = "/opt/flotilla";

const images = (): string[] =>
  ADDON_COMPONENTS.map((component) => componentImage(component, {} as ClusterSpec));

/** Prints the images that system pods need on a host with another container runtime. */
export const printImages = ({ terminal }: HostDeps): void => terminal.print(images().join("\n"));

/**
 * Writes these images to an archive for `ctr images import` or `docker load`. They aren't in any
 * registry, so they are built from this host's binaries.
 * @throws Error if a binary is missing
 */
export async function saveImages(
  { dist, path, terminal }: HostDeps,
  archive: string,
): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), "flotilla-images-"));
  try {
    for (const dir of ["bin", "etc", "run", "tmp", "proc", "sys", "dev", "var/lib", DIST]) {
      mkdirSync(join(root, dir), { recursive: true });
    }
    for (const binary of BINARIES) await copyBinary(root, lookPath(path, binary));
    await copyBinary(root, process.execPath);

    for (const component of ADDON_COMPONENTS) {
      for (const extension of ["js", "mjs"]) {
        const file = `${getBundlePath(component)}.${extension}`;
        copyFileSync(join(dist, file), join(root, DIST, file));
      }
    }

    const addon = `koffi-linux-${process.arch}.node`;
    copyFileSync(join(dist, addon), join(root, DIST, addon));

    const install = { node: "/bin/node", dist: DIST, path: PATH };
    const entries = ADDON_COMPONENTS.map((component, i) => ({
      name: images()[i]!,
      entrypoint: nodeCommand(install, component),
      cmd: [],
      env: componentEnv(install, component),
    }));
    await packImages(root, entries, resolve(archive), process.arch);
    for (const { name } of entries) terminal.print(`[config/images] Saved ${name}`);
  } finally {
    await removeTree(root);
  }
}

function lookPath(path: string, binary: string): string {
  const found = path
    .split(":")
    .map((dir) => join(dir, binary))
    .find(existsSync);
  if (!found) throw new Error(`${binary} not found in system path`);
  return found;
}
