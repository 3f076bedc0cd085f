import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { ROOT } from "./repository.ts";

/** Prints one line of progress. */
export type Log = (line: string) => void;

/** Logs to stderr, which keeps stdout free for results. */
export const logToStderr: Log = (line) => console.error(line);

/**
 * Runs a command in the repository root, with this process's stdout and stderr.
 * @param env is added to this process's environment
 * @throws Error if the command can't be started or fails
 */
export function run(command: string, args: string[], env: NodeJS.ProcessEnv = {}): void {
  const { error, status, signal } = spawnSync(command, args, {
    cwd: ROOT,
    stdio: ["ignore", "inherit", "inherit"],
    env: { ...process.env, ...env },
  });
  if (error) throw new Error(`failed to run ${command}: ${error.message}`, { cause: error });
  if (status !== 0) throw new Error(`${command} ${args.join(" ")} exited with ${status ?? signal}`);
}

/** Builds the components and the dashboard into dist/. */
export const buildComponents = (): void => run(process.execPath, ["tools/build/main.ts"]);

/** Prints a usage error and exits with code 2. */
export function exitWithUsage(message: string): never {
  console.error(message);
  process.exit(2);
}

export const formatError = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

/**
 * Exits once stdout is flushed. `process.exit` alone would drop the output that a pipe hasn't
 * accepted yet.
 */
export function flushAndExit(code: number): void {
  process.stdout.write("", () => process.exit(code));
}

/**
 * Loads the default export of a benchmark, soak test or comparison, given its path relative to the
 * repository root.
 */
export async function loadMain<Result>(path: string): Promise<(args: string[]) => Promise<Result>> {
  return (await import(pathToFileURL(join(ROOT, path)).href)).default;
}

/**
 * Calls the default export of a module and returns its exit code. If it throws, this prints the
 * message and returns 2.
 */
export async function runMain(path: string, args: string[]): Promise<number> {
  const main = await loadMain<number>(path);
  return main(args).catch((error: unknown) => {
    console.error(formatError(error));
    return 2;
  });
}
