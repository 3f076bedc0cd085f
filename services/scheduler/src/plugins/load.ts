import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { WeightedPlugins } from "../configuration/profile.ts";
import type { Plugin } from "../plugin.ts";

/**
 * Loads an out-of-tree plugin from a file. It runs after the built-in ones, and its score has the
 * weight 1 unless a profile sets another.
 * @throws Error if the file can't be imported or exports no valid plugin
 */
export async function loadPlugin(path: string): Promise<WeightedPlugins[number]> {
  const plugin = await read(path);
  const { name, retryOn, begin } = plugin ?? {};
  if (
    typeof name !== "string" ||
    name === "" ||
    !Array.isArray(retryOn) ||
    typeof begin !== "function"
  ) {
    throw new Error(
      `${path}: the default export is not a plugin: it needs a name, a list retryOn, and a function begin`,
    );
  }
  return { plugin: plugin as Plugin, weight: 1 };
}

async function read(path: string): Promise<Partial<Plugin> | undefined> {
  try {
    return (await import(pathToFileURL(resolve(path)).href)).default;
  } catch (error) {
    throw new Error(`the plugin file ${path} cannot be loaded: ${(error as Error).message}`, {
      cause: error,
    });
  }
}
