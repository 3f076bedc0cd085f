import type { HostEnvironment } from "./settings.ts";

/**
 * Matches the suffix of a command that Docker runs in the container, such as
 * `docker compose exec flotilla flotilla`.
 */
const DOCKER_EXEC = /exec (?:-it )?(\S+) flotilla$/;
/** A command that Kubernetes runs in a pod: `kubectl exec -it -n lab flotilla-0 -- flotilla`. */
const IN_POD = /^kubectl exec -it -n (\S+) (\S+) -- flotilla$/;

type Commands = Pick<HostEnvironment, "command" | "removal">;

/** Returns whether the user has reached a Compose cluster through the script `./flotilla`. */
function usesLauncher({ command, removal }: Commands): boolean {
  const isCompose = removal?.startsWith("docker compose ") === true;
  return isCompose && command !== "flotilla" && !DOCKER_EXEC.test(command);
}

/** Returns how the user runs kubectl. If the cluster is in a container, that has one. */
export function kubectlCommand({ command, removal }: Commands): string {
  if (usesLauncher({ command, removal })) return `${command} kubectl`;
  return removal ? command.replace(/flotilla$/, "kubectl") : "kubectl";
}

/**
 * Returns docker or kubectl commands for a user outside of the cluster's container, and undefined
 * otherwise.
 * @param path a file or directory in the container
 */
export function containerCommands(hostEnv: Commands, path: string) {
  const { removal = "" } = hostEnv;
  const command = usesLauncher(hostEnv)
    ? removal.replace(/down -v$/, "exec flotilla flotilla")
    : hostEnv.command;

  const shell = command.replace(/flotilla$/, "bash");
  // kubectl cp requires a destination name.
  if (IN_POD.test(command)) {
    return {
      shell,
      copy: command.replace(IN_POD, `kubectl cp $1/$2:${path} ${path.split("/").at(-1)}`),
    };
  }
  if (!removal || !DOCKER_EXEC.test(command)) return undefined;
  return { shell, copy: command.replace(DOCKER_EXEC, `cp $1:${path} .`) };
}

/** Where docker-compose.yml mounts the directory that it shares with the host. */
export const WORKSPACE = "/workspace";

/**
 * Returns a line that tells how to get at a file from outside of the cluster's container, or "" if
 * no hint is needed.
 * @param path an absolute path in the container
 */
export function formatFileHint(
  hostEnv: Pick<HostEnvironment, "command" | "removal" | "hostWorkspace">,
  path: string,
): string {
  if (hostEnv.hostWorkspace && `${path}/`.startsWith(`${WORKSPACE}/`)) {
    return `On the host, ${path} is ${hostEnv.hostWorkspace.replace(/\/$/, "")}${path.slice(WORKSPACE.length)}\n`;
  }

  const commands = containerCommands(hostEnv, path);
  return commands ? `${path} is in the container. Copy it with: ${commands.copy}\n` : "";
}

const SECOND_PROJECT = "another Compose project (docs/guides/docker.md#several-clusters)";
const WITHOUT_COMPOSE = "docker run (docs/guides/docker.md#clusters-that-compose-cant-run)";

/**
 * Replaces advice that can't be followed in a Compose project, which has exactly one cluster. Other
 * messages stay as they are.
 * @param removal as in `HostEnvironment`
 */
export function replaceHintsForCompose(text: string, removal: string | undefined): string {
  if (!removal?.startsWith("docker compose ")) return text;

  return text.replaceAll(/(?<=: )flotilla (?:up|down)\b[^`;,)\n]*/g, (command) => {
    if (/^flotilla down( --name flotilla)?$/.test(command)) return removal;
    if (/^flotilla up .*--(cloud|federation)/.test(command)) return WITHOUT_COMPOSE;
    if (/^flotilla up --name (?!flotilla( |$))/.test(command)) return SECOND_PROJECT;
    return command;
  });
}
