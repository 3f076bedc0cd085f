import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { WeighedPlugins } from "../configuration/profile.ts";
import type { Plugin } from "../plugin.ts";

/**
 * Loads a plug-in from a user's file. It runs after the built-in ones, and its score has the weight 1 unless a profile sets
 * another.
 * @throws Error that tells what the file lacks
 */
export async function loadPlugin(path: string): Promise<WeighedPlugins[number]> {
  const plugin = await read(path);
  const { name, retryOn, begin } = plugin ?? {};
  if (typeof name !== "string" || name === "" || !Array.isArray(retryOn) || typeof begin !== "function") {
    throw new Error(`${path}: the default export is no plug-in: it needs a name, a list retryOn, and a function begin`);
  }
  return { plugin: plugin as Plugin, weight: 1 };
}

async function read(path: string): Promise<Partial<Plugin> | undefined> {
  try {
    return (await import(pathToFileURL(resolve(path)).href)).default;
  } catch (error) {
    throw new Error(`the plug-in file ${path} cannot be loaded: ${(error as Error).message}`, { cause: error });
  }
}
