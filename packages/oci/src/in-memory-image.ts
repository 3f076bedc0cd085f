import { createHash } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { pack } from "tar-stream";
import { getPlatform } from "./manifest.ts";

/**
 * An image in memory. Its manifest, its configuration and its layer are blobs, whose names are
 * their digests.
 */
export interface InMemoryImage {
  /** The manifest's digest. */
  digest: string;
  blobs: ReadonlyMap<string, { mediaType: string; bytes: Buffer }>;
}

const OCI = "application/vnd.oci.image";

/**
 * Builds an image that contains a single binary as its entrypoint. The digests are reproducible.
 */
export async function imageFromBinary(
  entrypoint: readonly [string, ...string[]],
  binary: Buffer,
  arch: string,
): Promise<InMemoryImage> {
  const [path] = entrypoint;

  const archive = pack();
  archive.entry({ name: path.slice(1), mode: 0o755, mtime: new Date(0) }, binary);
  archive.finalize();
  // tar-stream's streams come from the package "streamx", which doesn't match Node's types.
  const layer = await buffer(archive as unknown as NodeJS.ReadableStream);

  const blobs = new Map<string, { mediaType: string; bytes: Buffer }>();
  const add = (mediaType: string, bytes: Buffer) => {
    const digest = `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
    blobs.set(digest, { mediaType, bytes });
    return { mediaType, digest, size: bytes.length };
  };

  const layerEntry = add(`${OCI}.layer.v1.tar`, layer);
  const settings = {
    ...getPlatform(arch),
    config: { Entrypoint: entrypoint },
    rootfs: { type: "layers", diff_ids: [layerEntry.digest] },
  };
  const config = add(`${OCI}.config.v1+json`, Buffer.from(JSON.stringify(settings)));

  const manifest = {
    schemaVersion: 2,
    mediaType: `${OCI}.manifest.v1+json`,
    config,
    layers: [layerEntry],
  };
  return { digest: add(manifest.mediaType, Buffer.from(JSON.stringify(manifest))).digest, blobs };
}
