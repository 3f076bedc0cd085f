import { errorMessage } from "@flotilla/base";
import { CommanderError } from "commander";
import { journalctl } from "./journalctl.ts";
import { systemctl } from "./systemctl.ts";
import type { NodeToolDeps } from "./units.ts";

/** Runs one command line of a node's `systemctl` or `journalctl`. Resolves to the exit code. */
export async function runNodeTool(
  deps: NodeToolDeps,
  tool: string,
  argv: readonly string[],
): Promise<number> {
  let exitCode = 0;
  const setExitCode = (code: number) => {
    exitCode = code;
  };
  const program = tool === "journalctl" ? journalctl(deps) : systemctl(deps, setExitCode);
  for (const command of [program, ...program.commands]) {
    command.exitOverride().configureOutput({ writeOut: deps.print, writeErr: deps.printErr });
  }
  try {
    await program.parseAsync([...argv], { from: "user" });
    return exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode;
    deps.printErr(`${errorMessage(error)}\n`);
    return 1;
  }
}
