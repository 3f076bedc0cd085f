import { accessSync, constants } from "node:fs";
import { criErrors } from "./errors.ts";

const FOLDERS = ["/usr/bin", "/bin", "/usr/sbin", "/sbin", "/usr/local/bin", "/usr/local/sbin"];
/** The environment of the programs that the adapter uses. They don't get the adapter's own environment. */
export const TOOL_ENV = { PATH: FOLDERS.join(":"), LC_ALL: "C" };

const found = new Map<string, string>();

/** Returns the path of a program of util-linux, coreutils or iproute2. @throws CriError if it isn't installed */
export function tool(name: string): string {
  const before = found.get(name);
  if (before) return before;
  for (const folder of FOLDERS) {
    const path = `${folder}/${name}`;
    if (!isExecutable(path)) continue;
    found.set(name, path);
    return path;
  }
  throw criErrors.failed(`program "${name}" not found`, `looked in ${FOLDERS.join(", ")}; it is part of util-linux, coreutils or iproute2`);
}

export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false; // whatever the reason, it can't be executed
  }
}
