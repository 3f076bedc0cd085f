import { type ChildProcess, spawn } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { type Clock, isNonEmpty, type NonEmpty, shellQuote } from "@flotilla/base";
import { criErrors, exitCode, rootfsLayersOf, type Session, type StreamOptions, TOOL_ENV, tool } from "@flotilla/cri";
import { inTerminal, resizeTerminal } from "@flotilla/cri/terminal.ts";
import { execute } from "@flotilla/linux/launcher/execute.ts";
import { buildProgram, type Step } from "@flotilla/linux/launcher/program.ts";
import { childrenOf, namespaceOf } from "@flotilla/process/proc.ts";
import type { ExecSyncResponse } from "@flotilla/rpc/cri";
import { checkExecutable, resolveEnv } from "./command.ts";
import { confinementOf } from "./confinement.ts";
import type { Containers } from "./containers.ts";
import { isHostNetwork, newId, type ProcessContext, requireContainer, requireSandbox } from "./context.ts";
import { type CommandStreams, openStreams } from "./exec-streams.ts";
import { isPlain } from "./mounts.ts";
import type { ContainerRecord } from "./state.ts";
import { becomePodUser, closeOpened, confine, joinRoot } from "./steps.ts";
import { idRangeOf, openUserNamespace, toNodeId } from "./user-namespace.ts";
import { containerUser } from "./users.ts";

/** The most that ExecSync returns of each stream. Other runtimes have the same limit. */
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;
const KILL_GROUP_MS = 500;
/** The launcher writes no failure report for an exec. Exit code 127 is enough here. */
const NO_DESCRIPTOR = -1;
/** Flags of nsenter(1). */
const ENTER = { mnt: "--mount", uts: "--uts", ipc: "--ipc", net: "--net", pid: "--pid" } as const;

/** The environment of the node binaries that enter the container. The launcher passes the container's environment to the command. */
const HELPER_ENV = { ...TOOL_ENV, SHELL: "/bin/sh" };

interface ExecPlan {
  argv: string[];
  cwd: string;
  cgroups: string[];
  uid: number;
  /** The path prefix for the command's temporary files. */
  prefix: string;
  /** The launcher, which is needed until the command has exited. */
  program: string;
}

/**
 * Plans how an exec'd command enters a running container. It joins each namespace that differs from the runtime's, and has the same
 * privileges as the container's main process.
 */
function planExec(context: ProcessContext, containers: Containers, record: ContainerRecord, command: string[], tty: boolean): ExecPlan {
  const main = containers.main(record);
  if (!isNonEmpty(command)) throw criErrors.missing("cmd");
  const sandbox = requireSandbox(context, record.sandboxId);
  const { config, image } = record;
  const user = containerUser(image, config.linux?.securityContext);
  const containerEnv = resolveEnv(image, config, isHostNetwork(sandbox) ? "" : sandbox.config.hostname, user.home);
  const env = tty && !containerEnv["TERM"] ? { ...containerEnv, TERM: "xterm" } : containerEnv;
  const workdir = config.workingDir || image.workdir || "/";
  checkExecutable(
    // The executable may have been installed after the container started.
    [...["layer/upper", "root"].map((directory) => context.containerStore.path(record.id, directory)), ...rootfsLayersOf(image)],
    command[0],
    env,
    workdir,
    config.mounts.map((m) => m.containerPath),
  );
  const kinds = (["mnt", "uts", "ipc", "net", "pid"] as const).filter((kind) => namespaceOf(main.pid, kind) !== namespaceOf("self", kind));
  const program = context.containerStore.path(record.id, `exec-${newId(context.random)}`);
  const ids = idRangeOf(sandbox.config);
  const common = { cgroups: record.cgroups, uid: toNodeId(ids, user.uid), prefix: program, program };
  const execSteps = execute(command[0], env["PATH"] ?? "", env);
  const write = (steps: Step[]) => writeFileSync(program, buildProgram(process.arch, steps, NO_DESCRIPTOR), { mode: 0o700 });
  if (kinds.length === 0) {
    write(execSteps);
    return { ...common, argv: [program, ...command], cwd: workdir };
  }
  if (isPlain(record, isHostNetwork(sandbox))) {
    write(execSteps);
    const enter = [tool("nsenter"), `--target=${main.pid}`, ...kinds.map((kind) => ENTER[kind]), "--"];
    return { ...common, argv: [...enter, "/bin/sh", "-c", 'cd "$0" && exec "$@"', workdir, program, ...command], cwd: "/" };
  }
  const flags = kinds.filter((kind) => kind !== "mnt").map((kind) => ENTER[kind]);
  const join = [
    ...(ids ? openUserNamespace(main.pid) : []),
    ...(kinds.includes("mnt") ? joinRoot(main.pid) : []),
    ...(ids ? becomePodUser(tty ? common.uid : undefined) : []),
  ];
  write([...join, ...closeOpened(join), ...confine(confinementOf(record, user, tty)), ...execSteps]);
  const enter = flags.length > 0 ? [tool("nsenter"), `--target=${main.pid}`, ...flags, "--"] : [];
  return { ...common, argv: [...enter, program, ...command], cwd: "/" };
}

