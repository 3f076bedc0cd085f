import type { HostEnvironment } from "./settings.ts";

/**
 * Matches the suffix of a command that Docker runs in the container, such as
 * `docker compose exec flotilla flotilla`.
 */
const DOCKER_EXEC = /exec (?:-it )?(\S+) flotilla$/;
/** A command that Kubernetes runs in a pod: `kubectl exec -it -n lab flotilla-0 -- flotilla`. */
const IN_POD = /^kubectl exec -it -n (\S+) (\S+) -- flotilla$/;

/**
 * Returns docker or kubectl commands for a user outside of the cluster's container, and undefined
 * otherwise.
 * @param path a file or directory in the container
 */
export function containerCommands(
  { command, removal }: Pick<HostEnvironment, "command" | "removal">,
  path: string,
) {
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
