import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { openBrowser } from "@flotilla/cluster-client/open-browser.ts";
import { clustersIn } from "@flotilla/cluster-client/select-cluster.ts";
import { exitOnUncaughtError } from "@flotilla/process/terminal.ts";
import { isHostCommand } from "./commands/bootstrap.ts";
import { runInDocker } from "./docker-cluster.ts";
import { readHostEnvironment } from "./host-environment.ts";
import { runProgram } from "./program.ts";
import { runLocal } from "./run-local.ts";

const { env } = process;

exitOnUncaughtError();

/**
 * Runs the command line in Docker, if the only cluster is there. Resolves to the exit code, or to
 * undefined if the command must run on this host.
 */
async function tryRunInDocker(): Promise<number | undefined> {
  if (
    isHostCommand(process.argv[2]) ||
    env.FLOTILLA_HOME ||
    clustersIn(join(env.HOME ?? homedir(), ".flotilla")).length > 0
  ) {
    return undefined;
  }
  const printErr = (text: string) => void process.stderr.write(text);
  const isTerminal = process.stdin.isTTY === true && process.stdout.isTTY === true;
  return runInDocker(process.argv.slice(2), {
    run: runLocal,
    printErr,
    openBrowser,
    isTerminal,
    root: dirname(readHostEnvironment(env).dist),
  });
}

const runOnHost = () => runProgram({ hostEnv: readHostEnvironment(env) }, process.argv.slice(2));
const code = (await tryRunInDocker()) ?? (await runOnHost());
process.exitCode = code || process.exitCode;
