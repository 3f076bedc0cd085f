import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ScriptImage } from "@flotilla/exercises/labs";
import { digest } from "../record/signature.ts";
import { writeRootfs } from "./rootfs.ts";

/** Changes with the image's contents, so that images of older versions are replaced. */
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