/** Returns a command line that joins the container's cgroup and then execs the command. */
function wrapped(plan: ExecPlan): NonEmpty<string> {
  const joins = plan.cgroups.map((directory) => `echo $$ 2>/dev/null > ${shellQuote(`${directory}/cgroup.procs`)} || :`);
  return ["/bin/sh", "-c", `${joins.join("\n")}\ncd ${shellQuote(plan.cwd)} && exec "$@"`, "sh", ...plan.argv];
}

export async function execSync(
  context: ProcessContext,
  containers: Containers,
  id: string,
  command: string[],
  timeout_s: number,
): Promise<ExecSyncResponse> {
  const record = requireContainer(context, id);
  const plan = planExec(context, containers, record, command, false);
  const argv = wrapped(plan);
  const streams = await openStreams(plan.prefix, { stdout: true, stderr: true }, plan.uid);
  const child = spawn(argv[0], argv.slice(1), { detached: true, env: HELPER_ENV, cwd: "/", stdio: streams.descriptors });
  streams.release();
  let timedOut = false;
  const expire = () => {
    timedOut = true;
    killCommand(context.clock, child);
  };
  const timer = timeout_s > 0 ? context.clock.setTimeout(expire, timeout_s * 1000) : undefined;
  const stdout = bounded(streams.stdout);
  const stderr = bounded(streams.stderr);
  try {
    const code = await closed(child, streams);
    if (timedOut) throw criErrors.timeout(`command ${JSON.stringify(command)}`, timeout_s);
    return { stdout: Buffer.concat(stdout), stderr: Buffer.concat(stderr), exitCode: code };
  } finally {
    timer?.cancel();
    rmSync(plan.program, { force: true });
  }
}

function bounded(stream: NodeJS.ReadableStream | undefined): Buffer[] {
  const chunks: Buffer[] = [];
  let size = 0;
  stream?.on("data", (chunk: Buffer) => {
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
 * Kills an exec'd command and all its descendants.
 *
 * nsenter, the parent outside the container, is killed last and only if it doesn't exit by itself, because it has to reap its child.
 * Otherwise the child would be reparented to the node's PID 1, and the container's PID namespace would linger until that reaps it.
 */
function killCommand(clock: Clock, child: ChildProcess): void {
  if (!child.pid) return;
  const group = -child.pid;
  const inside = descendants(child.pid).filter((pid) => namespaceOf(pid, "pid") !== namespaceOf("self", "pid"));
  if (inside.length === 0) {
    tryKill(group);
    return;
  }
  for (const pid of inside) tryKill(pid);
  const timer = clock.setTimeout(() => tryKill(group), KILL_GROUP_MS);
  child.once("exit", () => timer.cancel());
}

function descendants(pid: number): number[] {
  const children = childrenOf(pid);
  return [...children.flatMap(descendants), ...children];
}

function tryKill(pid: number): void {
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
  const record = requireContainer(context, id);
  const plan = planExec(context, containers, record, options.command, options.tty);
  const inner = wrapped(plan);
  const argv = options.tty ? inTerminal(inner) : inner;
  const streams = await openStreams(plan.prefix, options, plan.uid);
  const child = spawn(argv[0], argv.slice(1), {
    detached: true,
    env: HELPER_ENV,
    cwd: "/",
    stdio: streams.descriptors,
  });
  streams.release();
  const { stdin, stdout, stderr } = streams;
  return {
    stdin,
    stdout,
    stderr,
    resize: (columns, rows) => {
      if (child.pid) void resizeTerminal(context.clock, child.pid, columns, rows);
    },
    done: closed(child, streams).finally(() => rmSync(plan.program, { force: true })),
    abandon: () => killCommand(context.clock, child),
  };
}
