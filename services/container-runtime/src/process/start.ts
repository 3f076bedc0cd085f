import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import type { Readable } from "node:stream";
import { type Clock, type WaitOptions, waitFor } from "@flotilla/base";
import { criErrors, getRootfsLayers, isNodeRootfs, TOOL_ENV, tool } from "@flotilla/cri";
import { ConsoleSocket } from "@flotilla/linux/console.ts";
import { inNewMountNamespace } from "@flotilla/linux/mounts.ts";
import { copyStack } from "@flotilla/oci";
import { commandLine, isAlive, listChildren, type ProcessId } from "@flotilla/process/proc.ts";
import { getNullDevice, mountBundle } from "./bundle.ts";
import { isHostNetwork, type ProcessContext, requireSandbox } from "./context.ts";
import { CONSOLE_SOCKET, lastError, PID_FILE, runCommand } from "./crun.ts";
import { getLimits, launchScripts, plainCommand } from "./launch-script.ts";
import { isPlain } from "./mounts.ts";
import { getPipePath } from "./output-pipe.ts";
import { identify } from "./pids.ts";
import { makePipes } from "./pipes.ts";
import { type ContainerPlan, planContainer } from "./plan.ts";
import { readReport } from "./report.ts";
import { ensurePause } from "./sandboxes.ts";
import type { ContainerProcesses, ContainerRecord } from "./state.ts";
import { openStdin } from "./stdin.ts";
import { startRelay } from "./terminal.ts";
import { toNodeId } from "./user-namespace.ts";

const START_TIMEOUT_MS = 120_000;
const MAX_POLL_MS = 50;
/** A starting process is polled at growing intervals. */
export const START_POLLING: WaitOptions = {
  timeoutMs: START_TIMEOUT_MS,
  intervalMs: (waitedMs) => Math.min(MAX_POLL_MS, 2 + waitedMs / 8),
};

export interface StartEvents {
  /** Called when the container's output pipes exist and must be read from now on. */
  onPipes: () => void;
  /** Called when the monitor or the terminal's relay has exited. */
  onExit: () => void;
}

/**
 * Starts a container's processes and waits until its command runs.
 * @throws CriError
 */
export async function startProcesses(
  context: ProcessContext,
  record: ContainerRecord,
  events: StartEvents,
): Promise<ContainerProcesses> {
  const overlay = await prepareRoot(context, record);
  const sandbox = requireSandbox(context, record.sandboxId);
  if (!isPlain(record, isHostNetwork(sandbox))) await ensurePause(context, sandbox);

  const plan = planContainer(context, record, sandbox, overlay);
  const { dir, bundle } = plan;
  const { user, terminal } = plan.process;
  record.user = { uid: user.uid, gid: user.gid, supplementalGroups: user.groups };

  const uid = toNodeId(bundle?.ids, user.uid);
  if (bundle) {
    makePipes([`${dir}/stdout`, `${dir}/stderr`].map(getPipePath), uid);
    events.onPipes();
  }
  const stdin = record.config.stdin ? openStdin(record.id, dir, uid) : undefined;

  let consoleSocket: ConsoleSocket | undefined;
  let heldOutput: number | undefined;
  try {
    if (bundle && terminal) {
      consoleSocket = new ConsoleSocket(`${dir}/${CONSOLE_SOCKET}`);
      // If the container exits before the relay starts, the pipe's reader would get EOF too early.
      heldOutput = openSync(getPipePath(`${dir}/stdout`), "r+");
    }

    const monitor = startMonitor(context, record, plan, stdin);
    monitor.on("exit", events.onExit);

    const wrapper = identify(monitor.pid);
    const child = await readReport(context.clock, monitor.stdio[3] as Readable, monitor);
    const main = bundle ? await waitForCrun(context, child, dir) : child;
    await waitForExec(context.clock, main, dir);

    const relay =
      consoleSocket &&
      connectTerminal(consoleSocket, dir, record.config.stdin).on("exit", events.onExit);
    return { wrapper, main, crun: bundle && child, relay: relay && identify(relay.pid) };
  } finally {
    consoleSocket?.close();
    if (heldOutput !== undefined) closeSync(heldOutput);
    if (stdin !== undefined) closeSync(stdin);
  }
}

/** Returns whether the container gets its image by overlayfs. If not, the image is copied. */
async function prepareRoot(context: ProcessContext, record: ContainerRecord): Promise<boolean> {
  const layers = getRootfsLayers(record.image);
  if (isNodeRootfs(layers)) return !context.node.inUserNamespace;
  if (await context.canOverlay()) return true;
  const root = context.containerStore.path(record.id, "root");
  mkdirSync(root, { recursive: true });
  await copyStack(layers, root);
  return false;
}

