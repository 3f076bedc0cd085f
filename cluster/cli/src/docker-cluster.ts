import { existsSync } from "node:fs";
import { basename, resolve } from "node:path";

/** Runs a program. With `inherit` it has the user's terminal, and its output isn't returned. */
export type RunProgram = (argv: readonly string[], inherit?: boolean) => Promise<{ code: number; output: string }>;

export interface DockerPorts {
  run: RunProgram;
  tell: (text: string) => void;
  openBrowser: (url: string) => Promise<void>;
  /** Whether the user can type into the command. */
  isTerminal: boolean;
}

/** These make or remove a cluster on this machine itself, or only print help. */
const LOCAL = new Set(["up", "completion", "__complete", "help", "--help", "-h", "--version", "-V"]);
/** Commands that read files of this machine, which the container can't see. */
const READS_FILES = /^(image (load|add)|chaos run) /;
/** Commands that write a file into the present folder. In the container, nobody would find it. */
const WRITES_FILES = /^(lab results|chaos (new|compare)) |^timeline .*--save[ =]/;

interface Container {
  name: string;
  isCompose: boolean;
  /** Docker's word: "running", "paused", "exited" … */
  state: string;
}

/**
 * The container with a cluster that `docker compose up` or `docker run` has started. One that has ended only counts if none runs.
 * @throws Error if there are several
 */
async function findContainer(run: RunProgram): Promise<Container | undefined> {
  const format = '{{.Names}} {{.State}} {{.Label "com.docker.compose.project"}}';
  const { code, output } = await run(["docker", "ps", "--all", "--filter", "label=io.flotilla.cluster=yes", "--format", format]);
  const lines = code === 0 ? output.split("\n").filter((line) => line.trim() !== "") : [];
  const all = lines.map((line): Container => {
    const [name = "", state = "", project = ""] = line.split(" ");
    return { name, state, isCompose: project !== "" };
  });
  const running = all.filter(({ state }) => state === "running");
  const found = running.length > 0 ? running : all;
  if (found.length > 1) {
    const names = found.map(({ name }) => name);
    throw new Error(`several containers have a cluster (${names.join(", ")}); specify one: docker exec ${names[0]} flotilla …`);
  }
  return found[0];
}

/** Tells that nobody can answer in the container, and how it goes on. */
function notRunning({ name, state, isCompose }: Container): string {
  if (state === "restarting") return `The container ${name} can't start its cluster. See the logs: docker logs --tail 9 ${name}\n`;
  const command = state === "paused" ? `docker unpause ${name}` : isCompose ? "docker compose up -d" : `docker start ${name}`;
  return `The cluster is in the container ${name}, which is not running (${state}). Start it with: ${command}\n`;
}

/**
 * Runs a command line in the container that has the cluster, if there is one. Resolves to the exit code, or to undefined if the command
 * is for this machine itself. Only asked if this machine has no cluster of its own.
 */
export async function runInDocker(argv: readonly string[], ports: DockerPorts): Promise<number | undefined> {
  if (argv.length === 0 || LOCAL.has(argv[0]!) || argv.some((word) => /^--(name|state-dir|help)(=|$)/.test(word))) return undefined;
  const container = await findContainer(ports.run);
  if (!container) return undefined;
  const { name } = container;
  if (argv[0] === "down") {
    ports.tell(`The cluster is in Docker. Remove it with: ${container.isCompose ? "docker compose down -v" : `docker rm -fv ${name}`}\n`);
    return 2;
  }
  if (container.state !== "running") {
    ports.tell(notRunning(container));
    return 1;
  }
  if (argv[0] === "open" && !argv.includes("--print")) {
    const { code, output } = await ports.run(["docker", "exec", name, "flotilla", "open", "--print"]);
    ports.tell(output);
    if (code === 0) await ports.openBrowser(output.trim());
    return code;
  }
  if (WRITES_FILES.test(`${argv.join(" ")} `)) {
    const command = `docker exec -it ${name} flotilla ${argv.join(" ")}`;
    ports.tell(`This command writes a file, which would stay in the container. Run it there, then copy the file:\n  ${command}\n`);
    ports.tell(`  docker cp ${name}:/opt/flotilla/FILE .\n`);
    return 2;
  }
  const copies: string[] = [];
  const words: string[] = [];
  for (const word of argv) {
    if (!READS_FILES.test(`${argv.join(" ")} `) || !/[./]/.test(word) || !existsSync(word)) {
      words.push(word);
      continue;
    }
    const copy = `/tmp/from-host-${copies.length}-${basename(resolve(word))}`;
    const { code, output } = await ports.run(["docker", "cp", resolve(word), `${name}:${copy}`]);
    if (code !== 0) throw new Error(`could not copy ${word} into the container: ${output.trim()}`);
    copies.push(copy);
    words.push(copy);
  }
  const { code } = await ports.run(["docker", "exec", ports.isTerminal ? "-it" : "-i", name, "flotilla", ...words], true);
  if (copies.length > 0) await ports.run(["docker", "exec", name, "rm", "-rf", ...copies]);
  return code;
}
