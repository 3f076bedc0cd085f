import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { type Clock, isNonEmpty, type NonEmpty, waitFor } from "@flotilla/base";
import {
  criErrors,
  exitCode,
  getRootfsLayers,
  type Session,
  type StreamOptions,
  TOOL_ENV,
  tool,
} from "@flotilla/cri";
import { inTerminal, resizeTerminal } from "@flotilla/cri/terminal.ts";
import { ConsoleSocket } from "@flotilla/linux/console.ts";
import { listChildren, type ProcessId, readNamespaceId } from "@flotilla/process/proc.ts";
import { type ExecSyncResponse, NamespaceMode } from "@flotilla/rpc/cri";
import { getNullDevice } from "./bundle.ts";
import { checkExecutable } from "./command.ts";
import type { Containers } from "./containers.ts";
import { newId, type ProcessContext, requireContainer, requireSandbox } from "./context.ts";
import { execCommand } from "./crun.ts";
import { type CommandStreams, openStreams } from "./exec-streams.ts";
import { applyLimits, execLine, getLimits, type Limits, withEnvironment } from "./launch-script.ts";
import { identify } from "./pids.ts";
import { planProcess } from "./plan.ts";
import type { ProcessInput } from "./spec/input.ts";
import { processSpec } from "./spec/spec.ts";
import { START_POLLING } from "./start.ts";
import { killRelay, resizeRelay, startRelay } from "./terminal.ts";
import { getIdRange, toNodeId } from "./user-namespace.ts";

/** The most that ExecSync returns of each stream. Other runtimes have the same limit. */
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;
const KILL_GROUP_MS = 500;
/**
 * How long the output of a terminal is still copied after its command has exited, if other
 * processes keep it open.
 */
const LAST_OUTPUT_MS = 2000;
/** Flags of nsenter(1), by the names in /proc/PID/ns. */
const NSENTER_FLAGS = { mnt: "--mount", uts: "--uts", ipc: "--ipc", net: "--net", pid: "--pid" };

/** The environment of the node binaries that enter the container. */
const HELPER_ENV = { ...TOOL_ENV, SHELL: "/bin/sh" };

/** A command that runs in a container. */
interface Command {
  streams: CommandStreams;
  /** Resolves to its exit code when its output has ended, too. */
  done: Promise<number>;
  resize(columns: number, rows: number): void;
  kill(): void;
}

interface ExecPlan {
  id: string;
  /** The container's state directory. */
  dir: string;
  /** The name of the command's temporary file in it. */
  name: string;
  process: ProcessInput;
  limits: Limits;
  main: ProcessId;
}

/**
 * Starts a command in a running container, with the same privileges as the container's main
 * process.
 */
async function startCommand(
  context: ProcessContext,
  containers: Containers,
  id: string,
  command: string[],
  options: Partial<StreamOptions>,
): Promise<Command> {
  const record = requireContainer(context, id);
  const { main, crun } = containers.processes(record);
  if (!isNonEmpty(command)) throw criErrors.missing("cmd");

  const sandbox = requireSandbox(context, record.sandboxId);
  context.hostAccess?.checkEntry(sandbox.config, record);

  const process = planProcess(context, record, sandbox, command, options.tty ?? false);
  const { env, cwd } = process;
  const dir = realpathSync(context.containerStore.path(record.id));

  // The executable may have been installed after the container started.
  const tree = [`${dir}/layer/upper`, `${dir}/root`, ...getRootfsLayers(record.image)];
  const mounted = ["/dev", ...record.config.mounts.map(({ containerPath }) => containerPath)];
  checkExecutable(tree, command[0], env, cwd, mounted);

  const name = `exec-${newId(context.random).slice(0, 32)}`;
  const streams = openStreams(options, toNodeId(getIdRange(sandbox.config), process.user.uid));
  const plan = { id: record.id, dir, name, process, limits: getLimits(record), main };

  const closeStreams = () => {
    for (const stream of [streams.stdin, streams.stdout, streams.stderr]) stream?.destroy();
  };
  const cleanUp = () => rmSync(`${dir}/${name}`, { force: true });

  try {
    const started =
      crun && !isNodeRoot(process)
        ? await byCrun(context, plan, crun, streams)
        : byNsenter(context, plan, streams);
    const kill = () => {
      started.kill();
      closeStreams(); // processes that the command has left in the background may keep them open
    };
    return { ...started, kill, done: started.done.finally(cleanUp) };
  } catch (error) {
    cleanUp();
    closeStreams();
    throw error;
  } finally {
    streams.release();
  }
}

