// Copies upstream's binaries into a cluster's state directory, which all nodes see. The cluster
// then depends neither on the user's directory nor on the image store.
import { createHash } from "node:crypto";
import { constants, existsSync, mkdirSync, renameSync, statSync } from "node:fs";
import { chmod, copyFile, readFile } from "node:fs/promises";
import { isAbsolute, join } from "node:path";
import { type Clock, errorMessage } from "@flotilla/base";
import {
  DISTRIBUTED_COMPONENTS,
  describeRelease,
  getOfficialImage,
  type Layout,
  NODE_PROGRAMS,
  type Release,
  requireSupportedEtcd,
  requireSupportedVersion,
  SpecError,
} from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import { ImageError, ImageStore, locate, resolveIn } from "@flotilla/oci";
import { removeTree } from "@flotilla/process";
import { capture, run } from "@flotilla/process/command.ts";
import { pullForCluster, type RegistryAccess } from "./registry-access.ts";

/** The optional etcd tools of a release. Up to etcd 3.5, both can restore a snapshot. */
const ETCD_TOOLS = ["etcdutl", "etcdctl"];
const IMAGE_BIN_DIR = "/usr/local/bin";
const VERSION_TIMEOUT_MS = 60_000;

interface InstallDeps {
  clock: Clock;
  registries: RegistryAccess;
}

interface InstallOptions {
  /** The release to install: a version, or the absolute path of a directory. */
  source: string;
  steps: Steps;
  /** Whether the nodes run its kubeadm and kubelet. */
  withNodePrograms?: boolean;
  /** Validates the release, and may run its binaries. If it throws, nothing is installed. */
  check: (release: Release) => Promise<void>;
}

/**
 * Installs a release from its official images or from a directory.
 * @throws SpecError if it can't be had, is incomplete, or isn't supported
 */
export async function installRelease(
  layout: Layout,
  deps: InstallDeps,
  { source, steps, withNodePrograms, check }: InstallOptions,
): Promise<Release> {
  if (withNodePrograms && !isAbsolute(source)) {
    throw new SpecError(
      "these nodes need kubeadm and the kubelet, which no image has; use a directory of binaries",
    );
  }

  const files = isAbsolute(source)
    ? findInDirectory(source, [
        ...DISTRIBUTED_COMPONENTS,
        ...(withNodePrograms ? NODE_PROGRAMS : []),
      ])
    : await findInImages(layout, deps, source, steps);

  const staging = join(layout.state, "upstream.new");
  await removeTree(staging);
  mkdirSync(staging, { recursive: true });

  try {
    for (const [name, path] of files) {
      await copyFile(path, join(staging, name), constants.COPYFILE_FICLONE);
      await chmod(join(staging, name), 0o755);
    }

    const release = await inspectRelease(staging, withNodePrograms);
    if (!isAbsolute(source) && release.version !== source) {
      throw new SpecError(`the images of Kubernetes ${source} contain version ${release.version}`);
    }
    await check(release);

    const directory = join(layout.releases, `${release.version}-etcd-${release.etcdVersion}`);
    mkdirSync(layout.releases, { recursive: true });
    if (existsSync(directory)) {
      await addMissingPrograms(staging, directory, release);
    } else {
      renameSync(staging, directory);
    }
    return { ...release, directory, restoreTool: await findRestoreTool(directory) };
  } finally {
    await removeTree(staging);
  }
}

/**
 * Adds the programs that an installed release lacks. Components and snapshots may use the installed
 * programs, so none is replaced.
 * @throws SpecError if one differs
 */
async function addMissingPrograms(from: string, to: string, release: Release): Promise<void> {
  const hash = async (path: string) =>
    createHash("sha256")
      .update(await readFile(path))
      .digest("hex");

  for (const name of DISTRIBUTED_COMPONENTS) {
    if ((await hash(join(from, name))) === (await hash(join(to, name)))) continue;
    throw new SpecError(
      `the cluster already has ${describeRelease(release)} with a different ${name}; use those binaries, or another patch release`,
    );
  }

  for (const name of ETCD_TOOLS) {
    if (isFile(join(from, name)) && !isFile(join(to, name))) {
      renameSync(join(from, name), join(to, name));
    }
  }
}

