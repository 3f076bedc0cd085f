import { type ChildProcess, spawn } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { type Clock, shellQuote } from "@flotilla/base";
import { criErrors, exitCode, rootfsLayersOf, type Session, type StreamOptions, TOOL_ENV, tool } from "@flotilla/cri";
import { inTerminal, resizeTerminal } from "@flotilla/cri/terminal.ts";
import { execute } from "@flotilla/linux/launcher/execute.ts";
import { buildProgram, type Step } from "@flotilla/linux/launcher/program.ts";
import { childrenOf, namespaceOf } from "@flotilla/process/proc.ts";
import type { ExecSyncResponse } from "@flotilla/rpc/cri";
import { checkExecutable, resolveEnv } from "./command.ts";
import { confinementOf } from "./confinement.ts";
import type { Containers } from "./containers.ts";
import { isHostNetwork, needContainer, needSandbox, newId, type ProcessContext } from "./context.ts";
import { type CommandStreams, openStreams } from "./exec-streams.ts";
import { isPlain } from "./mounts.ts";
import type { ContainerRecord } from "./state.ts";
import { becomePodUser, closeOpened, confine, joinRoot } from "./steps.ts";
import { idRangeOf, machineId, openUserNamespace } from "./user-namespace.ts";
import { containerUser } from "./users.ts";

/** The most that ExecSync returns of each stream. Other runtimes have the same limit. */
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;
const KILL_GROUP_MS = 500;
/** The program that starts the command writes no report if that fails. The exit code 127 is enough here. */
const NO_DESCRIPTOR = -1;
/** Flags of nsenter(1). */
const ENTER = { mnt: "--mount", uts: "--uts", ipc: "--ipc", net: "--net", pid: "--pid" } as const;

/** The environment of the machine's programs on the way into the container. The command gets the container's from the last of them. */
const OWN_ENV = { ...TOOL_ENV, SHELL: "/bin/sh" };

interface Entry {
  argv: string[];
  cwd: string;
  cgroups: string[];
  uid: number;
  /** Names of files that the command needs begin like this. */
  prefix: string;
  /** A file that is needed until the command has ended. */
  program: string;
}

/**
 * Returns how an additional command enters a running container. It joins each namespace that isn't the adapter's own, and has the
 * same rights as the container's first process.
 */
function entry(context: ProcessContext, containers: Containers, record: ContainerRecord, command: string[], tty: boolean): Entry {
  const main = containers.main(record);
  const sandbox = needSandbox(context, record.sandboxId);
  const { config, image } = record;
  const user = containerUser(image, config.linux?.securityContext);
  const own = resolveEnv(image, config, isHostNetwork(sandbox) ? "" : sandbox.config.hostname, user.home);
  const env = tty && !own["TERM"] ? { ...own, TERM: "xterm" } : own;
  const workdir = config.workingDir || image.workdir || "/";
  checkExecutable(
    // The program may have been installed after the container's start.
    [...["layer/upper", "root"].map((folder) => context.containerFolder.path(record.id, folder)), ...rootfsLayersOf(image)],
    command[0]!,
    env,
    workdir,
    config.mounts.map((m) => m.containerPath),
  );
  const kinds = (["mnt", "uts", "ipc", "net", "pid"] as const).filter((kind) => namespaceOf(main.pid, kind) !== namespaceOf("self", kind));
  const program = context.containerFolder.path(record.id, `exec-${newId(context.random)}`);
  const ids = idRangeOf(sandbox.config);
  const common = { cgroups: record.cgroups, uid: machineId(ids, user.uid), prefix: program, program };
  const become = execute(command[0]!, env["PATH"] ?? "", env);
  const write = (steps: Step[]) => writeFileSync(program, buildProgram(process.arch, steps, NO_DESCRIPTOR), { mode: 0o700 });
  if (kinds.length === 0) {
    write(become);
    return { ...common, argv: [program, ...command], cwd: workdir };
  }
  if (isPlain(record, isHostNetwork(sandbox))) {
    write(become);
    const enter = [tool("nsenter"), `--target=${main.pid}`, ...kinds.map((kind) => ENTER[kind]), "--"];
    return { ...common, argv: [...enter, "/bin/sh", "-c", 'cd "$0" && exec "$@"', workdir, program, ...command], cwd: "/" };
  }
  const flags = kinds.filter((kind) => kind !== "mnt").map((kind) => ENTER[kind]);
  const join = [
    ...(ids ? openUserNamespace(main.pid) : []),
    ...(kinds.includes("mnt") ? joinRoot(main.pid) : []),
    ...(ids ? becomePodUser(tty ? common.uid : undefined) : []),
  ];
  write([...join, ...closeOpened(join), ...confine(confinementOf(record, user, tty)), ...become]);
  const enter = flags.length > 0 ? [tool("nsenter"), `--target=${main.pid}`, ...flags, "--"] : [];
  return { ...common, argv: [...enter, program, ...command], cwd: "/" };
}

