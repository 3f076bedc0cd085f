import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { isatty } from "node:tty";
import { fileURLToPath } from "node:url";
import { openBrowser } from "@flotilla/cluster-client/open-browser.ts";
import { clustersIn } from "@flotilla/cluster-client/select-cluster.ts";
import { systemClock } from "@flotilla/process";
import { exitOnUncaughtError } from "@flotilla/process/terminal.ts";
import { isInstallDisabled } from "../bin/system-packages.mjs";
import { isHostCommand } from "./commands/bootstrap.ts";
import { confirm } from "./confirm.ts";
import { runInDocker } from "./docker-cluster.ts";
import { runProgram } from "./program.ts";
import { runLocal } from "./run-local.ts";

const { env } = process;
// The bundled CLI is in dist/ together with the other bundles. If it runs from source, they are in
// the repository's dist/.
const moduleDir = dirname(fileURLToPath(import.meta.url));
const dist = import.meta.url.endsWith(".ts") ? join(moduleDir, "../../dist") : moduleDir;

exitOnUncaughtError();
process.stdout.on("error", () => process.exit(1)); // happens with `flotilla logs … | head`

/** Runs the command line in Docker, if the only cluster is there. */
async function inDocker(): Promise<number | undefined> {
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
  });
}

const onHost = () =>
  runProgram(
    {
      hostEnv: {
        home: env.HOME ?? homedir(),
        flotillaHome: env.FLOTILLA_HOME || undefined,
        kubeconfig: env.KUBECONFIG || undefined,
        dockerHost: env.DOCKER_HOST || undefined,
        dockerContext: env.DOCKER_CONTEXT || undefined,
        dockerConfig: env.DOCKER_CONFIG || undefined,
        proxies: {
          HTTPS_PROXY: env.HTTPS_PROXY || env.https_proxy || "",
          HTTP_PROXY: env.HTTP_PROXY || env.http_proxy || "",
          NO_PROXY: env.NO_PROXY || env.no_proxy || "",
        },
        path: env.PATH ?? "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        daemonFlags: Object.fromEntries(
          Object.entries(env).flatMap(([name, value = ""]) =>
            /^FLOTILLAD_/.test(name) ? [[name, value]] : [],
          ),
        ),
        dist,
        noInstall: isInstallDisabled(),
        isTerminal: process.stderr.isTTY === true,
        confirm: process.stderr.isTTY && isatty(0) ? confirm : undefined,
        locale: env.LC_ALL || env.LC_MESSAGES || env.LANG || undefined,
        command: env.FLOTILLA_COMMAND || "flotilla",
        removal: env.FLOTILLA_REMOVAL || undefined,
        hostWorkspace: env.FLOTILLA_HOST_WORKSPACE || undefined,
      },
      clock: systemClock,
      print: (text) => void process.stdout.write(text),
      printErr: (text) => void process.stderr.write(text),
    },
    process.argv.slice(2),
  );
const code = (await inDocker()) ?? (await onHost());
process.exitCode = code || process.exitCode;
