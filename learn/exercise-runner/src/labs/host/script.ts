import { spawn } from "node:child_process";
import { shellQuote } from "@flotilla/base";
import type { ScriptResult, Scripts } from "../lab/scripts.ts";

export interface ScriptOptions {
  env: Record<string, string>;
  /** The argv that runs the flotilla CLI. */
  flotilla: readonly string[];
  cluster: string;
  cwd: string;
}

const MAX_TEXT = 100_000;

/** Runs shell scripts in which `flotilla` and `kubectl` target the lab's cluster and namespace. */
export const hostScripts = (options: ScriptOptions): Scripts => ({
  run: (script, signal) => runScript(script, options, signal),
});

/**
 * Defines a `flotilla` function that targets this cluster. `flotilla hosts` takes no cluster name.
 */
const buildPrelude = ({ flotilla, cluster }: ScriptOptions): string => {
  const command = flotilla.map(shellQuote).join(" ");
  return `flotilla() { if [ "$1" = hosts ]; then ${command} "$@"; else ${command} --name ${shellQuote(cluster)} "$@"; fi; }\n`;
};

function runScript(
  script: string,
  options: ScriptOptions,
  signal?: AbortSignal,
): Promise<ScriptResult> {
  const { env, cwd } = options;
  return new Promise((resolve, reject) => {
    const child = spawn("sh", ["-eu", "-c", buildPrelude(options) + script], {
      env,
      cwd,
      signal,
      stdio: ["ignore", "pipe", "pipe"],
    });
    let output = "";
    let errors = "";
    child.stdout
      .setEncoding("utf8")
      .on("data", (text) => (output = (output + text).slice(-MAX_TEXT)));
    child.stderr
      .setEncoding("utf8")
      .on("data", (text) => (errors = (errors + text).slice(-MAX_TEXT)));
    child.on("error", reject);
    child.on("close", (code) => resolve({ code: code ?? 1, output, errors }));
  });
}
