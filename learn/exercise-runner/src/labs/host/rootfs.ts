import { existsSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { copyBinary } from "@flotilla/oci/copy-binary.ts";
import { run } from "@flotilla/process/command.ts";
import { LabError } from "../errors.ts";

/**
 * Writes an image rootfs with busybox's shell and tools.
 * @param dirs directories to create besides the standard ones
 * @param path the PATH to search for busybox
 * @throws LabError if busybox is not installed on the host
 */
export async function writeRootfs(
  root: string,
  dirs: readonly string[],
  path: string,
): Promise<void> {
  rmSync(root, { recursive: true, force: true });
  for (const name of ["bin", "etc", "tmp", "proc", "sys", "dev", ...dirs]) {
    mkdirSync(join(root, name), { recursive: true });
  }
  const busybox = path
    .split(delimiter)
    .map((dir) => join(dir, "busybox"))
    .find(existsSync);
  if (!busybox) {
    throw new LabError((messages) => messages.needsProgram("busybox", "busybox-static"));
  }
  await copyBinary(root, busybox);
  const stdout = await run([busybox, "--list"]);
  for (const applet of stdout.trim().split("\n")) {
    if (applet !== "busybox") symlinkSync("busybox", join(root, "bin", applet));
  }
}
