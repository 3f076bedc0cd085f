import { accessSync, constants } from "node:fs";
import { criErrors } from "./errors.ts";

const BIN_DIRS = ["/usr/bin", "/bin", "/usr/sbin", "/sbin", "/usr/local/bin", "/usr/local/sbin"];
/** The environment for helper binaries, which don't inherit the runtime's. */
export const TOOL_ENV = { PATH: BIN_DIRS.join(":"), LC_ALL: "C" };

const found = new Map<string, string>();

/**
 * Returns the path of a binary: crun, catatonit, or one from util-linux, coreutils or iproute2.
 * @throws CriError if it isn't installed
 */
export function tool(name: string): string {
  const cached = found.get(name);
  if (cached) return cached;
  for (const dir of BIN_DIRS) {
    const path = `${dir}/${name}`;
    if (!isExecutable(path)) continue;
    found.set(name, path);
    return path;
  }
  const remedy = ["crun", "catatonit"].includes(name)
    ? `install the package ${name}`
    : "it is part of util-linux, coreutils or iproute2";
  throw criErrors.failed(
    `binary "${name}" not found`,
    `searched ${BIN_DIRS.join(", ")}; ${remedy}`,
  );
}

export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false; // whatever the reason, it can't be executed
  }
}
