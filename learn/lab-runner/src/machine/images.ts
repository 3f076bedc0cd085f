import { rmSync } from "node:fs";
import { join } from "node:path";
import { shellQuote } from "@flotilla/base";
import type { LabSpec } from "@flotilla/labs";
import { type DirectoryImage, packDirectory } from "@flotilla/oci/pack-directory.ts";
import { run } from "@flotilla/process/command.ts";
import { TutorError } from "../errors.ts";
import type { Control } from "../lab/control.ts";
import { mustRun, type Scripts } from "../lab/scripts.ts";
import { writeStoreFiles } from "./store-image.ts";
import { WEB_DIGEST, writeWebFiles } from "./web-image.ts";

const LABEL = "flotilla.lab";
const VERSIONS = ["v1", "v2"];
const STORE = "lab/store:v1";
const DOCKERCOINS = ["redis", "rng", "hasher", "worker", "webui"];

export interface ImagePorts {
  control: Control;
  /** A directory for image files, which lives as long as the cluster. */
  folder: string;
  /** Flotilla's source directory, which contains the DockerCoins example. */
  root: string;
  /** The directory of Flotilla's bundles. */
  dist: string;
  scripts: Scripts;
  env: Record<string, string>;
  tell: (text: string) => void;
}

/** Builds the images that a lab needs, unless they exist. None is pulled from a registry. */
export async function makeImages(names: LabSpec["images"], ports: ImagePorts): Promise<void> {
  if (names.includes("store")) await makeStore(ports);
  if (names.every((name) => name === "store")) return;
  const { config } = await ports.control.status();
  const runtime = config?.runtime ?? "";
  const wanted = [
    ...(names.includes("web") ? VERSIONS.map((version) => `lab/web:${version}`) : []),
    ...(names.includes("dockercoins") ? DOCKERCOINS.map((part) => `dockercoins/${part}:v0.1`) : []),
  ];
  const there = runtime === "docker" ? await dockerImages(ports.env) : (await ports.control.images()).map(({ name }) => name);
  const missing = wanted.filter((name) => !there.some((known) => known === name || known === `docker.io/${name}`));
  if (missing.some((name) => name.startsWith("lab/"))) await makeWeb(runtime, ports);
  if (missing.some((name) => name.startsWith("dockercoins/"))) await makeDockercoins(runtime, ports);
}

async function dockerImages(env: Record<string, string>): Promise<string[]> {
  const list = async (...filter: string[]) => {
    const stdout = await run(["docker", "images", "--format", "{{.Repository}}:{{.Tag}}", ...filter], { env }).catch((error) => {
      throw error.code === "ENOENT" ? new TutorError((words) => words.needsProgram("docker", "docker.io")) : error;
    });
    return stdout.trim().split("\n");
  };
  const [web, others] = await Promise.all([list("--filter", `label=${LABEL}=${WEB_DIGEST}`), list()]);
  return [...web, ...others.filter((name) => !name.startsWith("lab/"))];
}

/** Creates an image from a rootfs. The process runtime uses the directory in place; containerd gets an archive. */
async function addFolder(runtime: string, { control, folder }: ImagePorts, image: DirectoryImage, root: string): Promise<void> {
  if (runtime !== "containerd") return control.addImage(image, root);
  const archive = join(folder, "image.tar");
  try {
    await packDirectory(root, image, archive, process.arch);
    await control.loadImages(archive);
  } finally {
    rmSync(archive, { force: true });
  }
}

/** Creates the labs' etcd image. Its pods always use the process runtime, so the directory itself is the image. */
async function makeStore({ control, folder, dist, env }: ImagePorts): Promise<void> {
  if ((await control.images()).some(({ name }) => name === STORE)) return;
  const root = join(folder, "store");
  await writeStoreFiles(root, dist, env["PATH"] ?? "");
  await control.addImage({ name: STORE, cmd: ["etcd"], env: { PATH: "/bin", NODE_COMPILE_CACHE: "/tmp/compiled" } }, root);
}

async function makeWeb(runtime: string, ports: ImagePorts): Promise<void> {
  const { folder, scripts, env } = ports;
  const root = join(folder, "web");
  await writeWebFiles(root, env["PATH"] ?? "");
  for (const VERSION of VERSIONS) {
    const name = `lab/web:${VERSION}`;
    if (runtime === "docker") {
      const changes = ['CMD ["/bin/web"]', "ENV PATH=/bin", `ENV VERSION=${VERSION}`, `LABEL ${LABEL}=${WEB_DIGEST}`]
        .map((change) => `--change '${change}'`)
        .join(" ");
      await mustRun(
        `docker import ${name}`,
        `tar -C '${root}' --numeric-owner --owner=0 --group=0 -c . | docker import ${changes} - ${name}`,
        scripts,
      );
    } else await addFolder(runtime, ports, { name, cmd: ["/bin/web"], env: { PATH: "/bin", VERSION } }, root);
  }
}

async function makeDockercoins(runtime: string, ports: ImagePorts): Promise<void> {
  const { folder, root, scripts, tell } = ports;
  const program = join(root, "examples/dockercoins/build.sh");
  // The source directory may belong to another user, or be part of a Docker image, whose files can't back another image.
  const out = join(folder, "dockercoins");
  const variables = `NODE_BINARY=${shellQuote(process.execPath)} OUT=${shellQuote(out)}`;
  tell("DockerCoins …\n");
  await mustRun(program, `${variables} sh ${shellQuote(program)} ${runtime === "docker" ? "" : "--no-docker"}`, scripts);
  if (runtime === "docker") return;
  for (const name of DOCKERCOINS) {
    const cmd = name === "redis" ? ["/bin/redis-server", "/etc/redis.conf"] : ["/bin/node", `/app/${name}.mjs`];
    await addFolder(runtime, ports, { name: `dockercoins/${name}:v0.1`, cmd, env: {} }, join(out, "rootfs", name));
  }
}
