import { rmSync } from "node:fs";
import { join } from "node:path";
import { shellQuote } from "@flotilla/base";
import type { LabSpec } from "@flotilla/exercises/labs";
import { type DirectoryImage, packDirectory } from "@flotilla/oci/pack-directory.ts";
import { run } from "@flotilla/process/command.ts";
import type { ClusterSummary } from "@flotilla/rpc/control";
import { LabError } from "../errors.ts";
import type { Control } from "../lab/control.ts";
import { mustRun, type Scripts } from "../lab/scripts.ts";
import { writeEtcdFiles } from "./etcd-image.ts";
import {
  computeDigest,
  readScriptImages,
  type ScriptImage,
  writeScriptImage,
} from "./script-image.ts";

const LABEL = "flotilla.lab";
const ETCD_IMAGE = "lab/etcd:v1";
const DOCKERCOINS = ["redis", "rng", "hasher", "worker", "webui"];

export interface ImageDeps {
  control: Control;
  /** A directory for image files, which lives as long as the cluster. */
  dir: string;
  /** Flotilla's source directory, which contains `learn/images` and the DockerCoins example. */
  root: string;
  /** The directory of Flotilla's bundles. */
  dist: string;
  scripts: Scripts;
  env: Record<string, string>;
  notify: (text: string) => void;
}

/** Where a cluster's pods find their images. "cluster" stands for Flotilla's own image store. */
type Destination = "host-docker" | "containerd" | "cluster";

function getDestination(config: ClusterSummary | undefined): Destination {
  if (config?.dockerEndpoint) return "host-docker";
  return config?.runtime === "containerd" ? "containerd" : "cluster";
}

/** Builds the images that a lab needs, unless they exist. None is pulled from a registry. */
export async function makeImages(names: LabSpec["images"], deps: ImageDeps): Promise<void> {
  if (names.includes("etcd")) await buildEtcdImage(deps);
  if (names.every((name) => name === "etcd")) return;
  const { config } = await deps.control.status();
  const destination = getDestination(config);
  const images = readScriptImages(deps.root);
  const existing =
    destination === "host-docker"
      ? await dockerImages(images, deps.env)
      : (await deps.control.images()).map(({ name }) => name);
  const isMissing = (name: string) =>
    !existing.some((known) => known === name || known === `docker.io/${name}`);
  for (const image of images.filter(({ name }) => names.includes(name))) {
    if (image.tags.some((tag) => isMissing(`lab/${image.name}:${tag}`))) {
      await buildScriptImage(image, destination, deps);
    }
  }
  if (
    names.includes("dockercoins") &&
    DOCKERCOINS.some((service) => isMissing(`dockercoins/${service}:v0.1`))
  ) {
    await buildDockercoinsImages(destination, deps);
  }
}

async function dockerImages(images: ScriptImage[], env: Record<string, string>): Promise<string[]> {
  const list = async (...filter: string[]) => {
    const stdout = await run(
      ["docker", "images", "--format", "{{.Repository}}:{{.Tag}}", ...filter],
      { env },
    ).catch((error) => {
      throw error.code === "ENOENT"
        ? new LabError((messages) => messages.needsProgram("docker", "docker.io"))
        : error;
    });
    return stdout.trim().split("\n");
  };
  const upToDate = images.map((image) =>
    list("--filter", `label=${LABEL}=${computeDigest(image)}`),
  );
  const [all, ...scriptImages] = await Promise.all([list(), ...upToDate]);
  return [...scriptImages.flat(), ...all.filter((name) => !name.startsWith("lab/"))];
}

/**
 * Creates an image from a rootfs. The cluster's store copies the directory; containerd gets
 * an archive.
 */
async function addRootfs(
  destination: Destination,
  { control, dir }: ImageDeps,
  image: DirectoryImage,
  root: string,
): Promise<void> {
  if (destination !== "containerd") return control.addImage(image, root);
  const archive = join(dir, "image.tar");
  try {
    await packDirectory(root, image, archive, process.arch);
    await control.loadImages(archive);
  } finally {
    rmSync(archive, { force: true });
  }
}

/**
 * Creates the labs' etcd image. Its pods always use the process runtime, so the directory itself is
 * the image.
 */
async function buildEtcdImage({ control, dir, dist, env }: ImageDeps): Promise<void> {
  if ((await control.images()).some(({ name }) => name === ETCD_IMAGE)) return;
  const root = join(dir, "etcd");
  await writeEtcdFiles(root, dist, env["PATH"] ?? "");
  await control.addImage({ name: ETCD_IMAGE, cmd: ["etcd"], env: { PATH: "/bin" } }, root);
}

async function buildScriptImage(
  image: ScriptImage,
  destination: Destination,
  deps: ImageDeps,
): Promise<void> {
  const { dir, scripts, env } = deps;
  const root = join(dir, image.name);
  await writeScriptImage(root, image, env["PATH"] ?? "");

  for (const VERSION of image.tags) {
    const name = `lab/${image.name}:${VERSION}`;
    if (destination === "host-docker") {
      const changes = [
        `CMD ${JSON.stringify(image.cmd)}`,
        "ENV PATH=/bin",
        `ENV VERSION=${VERSION}`,
        `LABEL ${LABEL}=${computeDigest(image)}`,
      ]
        .map((change) => `--change '${change}'`)
        .join(" ");

      await mustRun(
        `docker import ${name}`,
        `tar -C '${root}' --numeric-owner --owner=0 --group=0 -c . | docker import ${changes} - ${name}`,
        scripts,
      );
    } else {
      await addRootfs(
        destination,
        deps,
        { name, cmd: [...image.cmd], env: { PATH: "/bin", VERSION } },
        root,
      );
    }
  }
}

async function buildDockercoinsImages(destination: Destination, deps: ImageDeps): Promise<void> {
  const { dir, root, scripts, notify } = deps;
  const buildScript = join(root, "examples/dockercoins/build.sh");
  // The source directory may belong to another user, or be part of a Docker image, whose files
  // can't back another image.
  const out = join(dir, "dockercoins");
  const variables = `NODE_BINARY=${shellQuote(process.execPath)} OUT=${shellQuote(out)}`;

  notify("DockerCoins …\n");
  await mustRun(
    buildScript,
    `${variables} sh ${shellQuote(buildScript)} ${destination === "host-docker" ? "" : "--no-docker"}`,
    scripts,
  );
  if (destination === "host-docker") return;

  for (const name of DOCKERCOINS) {
    const cmd =
      name === "redis"
        ? ["/bin/redis-server", "/etc/redis.conf"]
        : ["/bin/node", `/app/${name}/${name}.ts`];
    await addRootfs(
      destination,
      deps,
      { name: `dockercoins/${name}:v0.1`, cmd, env: {} },
      join(out, "rootfs", name),
    );
  }
}
