export interface ScriptResult {
  code: number;
  output: string;
  errors: string;
}

/** Runs the shell scripts of a lab. */
export interface Scripts {
  /** Exits at the first failing command. */
  run(script: string, signal?: AbortSignal): Promise<ScriptResult>;
}

/**
 * Runs a script.
 * @throws Error with the tail of its output if it exits non-zero
 */
export async function mustRun(what: string, script: string, scripts: Scripts): Promise<string> {
  const { code, output, errors } = await scripts.run(script);
  if (code !== 0) {
    throw new Error(
      `${what} failed:\n${(errors || output).trim().split("\n").slice(-8).join("\n")}`,
    );
  }
  return output;
}
