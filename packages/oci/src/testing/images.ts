import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { type Header, pack } from "tar-stream";
import { getPlatform } from "../manifest.ts";

export const computeDigest = (data: string | Buffer): string =>
  `sha256:${createHash("sha256").update(data).digest("hex")}`;

/**
 * An entry of a layer's archive: a header and the file's content. A path instead of a header means
 * an ordinary file.
 */
export type TestEntry = readonly [
  header: string | (Partial<Header> & { name: string }),
  text?: string | Buffer,
];

export async function createLayer(...entries: TestEntry[]): Promise<Buffer> {
  const archive = pack();
  const chunks: Buffer[] = [];
  archive.on("data", (chunk) => void chunks.push(chunk as Buffer));
  const ended = new Promise<void>((resolve) => void archive.once("end", () => resolve()));
  for (const [header, text = ""] of entries) {
    const full = typeof header === "string" ? { name: header } : header;
    archive.entry(
      { mtime: new Date(1_000_000_000_000), ...full, size: Buffer.byteLength(text) },
      text,
    );
  }
  archive.finalize();
  await ended;
  return Buffer.concat(chunks);
}

export interface TestImage {
  blobs: Map<string, Buffer>;
  manifest: string;
  id: string;
}

/**
 * Creates an image from uncompressed layers, lowest first. It defaults to the host's architecture.
 */
export function createTestImage(
  layers: readonly Buffer[],
  config: object = {},
  {
    architecture = getPlatform(process.arch).architecture,
    compress = gzipSync as (data: Buffer) => Buffer,
  } = {},
): TestImage {
  const blobs = new Map<string, Buffer>();
  const put = (data: Buffer) => {
    blobs.set(computeDigest(data), data);
    return { digest: computeDigest(data), size: data.length };
  };
  const text = JSON.stringify({
    architecture,
    os: "linux",
    config,
    rootfs: { type: "layers", diff_ids: layers.map(computeDigest) },
  });
  const configDescriptor = put(Buffer.from(text));
  const manifest = JSON.stringify({
    schemaVersion: 2,
    mediaType: "application/vnd.oci.image.manifest.v1+json",
    config: { mediaType: "application/vnd.oci.image.config.v1+json", ...configDescriptor },
    layers: layers.map((layer) => ({
      mediaType: "application/vnd.oci.image.layer.v1.tar+gzip",
      ...put(compress(layer)),
    })),
  });
  return { blobs, manifest, id: configDescriptor.digest };
}
