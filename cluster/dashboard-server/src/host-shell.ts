import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { shellQuote } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";

/** The bash startup file in Flotilla's image (deploy/bashrc). */
const IMAGE_STARTUP_FILE = "/etc/flotilla.bashrc";
/** Runs bash with the startup file in $0. Without ENV, an interactive sh reads no file at all. */
const START_SHELL = 'command -v bash >/dev/null && exec bash --rcfile "$0"; exec sh';

export interface HostShell {
  argv: string[];
  env: Record<string, string>;
  /** Deletes the shell's files, after it has exited. */
  cleanUp(): void;
}

/**
 * Prepares a terminal's shell, in which `kubectl` uses this cluster.
 *
 * The shell doesn't read the user's startup files. Setting KUBECONFIG after them wouldn't suffice:
 * they may define an alias with --kubeconfig, change the variable before each prompt as direnv
 * does, or replace the shell with zsh or tmux.
 *
 * Its KUBECONFIG begins with an empty file of its own. Tools such as `aws eks update-kubeconfig`
 * write to the first file. In admin.conf, they would redirect the scripts of labs and drills.
 */
export function prepareHostShell(
  { run, state, adminKubeconfig }: Pick<Layout, "run" | "state" | "adminKubeconfig">,
  hostEnv: Record<string, string>,
): HostShell {
  const directory = mkdtempSync(join(run, "terminal-"));
  const kubeconfig = join(directory, "kubeconfig");
  writeFileSync(kubeconfig, "", { mode: 0o600 });
  const env = { ...hostEnv, KUBECONFIG: `${kubeconfig}:${adminKubeconfig}` };

  const lines = [
    "# The dashboard's terminal reads this file instead of ~/.bashrc.",
    `if [ -r ${IMAGE_STARTUP_FILE} ]; then . ${IMAGE_STARTUP_FILE}; fi`,
    "# Some builds of bash have read a system-wide file before this one.",
    "unalias kubectl helm flotilla 2>/dev/null",
    "unset -f kubectl helm flotilla",
    "unset PROMPT_COMMAND",
    ...Object.entries(env).map(([name, value]) => `export ${name}=${shellQuote(value)}`),
    `PS1=${shellQuote(`(${basename(state)}) \\w\\$ `)}`,
  ];
  const startupFile = join(directory, "bashrc");
  writeFileSync(startupFile, `${lines.join("\n")}\n`);

  return {
    argv: ["/bin/sh", "-c", START_SHELL, startupFile],
    env,
    cleanUp: () => rmSync(directory, { recursive: true, force: true }),
  };
}