const isFile = (path: string) => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** Returns whether the value of `--upstream` is a directory with kubeadm and the kubelet. */
export const hasNodePrograms = (source: string): boolean =>
  isAbsolute(source) && NODE_PROGRAMS.every((name) => existsSync(join(source, name)));

/** Returns the paths of the programs by name. */
function findInDirectory(directory: string, required: readonly string[]): Map<string, string> {
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory()) {
    throw new SpecError(`${directory} is neither a directory nor a version such as 1.34.3`);
  }

  const exists = (name: string) => isFile(join(directory, name));
  const missing = required.filter((name) => !exists(name));
  if (missing.length > 0) throw new SpecError(`${directory} lacks ${missing.join(", ")}`);

  const names = [...required, ...ETCD_TOOLS.filter(exists)];
  return new Map(names.map((name) => [name, join(directory, name)]));
}

async function findInImages(
  layout: Layout,
  deps: InstallDeps,
  version: string,
  steps: Steps,
): Promise<Map<string, string>> {
  requireSupportedVersion(version);
  const store = new ImageStore(layout.imageStore, deps.clock);
  const pull = (name: string) =>
    steps
      .step("pull", `Pulling ${name}`, () => pullForCluster(layout, deps, name))
      .catch((error) => {
        if (!(error instanceof ImageError)) throw error;
        throw new SpecError(`Kubernetes ${version} is not available: ${error.message}`, {
          cause: error,
        });
      });

  const files = new Map<string, string>();
  // etcd comes last, because its image also exists for a version that doesn't.
  for (const component of DISTRIBUTED_COMPONENTS.toReversed()) {
    const image = getOfficialImage(component, version);
    const layers = store.listLayerDirs(store.find(image) ?? (await pull(image)));

    for (const name of [component, ...(component === "etcd" ? ETCD_TOOLS : [])]) {
      const path = locate(layers, resolveIn(layers, `${IMAGE_BIN_DIR}/${name}`));
      if (path && isFile(path)) files.set(name, path);
    }
    if (!files.has(component)) throw new SpecError(`${image} lacks ${IMAGE_BIN_DIR}/${component}`);
  }

  return files;
}

async function inspectRelease(directory: string, withNodePrograms = false): Promise<Release> {
  const versions = new Map<string, string>();
  for (const name of [...DISTRIBUTED_COMPONENTS, ...(withNodePrograms ? ["kubelet"] : [])]) {
    versions.set(name, await readVersion(directory, name));
  }

  const version = versions.get("kube-apiserver") ?? "";
  const etcdVersion = versions.get("etcd") ?? "";
  requireSupportedVersion(version);
  requireSupportedEtcd(etcdVersion);
  for (const [name, other] of versions) {
    if (name !== "etcd" && other !== version) {
      throw new SpecError(`${name} has version ${other}, but kube-apiserver has ${version}`);
    }
  }

  return {
    version,
    etcdVersion,
    directory,
    restoreTool: await findRestoreTool(directory),
    ...(withNodePrograms && { hasNodePrograms: true }),
  };
}

async function readVersion(directory: string, name: string): Promise<string> {
  const argv = [join(directory, name), "--version"];
  const text = await run(argv, { timeoutMs: VERSION_TIMEOUT_MS }).catch((error) => {
    throw new SpecError(`${name} doesn't run on this host: ${errorMessage(error)}`, {
      cause: error,
    });
  });

  const version = /^(?:etcd Version: |Kubernetes v)(\d+\.\d+\.\d+[-.\w]*)/m.exec(text)?.[1];
  if (version) return version;
  throw new SpecError(`${name} is not upstream's: --version prints "${text.split("\n")[0]}"`);
}

async function findRestoreTool(directory: string): Promise<string | undefined> {
  for (const name of ETCD_TOOLS.filter((each) => isFile(join(directory, each)))) {
    const argv = [join(directory, name), "snapshot", "restore", "--help"];
    const { stdout } = await capture(argv, { timeoutMs: VERSION_TIMEOUT_MS });
    if (stdout.includes("--bump-revision")) return name;
  }
  return undefined;
}