/**
 * Returns whether there is nothing to confine. crun is avoided then: in the node's PID namespace it
 * would also wait for the daemons that the command starts, which is what such containers are used
 * for.
 */
const isNodeRoot = ({ security, user }: ProcessInput): boolean =>
  security?.privileged === true &&
  security.namespaceOptions?.pid === NamespaceMode.NODE &&
  user.uid === 0;

/** Runs a command by `crun exec`, in the namespaces of the crun that runs the container. */
async function byCrun(
  context: ProcessContext,
  plan: ExecPlan,
  crun: ProcessId,
  streams: CommandStreams,
): Promise<Command> {
  const { dir, name, process } = plan;
  writeFileSync(`${dir}/${name}`, JSON.stringify(processSpec(process)));
  const socketName = process.terminal ? `${name}.console` : undefined;
  const consoleSocket = socketName && new ConsoleSocket(`${dir}/${socketName}`);

  try {
    const script = [
      ...applyLimits(plan.limits),
      execLine([
        ...enter(crun.pid, ["mnt", "pid"], dir),
        ...execCommand(context, plan.id, name, socketName),
      ]),
    ];

    const nullDevice = openSync(`/proc/${crun.pid}/root${getNullDevice(dir)}`, "r+");
    const [input, output, errors] = streams.descriptors;
    // With a terminal, crun only writes its own errors.
    const stdio = (consoleSocket ? [undefined, output, output] : [input, output, errors]).map(
      (fd) => fd ?? nullDevice,
    );

    const child = spawn("/bin/sh", ["-c", script.join("\n")], {
      detached: true,
      env: HELPER_ENV,
      cwd: "/",
      stdio,
    });
    closeSync(nullDevice);

    const exited = waitForExit(child);
    exited.catch(() => {}); // `done` reports it

    const master = consoleSocket
      ? await receiveTerminal(context.clock, consoleSocket, child)
      : undefined;
    const relay =
      master === undefined
        ? undefined
        : identify(startRelay(master, input ?? "ignore", output ?? "ignore").pid);

    const done = exited.then(async (code) => {
      const timer = relay && context.clock.setTimeout(() => killRelay(relay), LAST_OUTPUT_MS);
      await streams.ended;
      timer?.cancel();
      return code;
    });

    return {
      streams,
      done,
      resize: (columns, rows) => resizeRelay(context, relay, columns, rows),
      kill: () => killCommand(context.clock, child, plan.main),
    };
  } finally {
    if (consoleSocket) consoleSocket.close();
    if (socketName) rmSync(`${dir}/${socketName}`, { force: true });
  }
}

/** Returns the master of the command's terminal, or undefined if crun has failed. */
async function receiveTerminal(
  clock: Clock,
  socket: ConsoleSocket,
  crun: ChildProcess,
): Promise<number | undefined> {
  let master: number | undefined;
  await waitFor(clock, START_POLLING, () => {
    master = socket.receive();
    return master !== undefined || crun.exitCode !== null || crun.signalCode !== null;
  });
  return master;
}

/** Runs a command as the node's root, in the namespaces of the container. */
function byNsenter(
  { clock }: ProcessContext,
  { dir, name, process, limits, main }: ExecPlan,
  streams: CommandStreams,
): Command {
  const { env, cwd } = process;
  const argv = [
    ...withEnvironment(env, "/"),
    ...enter(main.pid, ["mnt", "uts", "ipc", "net", "pid"], cwd),
    ...process.args,
  ];

  // The script is a file, so that `ps` doesn't show the environment.
  writeFileSync(`${dir}/${name}`, [...applyLimits(limits), execLine(argv)].join("\n"));
  const shell: NonEmpty<string> = ["/bin/sh", `${dir}/${name}`];
  const [executable, ...args] = process.terminal ? inTerminal(shell) : shell;

  const child = spawn(executable, args, {
    detached: true,
    env: HELPER_ENV,
    cwd: "/",
    stdio: streams.descriptors.map((fd) => fd ?? "ignore"),
  });

  return {
    streams,
    done: Promise.all([waitForExit(child), streams.ended]).then(([code]) => code),
    resize: (columns, rows) => {
      if (child.pid) void resizeTerminal(clock, child.pid, columns, rows);
    },
    kill: () => killCommand(clock, child, main),
  };
}