/** Returns a command line that joins the container's cgroup and then becomes the command. */
function wrapped(e: Entry): string[] {
  const joins = e.cgroups.map((folder) => `echo $$ 2>/dev/null > ${shellQuote(`${folder}/cgroup.procs`)} || :`);
  return ["/bin/sh", "-c", `${joins.join("\n")}\ncd ${shellQuote(e.cwd)} && exec "$@"`, "sh", ...e.argv];
}

export async function execSync(
  context: ProcessContext,
  containers: Containers,
  id: string,
  command: string[],
  timeout_s: number,
): Promise<ExecSyncResponse> {
  const record = needContainer(context, id);
  const e = entry(context, containers, record, command, false);
  const argv = wrapped(e);
  const streams = await openStreams(e.prefix, { stdout: true, stderr: true }, e.uid);
  const child = spawn(argv[0]!, argv.slice(1), { detached: true, env: OWN_ENV, cwd: "/", stdio: streams.descriptors });
  streams.release();
  let late = false;
  const expire = () => {
    late = true;
    killCommand(context.clock, child);
  };
  const timer = timeout_s > 0 ? context.clock.setTimeout(expire, timeout_s * 1000) : undefined;
  const stdout = bounded(streams.stdout!);
  const stderr = bounded(streams.stderr!);
  try {
    const code = await closed(child, streams);
    if (late) throw criErrors.timeout(`command ${JSON.stringify(command)}`, timeout_s);
    return { stdout: Buffer.concat(stdout), stderr: Buffer.concat(stderr), exitCode: code };
  } finally {
    timer?.cancel();
    rmSync(e.program, { force: true });
  }
}

function bounded(stream: NodeJS.ReadableStream): Buffer[] {
  const chunks: Buffer[] = [];
  let size = 0;
  stream.on("data", (chunk: Buffer) => {
    if (size < OUTPUT_BYTES_MAX) chunks.push(chunk.subarray(0, OUTPUT_BYTES_MAX - size));
    size += chunk.length;
  });
  return chunks;
}

/** Resolves to the command's exit code when its output has ended, too. */
async function closed(child: ChildProcess, { ended }: CommandStreams): Promise<number> {
  const code = await new Promise<number>((resolve, reject) => {
    child.on("error", (error) => reject(criErrors.failed("exec failed", error.message)));
    child.on("exit", (code, signal) => resolve(exitCode(code, signal)));
  });
  await ended;
  return code;
}

/**
 * Kills a command in a container and everything that it has started.
 *
 * nsenter, the parent outside of the container, is killed last and only if it doesn't end by itself. It has to reap its child.
 * Otherwise the child would be left to the machine's process 1, and the container's pid namespace would exist until that process
 * reaps it.
 */
function killCommand(clock: Clock, child: ChildProcess): void {
  if (!child.pid) return;
  const inside = descendants(child.pid).filter((pid) => namespaceOf(pid, "pid") !== namespaceOf("self", "pid"));
  if (inside.length === 0) {
    killQuietly(-child.pid);
    return;
  }
  for (const pid of inside) killQuietly(pid);
  const timer = clock.setTimeout(() => killQuietly(-child.pid!), KILL_GROUP_MS);
  child.once("exit", () => timer.cancel());
}

function descendants(pid: number): number[] {
  const children = childrenOf(pid);
  return [...children.flatMap(descendants), ...children];
}

function killQuietly(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has exited (ESRCH) or changed its user (EPERM). It goes with its container at the latest.
  }
}

export async function execSession(
  context: ProcessContext,
  containers: Containers,
  id: string,
  options: StreamOptions & { command: string[] },
): Promise<Session> {
  const record = needContainer(context, id);
  const e = entry(context, containers, record, options.command, options.tty);
  const inner = wrapped(e);
  const argv = options.tty ? inTerminal(inner) : inner;
  const streams = await openStreams(e.prefix, options, e.uid);
  const child = spawn(argv[0]!, argv.slice(1), {
    detached: true,
    env: OWN_ENV,
    cwd: "/",
    stdio: streams.descriptors,
  });
  streams.release();
  const { stdin, stdout, stderr } = streams;
  return {
    stdin,
    stdout,
    stderr,
    resize: (columns, rows) => void resizeTerminal(context.clock, child.pid!, columns, rows),
    done: closed(child, streams).finally(() => rmSync(e.program, { force: true })),
    abandon: () => killCommand(context.clock, child),
  };
}
