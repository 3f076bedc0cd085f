import { readFileSync } from "node:fs";
import { GIT_VERSION } from "@flotilla/base";
import { flagsFromEnvironment } from "@flotilla/process/env-flags.ts";
import { type FlagSpecs, helpText } from "@flotilla/process/flags.ts";
import { FLAGS } from "./options.ts";
import { SERVER_VERSION } from "./version.ts";

/** The arguments to start with, or else a text to print and the exit code. */
export type CommandLine = { argv: string[] } | { exit: number; text: string };

/** Flags that all of Flotilla's components have, in addition to etcd's. */
const COMMON: FlagSpecs = {
  v: { type: "int", default: 0, help: "number for the log level verbosity" },
  version: { type: "bool", default: false, help: "print version information and quit" },
  help: { type: "bool", default: false, help: "print this" },
  "config-file": {
    type: "string",
    help: "Path to the server configuration file; then other command-line flags and environment variables are ignored.",
  },
};

/**
 * Reads etcd's command line. Flags may have one dash or two. An ETCD_… variable sets a flag that
 * isn't given, and a configuration file replaces all of them. Errors have etcd's messages.
 */
export async function commandLine(
  given: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Promise<CommandLine> {
  const specs: FlagSpecs = { ...COMMON, ...FLAGS };
  const argv = given.map((arg) => (/^-[a-z][a-z-]+/.test(arg) ? `-${arg}` : arg));

  for (let i = 0; i < argv.length; i++) {
    const arg = argv[i]!;
    if (arg === "-h" || arg === "-v") continue;
    if (!arg.startsWith("-")) {
      return {
        exit: 1,
        text: `error verifying flags, '${arg}' is not a valid flag. See 'etcd --help'.\n`,
      };
    }

    const [, name = "", value] = /^--([^=]+)(=.*)?$/s.exec(arg) ?? [];
    const spec = specs[name];
    if (!spec) {
      return {
        exit: 2,
        text: `flag provided but not defined: -${name || arg.replace(/^-+/, "")}\n${usage()}`,
      };
    }
    if (name === "version") return { exit: 0, text: version() };
    // Skips the next argument, which is this flag's value.
    if (value === undefined && spec.type !== "bool") i++;
  }

  const all = [
    ...flagsFromEnvironment({ ...FLAGS, "config-file": COMMON["config-file"]! }, "ETCD", env, argv),
    ...argv,
  ];
  const file = configFile(all);
  if (file === undefined) return { argv: all };

  try {
    // The YAML library is loaded only when it is needed, because it would slow down every start.
    const { parse } = await import("yaml");
    return { argv: flagsFromFile(parse(readFileSync(file, "utf8"))) };
  } catch (error) {
    return { exit: 1, text: `error loading configuration file: ${(error as Error).message}\n` };
  }
}

function configFile(argv: readonly string[]): string | undefined {
  const at = argv.findIndex((arg) => arg === "--config-file" || arg.startsWith("--config-file="));
  const arg = argv[at];
  if (arg === undefined) return undefined;
  return arg.includes("=") ? arg.slice(arg.indexOf("=") + 1) : argv[at + 1];
}

/** Maps each section of the file to the prefix that turns its keys into flags. */
const SECTIONS: Record<string, string> = {
  "client-transport-security": "",
  "peer-transport-security": "peer-",
};

/**
 * Reads etcd's configuration file, a YAML map with the names of the flags. Unknown keys are
 * ignored, as in etcd.
 * @throws Error if the file isn't a map
 */
export function flagsFromFile(file: unknown): string[] {
  const config = file ?? {};
  if (typeof config !== "object" || Array.isArray(config)) {
    throw new Error("it is not a map of flags");
  }
  const out: string[] = [];
  const take = (map: object, prefix: string) => {
    for (const [key, value] of Object.entries(map)) {
      const section = SECTIONS[key];
      if (section !== undefined && typeof value === "object" && value !== null) {
        take(value, section);
      } else if (prefix + key in FLAGS && value !== null && value !== "") {
        out.push(`--${prefix}${key}=${String(value)}`);
      }
    }
  };
  take(config, "");
  return out;
}

const usage = () => helpText("etcd", "Usage of etcd:", FLAGS);

const version = () =>
  `etcd Version: ${SERVER_VERSION}\nGit SHA: ${GIT_VERSION}\nNode Version: ${process.version}\nNode OS/Arch: ${process.platform}/${process.arch}\n`;
