import type { FlagSpecs } from "./flags.ts";

/**
 * Reads flags from the environment as etcd does: with the prefix ETCD, the variable ETCD_DATA_DIR
 * sets `--data-dir`.
 * @returns arguments to prepend to the command line, which takes precedence
 */
export function flagsFromEnvironment(
  specs: FlagSpecs,
  prefix: string,
  env: Readonly<Record<string, string | undefined>>,
  given: readonly string[],
): string[] {
  const names = new Set(given.map((arg) => /^--([^=]+)/.exec(arg)?.[1]));
  const flags: string[] = [];
  for (const name of Object.keys(specs)) {
    const value = env[`${prefix}_${name.toUpperCase().replaceAll("-", "_")}`];
    if (value && !names.has(name)) flags.push(`--${name}=${value}`);
  }
  return flags;
}
