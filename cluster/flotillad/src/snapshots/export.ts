import { existsSync, readFileSync, realpathSync, renameSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isWithin, siBytes } from "@flotilla/base";
import { getDistribution, getHollowCount, usesHostDocker } from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { listImages } from "@flotilla/cri/images.ts";
import { canonicalName, ImageStore } from "@flotilla/oci";
import { STATE_FORMAT } from "@flotilla/process/state-format.ts";
import { parseKeyLines } from "@flotilla/rpc/etcd/key-lines";
import type { Tree } from "./archive/pack.ts";
import type { SnapshotDeps } from "./deps.ts";
import {
  type ExportFile,
  formatClusterFile,
  type ImageSettings,
  imageSettings,
} from "./export-file.ts";
import { generatedFiles } from "./generated-files.ts";
import { imageNames } from "./images.ts";
import { runPack } from "./run-archive.ts";
import { withDiskSpaceGuard } from "./space.ts";
import type { Snapshot, SnapshotPaths } from "./store.ts";
import { volumeDirectories } from "./volumes.ts";

/** What a node's shell leaves behind, such as its history and copies of admin.conf. */
const PERSONAL_FILES = ["root", "tmp", "var/tmp"];

/**
 * Writes a snapshot to a new file. It appears when it is complete.
 * @throws UsageError
 */
export async function exportSnapshot(
  deps: SnapshotDeps,
  name: string,
  file: string,
  steps: Steps,
  canceled: AbortSignal,
): Promise<void> {
  const { clock, layout, store } = deps;
  const { createdMs, spec, chaos, images } = store.get(name);
  const paths = store.paths(name);

  if (usesHostDocker(spec)) {
    throw new UsageError(
      "Docker has this cluster's images, so an export would be incomplete. Create a cluster with --runtime process",
    );
  }
  if (!getDistribution(spec).capabilities.exports) {
    throw new UsageError("only snapshots of Flotilla's own components can be exported");
  }
  if (spec.blank) {
    throw new UsageError("kubeadm has set up these nodes, so a clone couldn't get its own keys");
  }
  if (getHollowCount(spec) > 0) {
    throw new UsageError(
      "a snapshot with hollow nodes can't be exported. Remove them, and save another one",
    );
  }
  if (!file.startsWith("/") || !existsSync(dirname(file))) {
    throw new UsageError(`${dirname(file)}: there is no such directory`);
  }
  if (isWithin(realpathSync(dirname(file)), layout.state)) {
    throw new UsageError(`${file} would be deleted with the cluster; choose another directory`);
  }
  if (existsSync(file)) throw new UsageError(`${file} exists; choose another file`);

  await steps.step("verify", `Verifying snapshot "${name}"`, () => store.verify(name, canceled));

  const imageStore = new ImageStore(layout.imageStore, clock);
  const sources = [
    ...images.registered.map(({ image, isCopied }, index) => ({
      image,
      layers: [isCopied ? paths.image(index) : image.rootfs],
    })),
    ...images.pulled.map((image) => ({
      image: { ...image.config, name: image.name },
      layers: imageStore.listLayerDirs(image),
    })),
  ];
  for (const { image, layers } of sources) {
    if (layers.includes("/")) {
      throw new UsageError(`the image ${image.name} is the whole host, which can't be exported`);
    }
    const missing = layers.find((layer) => !existsSync(layer));
    if (missing) {
      throw new UsageError(
        `the image ${image.name} can't be exported, because ${missing} was deleted`,
      );
    }
  }

  if (spec.dockerInNodes) await warnAboutMissingImages(deps, name, sources, steps);

  const contents = { name, createdMs, spec, chaos, paths, sources };
  await writeArchive(deps, contents, { file, steps, canceled });
  steps.info(
    `Exported snapshot "${name}" (${siBytes(statSync(file).size)}). It has the cluster's Secrets and the data of its volumes`,
  );
}

/** Names the images of pods that an export lacks, such as those that were built on a node. */
async function warnAboutMissingImages(
  { layout, store }: SnapshotDeps,
  snapshot: string,
  sources: ArchiveContents["sources"],
  steps: Steps,
): Promise<void> {
  // Every cluster has the images of its own components.
  const components = (await listImages(layout.images)).filter(({ namespaces }) => namespaces);
  const included = [...components, ...sources.map(({ image }) => image)];
  const known = new Set(included.map(({ name }) => canonicalName(name)));
  const missing = imageNames(store.keys(snapshot)).filter(
    (name) => !known.has(canonicalName(name)),
  );
  if (missing.length === 0) return;
  steps.info(
    `Warning: the export lacks ${missing.join(", ")}. Snapshots don't have the images that were built on a node. Push those, run \`flotilla image pull\` for each, and save another snapshot`,
  );
}

interface ArchiveContents
  extends Pick<Snapshot, "name" | "createdMs" | "spec" | "chaos">,
    Pick<ExportFile, "deniesHostAccess"> {
  /** Where etcd's keys and the nodes' files are. */
  paths: SnapshotPaths;
  /** The images, each with the directories that its files are merged from. */
  sources: { image: ImageSettings; layers: string[] }[];
}

export interface ArchiveTarget {
  /** The absolute path of the new file. */
  file: string;
  steps: Steps;
  canceled: AbortSignal;
}

/** Writes the file from which `importSnapshot` creates a clone. It appears when it is complete. */
export async function writeArchive(
  { clock, install }: SnapshotDeps,
  { name, createdMs, spec, chaos, deniesHostAccess, paths, sources }: ArchiveContents,
  { file, steps, canceled }: ArchiveTarget,
): Promise<void> {
  const description: ExportFile = {
    apiVersion: "flotilla.dev/v1alpha1",
    kind: "Snapshot",
    format: STATE_FORMAT,
    name,
    createdMs,
    cluster: formatClusterFile(spec),
    chaos,
    origin: {
      nodes: spec.nodes.map(({ name, address }) => ({ name, address })),
    },
    images: sources.map(({ image }) => imageSettings(image)),
    deniesHostAccess,
  };

  const keys = parseKeyLines(readFileSync(paths.keys));
  const trees: Tree[] = [
    // The user's directory may be a symlink.
    ...sources.map(({ layers }, index) => ({
      path: `images/${index}`,
      layers: layers.map((layer) => `${layer}/`),
      exclude: [],
    })),
    ...spec.nodes.map((node) => ({
      path: `nodes/${node.name}`,
      layers: [paths.node(node.name)],
      exclude: [...PERSONAL_FILES, ...generatedFiles(paths.node(node.name))],
      volumes: volumeDirectories(keys, node),
    })),
  ];
  for (const directory of new Set(trees.flatMap(({ volumes }) => volumes ?? []))) {
    if (PERSONAL_FILES.some((each) => isWithin(directory, each))) {
      steps.info(`Warning: the data of the PersistentVolume in /${directory} is left out`);
    }
  }

  const output = join(dirname(file), `.${basename(file)}.flotilla.new`);
  const job = {
    output,
    description: JSON.stringify(description, null, 2),
    keys: paths.keys,
    trees,
  };
  try {
    rmSync(output, { force: true });
    const { omitted } = await steps.step("export", `Writing ${file}`, () =>
      withDiskSpaceGuard(clock, dirname(file), canceled, (signal) => runPack(install, job, signal)),
    );
    if (omitted.length > 0) {
      steps.info(
        `Warning: ${omitted.length} item(s) were left out, such as ${JSON.stringify(omitted[0])}`,
      );
    }
    renameSync(output, file);
  } finally {
    rmSync(output, { force: true });
  }
}
