import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { isatty } from "node:tty";
import { fileURLToPath } from "node:url";
import type { HostEnvironment } from "@flotilla/cluster-client/settings.ts";
import { isInstallDisabled } from "../bin/system-packages.mjs";
import { confirm } from "./confirm.ts";

// The bundled CLI is in dist/ together with the other bundles. If it runs from source, they are in
// the repository's dist/.
const moduleDir = dirname(fileURLToPath(import.meta.url));
const dist = import.meta.url.endsWith(".ts") ? join(moduleDir, "../../dist") : moduleDir;

/** Reads the settings of all commands from environment variables and from the terminal. */
export function readHostEnvironment(env: NodeJS.ProcessEnv): HostEnvironment {
  const variables = Object.entries(env).filter(
    (entry): entry is [string, string] => entry[1] !== undefined,
  );

  return {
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
    daemonFlags: Object.fromEntries(variables.filter(([name]) => name.startsWith("FLOTILLAD_"))),
    variables: Object.fromEntries(variables),
    dist,
    noInstall: isInstallDisabled(),
    isInteractive: isatty(0) && isatty(1),
    isTerminal: isatty(2),
    confirm: isatty(2) && isatty(0) ? confirm : undefined,
    locale: env.LC_ALL || env.LC_MESSAGES || env.LANG || undefined,
    command: env.FLOTILLA_COMMAND || "flotilla",
    removal: env.FLOTILLA_REMOVAL || undefined,
    hostWorkspace: env.FLOTILLA_HOST_WORKSPACE || undefined,
  };
}
