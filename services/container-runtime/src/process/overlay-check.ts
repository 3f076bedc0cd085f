import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { criErrors, run, tool } from "@flotilla/cri";

/**
 * Returns a function that reports whether overlayfs can be mounted in `rootDir`. Kernels before
 * 5.11 can't do this without root, and none can on top of another overlay. It is probed once,
 * before the first container starts.
 * @throws CriError if there is no such snapshotter
 */
export function overlayCheck(rootDir: string, snapshotter: string): () => Promise<boolean> {
  if (!["", "overlayfs", "native"].includes(snapshotter)) {
    throw criErrors.invalid(
      `--snapshotter takes overlayfs or native, not ${JSON.stringify(snapshotter)}`,
    );
  }
  if (snapshotter !== "") return async () => snapshotter === "overlayfs";
  let supported: Promise<boolean> | undefined;
  return () => {
    supported ??= tryMount(join(rootDir, "overlay-check"));
    return supported;
  };
}

async function tryMount(dir: string): Promise<boolean> {
  for (const name of ["lower", "upper", "work", "root"]) {
    mkdirSync(join(dir, name), { recursive: true });
  }
  // Relative paths need no escaping.
  const mount = [
    tool("mount"),
    "-t",
    "overlay",
    "overlay",
    "-o",
    "lowerdir=lower,upperdir=upper,workdir=work",
    "root",
  ];
  // The mount disappears together with the namespace in which it is made.
  const { code } = await run([tool("unshare"), "--mount", ...mount], { cwd: dir });
  rmSync(dir, { recursive: true, force: true });
  return code === 0;
}
