import { spawn } from "node:child_process";

/** Says which command failed and everything it printed, so that nobody has to run it again to see why. */
export class CommandError extends Error {
  override name = "CommandError";
  /** What the command has printed about the reason. */
  readonly printed: string;

  constructor(message: string, printed = "") {
    super(message);
    this.printed = printed;
  }
}

export interface CommandOptions {
  stdin?: string;
  env?: Record<string, string>;
}

/** Runs a short command to its end; resolves with its standard output. @throws CommandError */
export function run(argv: readonly string[], options: CommandOptions = {}): Promise<string> {
  const [command, ...args] = argv;
  return new Promise((resolve, reject) => {
    const child = spawn(command!, args, { stdio: ["pipe", "pipe", "pipe"], env: options.env });
    let stdout = "";
    let stderr = "";
    child.stdout.setEncoding("utf8").on("data", (text) => (stdout += text));
    child.stderr.setEncoding("utf8").on("data", (text) => (stderr += text));
    child.on("error", (error) => reject(new CommandError(`${command}: ${error.message}`)));
    child.on("close", (code, signal) => {
      if (code === 0) return resolve(stdout);
      const printed = (stderr || stdout).trim();
      reject(new CommandError(`${argv.join(" ")} exited with ${code ?? signal}: ${printed}`, printed));
    });
    child.stdin.on("error", () => {});
    child.stdin.end(options.stdin ?? "");
  });
}
