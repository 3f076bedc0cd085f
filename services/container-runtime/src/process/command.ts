import { statSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { isNonEmpty, type NonEmpty } from "@flotilla/base";
import { criErrors, isExecutable, type ProcessImage } from "@flotilla/cri";
import { locate, resolveIn } from "@flotilla/oci/stack.ts";
import type { ContainerConfig } from "@flotilla/rpc/cri";

const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * Returns the command line by Kubernetes' rule: `command` replaces the image's entrypoint and cmd,
 * while `args` alone replaces only cmd.
 * @throws CriError if there is no command
 */
export function resolveArgv(image: ProcessImage, config: ContainerConfig): NonEmpty<string> {
  const argv =
    config.command.length > 0
      ? [...config.command, ...config.args]
      : [...image.entrypoint, ...(config.args.length > 0 ? config.args : image.cmd)];
  if (!isNonEmpty(argv)) {
    throw criErrors.invalid(`no command specified: image "${image.name}" has no entrypoint`);
  }
  return argv;
}

/**
 * Returns the environment variables. The container's variables win over the image's, and those over
 * the defaults for PATH and HOME.
 */
export function resolveEnv(
  image: ProcessImage,
  config: ContainerConfig,
  hostname: string,
  home = "/root",
): Record<string, string> {
  const env: Record<string, string> = { PATH: DEFAULT_PATH };
  if (hostname) env["HOSTNAME"] = hostname;
  for (const pair of image.env) {
    const at = pair.indexOf("=");
    if (at > 0) env[pair.slice(0, at)] = pair.slice(at + 1);
  }
  for (const { key, value } of config.envs) env[key] = value;
  if (config.tty && !env["TERM"]) env["TERM"] = "xterm";
  env["HOME"] ??= home; // the last one, as with runc
  return env;
}

/**
 * Checks that the executable exists before anything is started.
 * @throws CriError with runc's message if it doesn't
 */
export function checkExecutable(
  tree: readonly string[],
  command: string,
  env: Record<string, string>,
  workdir: string,
  mounted: string[],
): void {
  const candidates = command.includes("/")
    ? [command.startsWith("/") ? command : join(workdir, command)]
    : (env["PATH"] ?? DEFAULT_PATH)
        .split(":")
        .map((directory) => join(directory || workdir, command));
  for (const path of candidates) {
    // The executable comes from a volume.
    if (mounted.some((m) => path === m || path.startsWith(`${m}/`))) return;
    if (isExecutableFile(tree, path)) return;
  }
  const why = command.includes("/")
    ? "no such file or directory"
    : "executable file not found in $PATH";
  throw criErrors.failed("failed to create task for container", `exec: "${command}": ${why}`);
}

/**
 * Returns whether `path` is an executable file. Returns false on EACCES, so that the PATH search
 * continues, as in execvp(3).
 */
function isExecutableFile(tree: readonly string[], path: string): boolean {
  try {
    const full = locate(tree, resolveIn(tree, path));
    return full !== undefined && isExecutable(full) && statSync(full).isFile();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return false;
    throw error;
  }
}

const SIGNALS = constants.signals as Record<string, number>;
/**
 * The first real-time signal available to applications. systemd's image, for example, uses
 * SIGRTMIN+3.
 */
const SIGRTMIN = 34;

/**
 * Returns the number of a container's stop signal. The image's STOPSIGNAL may be "SIGQUIT", "QUIT",
 * "3" or "SIGRTMIN+3".
 */
export function getStopSignal(image: ProcessImage): number {
  const name = (image.stopSignal ?? "").toUpperCase().replace(/^SIG/, "");
  const realTime = /^RTMIN(?:\+(\d+))?$/.exec(name);
  if (realTime) return SIGRTMIN + Number(realTime[1] ?? 0);
  return Number(name) || SIGNALS[`SIG${name}`] || constants.signals.SIGTERM;
}
