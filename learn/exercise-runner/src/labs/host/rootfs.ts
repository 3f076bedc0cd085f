import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { copyBinary } from "@flotilla/oci/copy-binary.ts";
import { capture, run } from "@flotilla/process/command.ts";
import { LabError } from "../errors.ts";

/**
 * A wget that enforces its timeout with `timeout`. Debian builds BusyBox without
 * FEATURE_WGET_TIMEOUT, and its wget then crashes on `-T`, which most tutorials use.
 */
const WGET_WITH_TIMEOUT = `#!/bin/sh
seconds=
for argument; do
  shift
  if [ "$seconds" = next ]; then seconds=$argument; continue; fi
  case $argument in
    -T | --timeout) seconds=next ;;
    -qT) seconds=next; set -- "$@" -q ;;
    -T* | --timeout=*) seconds=\${argument#-T}; seconds=\${seconds#*=} ;;
    *) set -- "$@" "$argument" ;;
  esac
done
[ -n "$seconds" ] || exec busybox wget "$@"

exec 3>&2 2>/dev/null
(timeout "$seconds" busybox wget "$@" 2>&3)
code=$?
[ $code = 143 ] || exit $code
echo "wget: download timed out" >&3
exit 1
`;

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

  const { stdout: help, stderr: usage } = await capture([busybox, "wget", "--help"]);
  if (stdout.includes("\nwget\n") && !`${help}${usage}`.includes("-T SEC")) {
    rmSync(join(root, "bin/wget"));
    writeFileSync(join(root, "bin/wget"), WGET_WITH_TIMEOUT, { mode: 0o755 });
  }
}
