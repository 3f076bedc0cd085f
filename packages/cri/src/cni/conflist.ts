import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { criErrors } from "../errors.ts";
import type { NetworkList } from "./types.ts";

/**
 * Returns the network configuration from the first file by name, as every CNI runtime does, or
 * undefined if there is none. Reads synchronously, because the kubelet polls it every few seconds
 * and each async read wakes a libuv pool thread.
 * @throws CriError if the file is malformed
 */
export async function loadNetwork(dir: string): Promise<NetworkList | undefined> {
  const files = (existsSync(dir) ? readdirSync(dir) : [])
    .filter((name) => /\.(conflist|conf|json)$/.test(name))
    .sort();
  for (const file of files) {
    const path = join(dir, file);
    try {
      return parseNetwork(JSON.parse(readFileSync(path, "utf8")));
    } catch (error) {
      throw criErrors.failed(`CNI configuration ${path}`, (error as Error).message);
    }
  }
  return undefined;
}

/**
 * Accepts a plugin list, or a single-plugin configuration, which becomes a one-entry list.
 * @throws Error
 */
// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
export function parseNetwork(value: any): NetworkList {
  if (typeof value?.name !== "string" || value.name === "") throw new Error("it has no name");
  const cniVersion = value.cniVersion ?? "0.2.0";
  const plugins = Array.isArray(value.plugins) ? value.plugins : [value];
  if (plugins.length === 0) throw new Error("it lists no plugins");
  for (const plugin of plugins) {
    if (typeof plugin?.type !== "string") throw new Error("a plugin has no type");
  }
  return { cniVersion, name: value.name, plugins };
}
