import { existsSync, lstatSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { tryParseYaml } from "@flotilla/api/yaml-file.ts";
import { isNonEmpty } from "@flotilla/base";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { readUserText } from "@flotilla/process/read-input.ts";
import { isStdin } from "./input-file.ts";

/**
 * Runs a process. With `inherit` it is attached to the user's terminal, and its output isn't
 * captured.
 */
export type RunProcess = (
  argv: readonly string[],
  options?: { inherit?: boolean },
) => Promise<{ code: number; output: string }>;

export interface DockerDeps {
  run: RunProcess;
  printErr: (text: string) => void;
  openBrowser: (url: string) => Promise<void>;
  /** Whether the command is interactive. */
  isTerminal: boolean;
  /** The directory of the clone that this command was built in, or of its package. */
  root: string;
}

/** These commands always run on the host. */
const LOCAL = new Set([
  "envtest",
  "up",
  "completion",
  "__complete",
  "help",
  "--help",
  "-h",
  "--version",
  "-V",
]);
/** Commands that read host files, which the container can't see. */
const READS_FILES = /^(image (load|add)|chaos run) /;
/**
 * Commands that write a file to the working directory, where it would be hard to find in the
 * container.
 */
const WRITES_FILES =
  /^(check|lab results|snapshot export|chaos (new|compare)) |^timeline .*--save[ =]/;

interface Container {
  name: string;
  /** The name of its Compose project, or "" if `docker run` has started it. */
  project: string;
  /** Docker's container state: "running", "paused", "exited" … */
  state: string;
}

/**
 * Finds the cluster container started by `docker compose up` or `docker run`. Stopped containers
 * only count if none is running.
 * @throws Error if there are several
 */
async function findContainer(run: RunProcess): Promise<Container | undefined> {
  const format = '{{.Names}} {{.State}} {{.Label "com.docker.compose.project"}}';
  const { code, output } = await run([
    "docker",
    "ps",
    "--all",
    "--filter",
    "label=io.flotilla.cluster=yes",
    "--format",
    format,
  ]);

  // The output also has Docker's warnings, such as one about an invalid config.json.
  const isContainer = (line: string) => /^[\w.,/-]+ [a-z]+( \S*)?$/.test(line);
  const lines = code === 0 ? output.split("\n").filter(isContainer) : [];
  const all = lines.map((line): Container => {
    const [name = "", state = "", project = ""] = line.split(" ");
    return { name, state, project };
  });

  const running = all.filter(({ state }) => state === "running");
  const found = running.length > 0 ? running : all;
  if (found.length > 1) {
    const names = found.map(({ name }) => name);
    throw new Error(
      `several containers have a cluster (${names.join(", ")}); specify one: docker exec ${names[0]} flotilla …`,
    );
  }
  return found[0];
}

/** Returns whether Compose has started a container from the docker-compose.yml in a directory. */
async function isStartedFrom(
  directory: string,
  container: string,
  run: RunProcess,
): Promise<boolean> {
  const format = '{{index .Config.Labels "com.docker.compose.project.working_dir"}}';
  const { output } = await run(["docker", "inspect", "--format", format, container]);
  return output.split("\n").includes(directory);
}

/** Explains that the container isn't running, and how to start it. */
function notRunning({ name, state, project }: Container): string {
  if (state === "restarting") {
    return `The container ${name} can't start its cluster. See the logs: docker logs --tail 9 ${name}\n`;
  }
  const command =
    state === "paused"
      ? `docker unpause ${name}`
      : project
        ? "docker compose up -d"
        : `docker start ${name}`;
  return `The cluster is in the container ${name}, which is not running (${state}). Start it with: ${command}\n`;
}

/**
 * Runs a command line in the cluster's container, if there is one. Resolves to the exit code, or to
 * undefined if the command should run on the host. Only called if the host has no local cluster.
 */
export async function runInDocker(
  argv: readonly string[],
  deps: DockerDeps,
): Promise<number | undefined> {
  if (
    !isNonEmpty(argv) ||
    LOCAL.has(argv[0]) ||
    argv.some((arg) => /^--(name|state-dir|help)(=|$)/.test(arg))
  ) {
    return undefined;
  }
  const container = await findContainer(deps.run);
  if (!container) return undefined;
  const { name } = container;
  if (argv[0] === "down") {
    deps.printErr(
      `The cluster is in Docker. Remove it with: ${container.project ? "docker compose down -v" : `docker rm -fv ${name}`}\n`,
    );
    return 2;
  }
  if (container.state !== "running") {
    deps.printErr(notRunning(container));
    return 1;
  }
  if (argv[0] === "open" && !argv.includes("--print")) {
    const { code, output } = await deps.run([
      "docker",
      "exec",
      name,
      "flotilla",
      "open",
      "--print",
    ]);
    deps.printErr(output);
    if (code === 0) await deps.openBrowser(output.trim());
    return code;
  }
  const writesFiles = WRITES_FILES.test(`${argv.join(" ")} `);
  if (writesFiles && container.project && (await isStartedFrom(deps.root, name, deps.run))) {
    // That script translates the paths of the host, as it does before the clone is built.
    const script = join(deps.root, "deploy/in-compose.sh");
    const command = ["env", `COMPOSE_PROJECT_NAME=${container.project}`, script, ...argv];
    return (await deps.run(command, { inherit: true })).code;
  }
  if (writesFiles && container.project) {
    deps.printErr("The cluster is in Docker, so paths are relative to its workspace directory.\n");
  } else if (writesFiles) {
    const command = `docker exec -it ${name} flotilla ${argv.join(" ")}`;
    deps.printErr(
      `This command writes a file, which would stay in the container. Run it there, then copy the file:\n  ${command}\n`,
    );
    deps.printErr(`  docker cp ${name}:/opt/flotilla/FILE .\n`);
    return 2;
  }
  const copies: string[] = [];
  const args: string[] = [];
  for (const arg of argv) {
    if (
      !READS_FILES.test(`${argv.join(" ")} `) ||
      !/[./]/.test(arg) ||
      isStdin(arg) ||
      !existsSync(arg)
    ) {
      args.push(arg);
      continue;
    }
    const companions = argv[0] === "chaos" ? workloadFiles(arg) : [];
    // The runner asks for consent, but it would only see an ordinary file.
    const link = companions.find((file) =>
      lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink(),
    );
    if (link && !argv.includes("--allow-host-commands")) {
      throw new UsageError(
        `${arg} reads a file of this host through a symbolic link. If you trust it, add --allow-host-commands`,
      );
    }

    const copy = `/tmp/from-host-${copies.length}-${basename(resolve(arg))}`;
    copies.push(copy);
    args.push(await copyIn(resolve(arg), companions, copy, name, deps.run));
  }
  const { code } = await deps.run(
    ["docker", "exec", deps.isTerminal ? "-it" : "-i", name, "flotilla", ...args],
    { inherit: true },
  );
  if (copies.length > 0) await deps.run(["docker", "exec", name, "rm", "-rf", ...copies]);
  return code;
}

/**
 * Copies a file or directory to `copy` in a container. With `companions`, `copy` is a directory
 * that has their whole paths, so that relative paths between them stay valid. Resolves to where
 * `path` is in the container.
 */
async function copyIn(
  path: string,
  companions: readonly string[],
  copy: string,
  container: string,
  run: RunProcess,
): Promise<string> {
  const docker = async (...args: string[]) => {
    const { code, output } = await run(["docker", ...args]);
    if (code !== 0) throw new Error(`could not copy ${path} into the container: ${output.trim()}`);
  };
  if (companions.length === 0) {
    await docker("cp", path, `${container}:${copy}`);
    return copy;
  }
  const files = [path, ...companions];
  await docker(
    "exec",
    container,
    "mkdir",
    "-p",
    ...new Set(files.map((file) => copy + dirname(file))),
  );
  for (const file of files) {
    await docker("cp", "--follow-link", file, `${container}:${copy}${file}`);
  }
  return copy + path;
}

/**
 * Returns the absolute paths of the `files` of an experiment's workloads. If the experiment is
 * invalid, the runner will say why.
 */
export function workloadFiles(experiment: string): string[] {
  if (!statSync(experiment).isFile()) return [];
  const file = tryParseYaml(readUserText(experiment)) as { spec?: { workloads?: unknown } } | null;
  const workloads = file?.spec?.workloads;
  const files: unknown[] = Array.isArray(workloads)
    ? workloads.flatMap((workload) => workload?.files)
    : [];
  return files
    .filter((file) => typeof file === "string")
    .map((file) => resolve(dirname(experiment), file));
}