function startMonitor(
  context: ProcessContext,
  record: ContainerRecord,
  plan: ContainerPlan,
  stdin: number | undefined,
): ChildProcess {
  const { dir, bundle } = plan;
  const { terminal } = plan.process;
  const { argv, scripts } = launchScripts({
    dir,
    runtimePidFile: `${context.rootDir}/pid`,
    ...getLimits(record),
    plain: !bundle,
    terminal: terminal && !bundle,
    command: bundle ? runCommand(context, record.id, dir, terminal) : plainCommand(plan.process),
  });
  for (const [name, text] of Object.entries(scripts)) writeFileSync(`${dir}/${name}`, text);

  const opened: number[] = [];
  const open = (path: string, flags: string) => {
    const descriptor = openSync(path, flags, 0o640);
    opened.push(descriptor);
    return descriptor;
  };

  const start = (input: number | "ignore", outputs: number[]) => {
    const monitor = spawn(argv[0], argv.slice(1), {
      detached: true, // starts a new session, so that the container survives the runtime
      env: { ...TOOL_ENV, SHELL: "/bin/sh" },
      cwd: "/",
      stdio: [input, ...outputs, "pipe"],
    });
    monitor.unref();
    return monitor;
  };

  try {
    const outputs = [`${dir}/stdout`, `${dir}/stderr`].map((path) =>
      bundle ? open(getPipePath(path), "r+") : open(path, "a"),
    );
    if (!bundle) return start(stdin ?? "ignore", outputs);
    return inNewMountNamespace(() => {
      mountBundle(bundle);
      return start(stdin ?? open(getNullDevice(dir), "r"), outputs);
    });
  } finally {
    for (const descriptor of opened) closeSync(descriptor);
  }
}

/**
 * Waits until crun has created the container, and returns its first process.
 * @throws CriError with crun's message
 */
async function waitForCrun(
  context: ProcessContext,
  crun: ProcessId,
  dir: string,
): Promise<ProcessId> {
  const readPid = () =>
    existsSync(`${dir}/${PID_FILE}`) ? readFileSync(`${dir}/${PID_FILE}`, "utf8").trim() : "";
  await waitFor(context.clock, START_POLLING, () => readPid() !== "" || !isAlive(crun));
  const pid = readPid();
  if (pid === "") {
    const why =
      lastError(dir) ??
      (isAlive(crun) ? "timed out" : "crun was killed (is the memory limit too low?)");
    throw criErrors.failed(
      "failed to create task for container",
      `OCI runtime create failed: ${why}${userHint(context, why)}`,
    );
  }
  return identify(listChildren(crun.pid).find((child) => child === Number(pid)));
}

/** Explains why a rootless container can't switch to its user. */
function userHint({ node }: ProcessContext, message: string): string {
  if (!node.inUserNamespace || !/set(res[ug]id|groups)/.test(message)) return "";
  return node.hasOtherUsers
    ? ". /etc/subuid and /etc/subgid on this host reserve too few ids for this user or group"
    : ". Without root, containers have only the user 0, because /etc/subuid and /etc/subgid on this host reserve no ids for you";
}

/**
 * Waits until the process has exec'd the container's command. Until then its arguments contain the
 * state directory or setpriv.
 */
async function waitForExec(clock: Clock, main: ProcessId, dir: string): Promise<void> {
  await waitFor(clock, START_POLLING, () => {
    const line = commandLine(main.pid);
    // The command line is briefly empty during execve. An exec that joined the process at that
    // moment wouldn't be in the container yet.
    return line === ""
      ? !isAlive(main)
      : !line.includes(dir) && !line.includes(`${tool("setpriv")}\0`);
  });
}

/**
 * Starts the relay between a container's terminal and its pipes. The relay also has stdin open for
 * writing, so it gets no EOF when a client or the runtime disconnects.
 */
function connectTerminal(
  consoleSocket: ConsoleSocket,
  dir: string,
  hasStdin: boolean,
): ChildProcess {
  const master = consoleSocket.receive();
  if (master === undefined) {
    throw criErrors.failed("failed to create task for container", "crun has sent no terminal");
  }
  const output = openSync(getPipePath(`${dir}/stdout`), "r+");
  const input = hasStdin ? openSync(`${dir}/stdin`, "r+") : undefined;
  try {
    return startRelay(master, input ?? "ignore", output);
  } finally {
    closeSync(output);
    if (input !== undefined) closeSync(input);
  }
}
