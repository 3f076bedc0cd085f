import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { readTextFiles } from "../../text-files.ts";
import { digest } from "../record/signature.ts";
import { writeRootfs } from "./rootfs.ts";

/**
 * An image that consists of BusyBox and shell scripts. Real clusters and the playground both build
 * it from this description.
 */
export interface ScriptImage {
  /** The name in a lab's `images`. The image is called `lab/NAME`. */
  readonly name: "web" | "shop";
  /**
   * The image's tags. The versions differ only in the environment variable VERSION, which holds the
   * tag.
   */
  readonly tags: readonly string[];
  /** The image's default command, like CMD in a Dockerfile. */
  readonly cmd: readonly string[];
  /** File contents by absolute path. Files that start with "#!" are executable. */
  readonly files: Readonly<Record<string, string>>;
  readonly directories: readonly string[];
}

const IMAGES: readonly Omit<ScriptImage, "files">[] = [
  { name: "web", tags: ["v1", "v2"], cmd: ["/bin/web"], directories: ["/www", "/data"] },
  { name: "shop", tags: ["v1", "v2"], cmd: ["/bin/shop"], directories: ["/var/lib/db"] },
];

/**
 * Reads the images in `learn/images`.
 * @param root the directory in which Flotilla is installed
 */
export function readScriptImages(root: string): ScriptImage[] {
  return IMAGES.map((image) => {
    const files = Object.entries(readTextFiles(join(root, "learn/images", image.name)));
    return { ...image, files: Object.fromEntries(files.map(([path, text]) => [`/${path}`, text])) };
  });
}

/** Computes a digest of the image's files, so that images of older versions are replaced. */
export const computeDigest = ({ files }: ScriptImage): string => digest(JSON.stringify(files));

/**
 * Writes an image's rootfs: busybox and the image's own files.
 * @throws LabError
 */
export async function writeScriptImage(
  root: string,
  { files, directories }: ScriptImage,
  path: string,
): Promise<void> {
  await writeRootfs(root, directories, path);
  // For containers that don't run as root.
  chmodSync(join(root, "tmp"), 0o1777);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
  }
}
