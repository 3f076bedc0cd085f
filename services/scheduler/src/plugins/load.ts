import { createRequire } from "node:module";
import { resolve } from "node:path";
import type { WeightedPlugins } from "../configuration/profile.ts";
import type { Plugin } from "../plugin.ts";

/**
 * Loads an out-of-tree plugin from a file. It runs after the built-in ones, and its score has the
 * weight 1 unless a profile sets another.
 * @throws Error if the file can't be imported or exports no valid plugin
 */
export function loadPlugin(path: string): WeightedPlugins[number] {
  const plugin = read(path);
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

function read(path: string): Partial<Plugin> | undefined {
  try {
    // A bundle runs as a script with a code cache, in which import() doesn't work.
    const file = resolve(path);
    return createRequire(file)(file).default;
  } catch (error) {
    throw new Error(`the plugin file ${path} cannot be loaded: ${(error as Error).message}`, {
      cause: error,
    });
  }
}
