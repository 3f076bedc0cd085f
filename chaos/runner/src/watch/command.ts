import { spawn } from "node:child_process";
import { hasErrorCode } from "@flotilla/base";
import type { Attempt } from "./attempt.ts";
import { CheckError, MAX_OUTPUT_LENGTH, withLastLine } from "./output.ts";

/** Thrown when a command has exited by itself, with a code other than 0. */
export class ExitError extends CheckError {
  override name = "ExitError";
  readonly exitCode: number;

  constructor(exitCode: number, output: string) {
    super(withLastLine(`exit code ${exitCode}`, output), output);
    this.exitCode = exitCode;
  }
}

/** Runs a command, which must exit with 0. A failure includes the tail of its stdout and stderr. */
export function commandAttempt(
  [command, ...args]: readonly string[],
  env: Record<string, string>,
): Attempt {
  return (signal) =>
    new Promise((resolve, reject) => {
      // Runs in a separate process group, so that a timeout also kills a shell's children.
      const child = spawn(command!, args, {
        env,
        detached: true,
        stdio: ["ignore", "pipe", "pipe"],
      });
      let output = "";

      // One character more than is reported shows that the output was truncated.
      const collect = (text: string) => {
        output = (output + text).slice(-MAX_OUTPUT_LENGTH - 1);
      };

      const kill = () => {
        child.stdout?.destroy();
        child.stderr?.destroy();
        reject(new CheckError("killed", output));
        // Once the child has been reaped, its pid may belong to another process.
        if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
        try {
          process.kill(-child.pid, "SIGKILL");
        } catch (error) {
          // It has just exited, or runs as another user, as with sudo.
          if (!hasErrorCode(error, "ESRCH", "EPERM")) throw error;
        }
      };

      signal.addEventListener("abort", kill, { once: true });
      child.once("error", reject);
      child.stdout?.setEncoding("utf8").on("data", collect);
      child.stderr?.setEncoding("utf8").on("data", collect);

      child.once("close", (code, signalName) => {
        signal.removeEventListener("abort", kill);
        if (code === 0) {
          resolve();
        } else {
          reject(
            code === null
              ? new CheckError(withLastLine(`killed by ${signalName}`, output), output)
              : new ExitError(code, output),
          );
        }
      });
    });
}
