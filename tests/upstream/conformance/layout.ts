// Writes container images in the OCI image layout and serves such a directory as a registry,
// without a container engine.
import { createHash } from "node:crypto";
import {
  createReadStream,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { startRegistry, type TestRegistry } from "@flotilla/oci/testing/registry.ts";
import { ok } from "../../support/run.ts";

export interface Layer {
  /** Writes the layer's files into this directory, which is the image's root. */
  fill(root: string): void | Promise<void>;
}

export interface Image {
  /** Repository and tag, such as "e2e-test-images/agnhost:2.63.0". */
  name: string;
  /** From the lowest to the highest. Images can share layers. */
  layers: readonly Layer[];
  /** The configuration of containers, with the names that Docker uses. */
  config: {
    Entrypoint?: string[];
    Cmd?: string[];
    Env?: string[];
    User?: string;
    ExposedPorts?: Record<string, object>;
  };
}

interface Descriptor {
  mediaType: string;
  digest: string;
  /** In bytes. */
  size: number;
  annotations?: Record<string, string>;
}

const OCI = "application/vnd.oci.image";
const NAME = "org.opencontainers.image.ref.name";
const LONG = { timeoutMs: 600_000 };

export async function writeLayout(images: readonly Image[], dir: string): Promise<void> {
  mkdirSync(dirname(dir), { recursive: true });
  const work = mkdtempSync(`${dir}-`);

  try {
    mkdirSync(join(work, "blobs/sha256"), { recursive: true });
    const addText = (mediaType: string, content: object): Descriptor => {
      const text = JSON.stringify(content);
      const hex = createHash("sha256").update(text).digest("hex");
      writeFileSync(join(work, "blobs/sha256", hex), text);
      return { mediaType, digest: `sha256:${hex}`, size: Buffer.byteLength(text) };
    };

    const written = new Map<Layer, Descriptor>();
    const manifests: Descriptor[] = [];
    for (const { name, layers, config } of images) {
      for (const layer of layers) {
        if (!written.has(layer)) written.set(layer, await writeLayer(layer, work));
      }
      const descriptors = layers.map((layer) => written.get(layer)!);
      const settings = addText(`${OCI}.config.v1+json`, {
        architecture: process.arch === "x64" ? "amd64" : process.arch,
        os: "linux",
        config,
        rootfs: { type: "layers", diff_ids: descriptors.map(({ digest }) => digest) },
        history: layers.map(() => ({ created_by: "conformance" })),
      });

      const mediaType = `${OCI}.manifest.v1+json`;
      const manifest = addText(mediaType, {
        schemaVersion: 2,
        mediaType,
        config: settings,
        layers: descriptors,
      });
      manifests.push({ ...manifest, annotations: { [NAME]: name } });
    }

    writeFileSync(join(work, "oci-layout"), JSON.stringify({ imageLayoutVersion: "1.0.0" }));
    writeFileSync(join(work, "index.json"), JSON.stringify({ schemaVersion: 2, manifests }));
    // A concurrent run may have created the same directory.
    if (!existsSync(dir)) renameSync(work, dir);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

async function writeLayer(layer: Layer, work: string): Promise<Descriptor> {
  const root = join(work, "root");
  mkdirSync(root);
  await layer.fill(root);
  const file = join(work, "layer");
  await ok(
    "tar",
    ["--owner=0", "--group=0", "--numeric-owner", "-C", root, "-cf", file, "."],
    LONG,
  );
  const hash = createHash("sha256");
  await pipeline(createReadStream(file), hash);
  const hex = hash.digest("hex");
  const size = statSync(file).size;
  renameSync(file, join(work, "blobs/sha256", hex));
  rmSync(root, { recursive: true });
  return { mediaType: `${OCI}.layer.v1.tar`, digest: `sha256:${hex}`, size };
}

/**
 * Serves the images on the host's own address, from which every runtime pulls without TLS.
 * @param port the preferred port. A stable port keeps Docker from accumulating tags for the same
 *   images.
 */
export async function serveLayout(dir: string, port: number): Promise<TestRegistry> {
  const registry = await startRegistry(port).catch(() => startRegistry());
  const blobs = join(dir, "blobs/sha256");
  for (const hex of readdirSync(blobs)) registry.pushFile(`sha256:${hex}`, join(blobs, hex));
  const { manifests } = JSON.parse(readFileSync(join(dir, "index.json"), "utf8")) as {
    manifests: Descriptor[];
  };
  for (const { digest, annotations } of manifests) {
    registry.pushText(
      annotations![NAME]!,
      readFileSync(join(blobs, digest.replace("sha256:", "")), "utf8"),
    );
  }
  return registry;
}
