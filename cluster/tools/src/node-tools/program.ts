import { errorMessage } from "@flotilla/base";
import { type Command, CommanderError } from "commander";
import { journalctl } from "./journalctl.ts";
import { powerCommand, shutdown } from "./power.ts";
import { systemctl } from "./systemctl.ts";
import type { NodeToolDeps } from "./units.ts";

/**
 * Runs one command line of a node's `systemctl`, `journalctl` or `reboot`. Resolves to the exit
 * code.
 */
export async function runNodeTool(
  deps: NodeToolDeps,
  tool: string,
  argv: readonly string[],
): Promise<number> {
  let exitCode = 0;
  const setExitCode = (code: number) => {
    exitCode = code;
  };
  const program = createProgram(deps, tool, setExitCode);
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

function createProgram(
  deps: NodeToolDeps,
  tool: string,
  setExitCode: (code: number) => void,
): Command {
  switch (tool) {
    case "journalctl":
      return journalctl(deps);
    case "reboot":
    case "poweroff":
    case "halt":
      return powerCommand(deps, tool);
    case "shutdown":
      return shutdown(deps);
    default:
      return systemctl(deps, setExitCode);
  }
}