/**
 * Returns the prefix that runs a command in those namespaces of a process that differ from the
 * runtime's.
 */
function enter(pid: number, kinds: (keyof typeof NSENTER_FLAGS)[], cwd: string): string[] {
  const flags = kinds
    .filter((kind) => readNamespaceId(pid, kind) !== readNamespaceId("self", kind))
    .map((kind) => NSENTER_FLAGS[kind]);
  return [tool("nsenter"), `--target=${pid}`, ...flags, `--wd=/proc/${pid}/root${cwd}`, "--"];
}

export async function execSync(
  context: ProcessContext,
  containers: Containers,
  id: string,
  command: string[],
  timeoutSeconds: number,
): Promise<ExecSyncResponse> {
  const { streams, done, kill } = await startCommand(context, containers, id, command, {
    stdout: true,
    stderr: true,
  });
  let timedOut = false;
  const expire = () => {
    timedOut = true;
    kill();
  };
  const timer =
    timeoutSeconds > 0 ? context.clock.setTimeout(expire, timeoutSeconds * 1000) : undefined;
  const stdout = collectBoundedOutput(streams.stdout);
  const stderr = collectBoundedOutput(streams.stderr);
  try {
    const code = await done;
    if (timedOut) throw criErrors.timeout(`command ${JSON.stringify(command)}`, timeoutSeconds);
    return { stdout: Buffer.concat(stdout), stderr: Buffer.concat(stderr), exitCode: code };
  } finally {
    timer?.cancel();
  }
}

function collectBoundedOutput(stream: NodeJS.ReadableStream | undefined): Buffer[] {
  const chunks: Buffer[] = [];
  let size = 0;
  stream?.on("data", (chunk: Buffer) => {
    if (size < MAX_OUTPUT_BYTES) chunks.push(chunk.subarray(0, MAX_OUTPUT_BYTES - size));
    size += chunk.length;
  });
  return chunks;
}

function waitForExit(child: ChildProcess): Promise<number> {
  return new Promise((resolve, reject) => {
    child.on("error", (error) => reject(criErrors.failed("exec failed", error.message)));
    child.on("exit", (code, signal) => resolve(exitCode(code, signal)));
  });
}

/**
 * Kills an exec'd command and all its descendants.
 *
 * Its parents outside the container are killed last and only if they don't exit by themselves,
 * because they have to reap it. Otherwise it would be reparented to the node's PID 1, and the
 * container's PID namespace would linger until that reaps it.
 */
function killCommand(clock: Clock, child: ChildProcess, main: ProcessId): void {
  const { pid } = child;
  if (!pid || child.exitCode !== null || child.signalCode !== null) {
    if (pid) tryKill(-pid);
    return;
  }
  const mounts = readNamespaceId(main.pid, "mnt");
  const inside = descendants(pid).filter(
    (descendant) => readNamespaceId(descendant, "mnt") === mounts,
  );
  for (const descendant of inside) tryKill(descendant);
  const killAll = () => [...descendants(pid), -pid].forEach(tryKill);
  const timer = clock.setTimeout(killAll, inside.length === 0 ? 0 : KILL_GROUP_MS);
  child.once("exit", () => timer.cancel());
}

function descendants(pid: number): number[] {
  const children = listChildren(pid);
  return [...children.flatMap(descendants), ...children];
}

function tryKill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has exited (ESRCH) or changed its user (EPERM). It is killed with its container
    // at the latest.
  }
}

export async function execSession(
  context: ProcessContext,
  containers: Containers,
  id: string,
  options: StreamOptions & { command: string[] },
): Promise<Session> {
  const { streams, done, resize, kill } = await startCommand(
    context,
    containers,
    id,
    options.command,
    options,
  );
  return {
    stdin: streams.stdin,
    stdout: streams.stdout,
    stderr: streams.stderr,
    resize,
    done,
    abandon: kill,
  };
}
