import { spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, writeFileSync } from "node:fs";
import type { Readable } from "node:stream";
import { getSystemErrorMessage } from "node:util";
import { assert, sleep } from "@flotilla/base";
import { criErrors, isNodeRootfs, rootfsLayersOf, TOOL_ENV } from "@flotilla/cri";
import { buildProgram, type Step } from "@flotilla/linux/launcher/program.ts";
import { copyStack } from "@flotilla/oci";
import { commandLine, hasOtherUsers, inUserNamespace, isAlive, type ProcessId, readStat } from "@flotilla/process/proc.ts";
import { type ProcessContext, requireSandbox } from "./context.ts";
import { createDevDirectory } from "./devices.ts";
import { chownToPod } from "./idmapped-mounts.ts";
import { launchScripts } from "./launch-script.ts";
import { pipeOf } from "./output-pipe.ts";
import { makePipes } from "./pipes.ts";
import { planContainer, REPORT_DESCRIPTOR } from "./plan.ts";
import { type Failure, readReport } from "./report.ts";
import type { ContainerRecord } from "./state.ts";
import { openStdin } from "./stdin.ts";
import { idRangeOf, toNodeId } from "./user-namespace.ts";
import { containerUser } from "./users.ts";

export interface Started {
  wrapper: ProcessId;
  main: ProcessId;
}

export interface StartEvents {
  /** The container's output pipes exist and must be read from now on. */
  onPipes: () => void;
  /** The wrapper process has exited. */
  onExit: () => void;
}

/** Starts a container's processes and waits until its command runs. @throws CriError */
export async function startProcesses(context: ProcessContext, record: ContainerRecord, events: StartEvents): Promise<Started> {
  const sandbox = requireSandbox(context, record.sandboxId);
  for (const directory of ["root", "layer/upper", "layer/work"]) {
    mkdirSync(context.containerStore.path(record.id, directory), { recursive: true });
  }
  const tree = rootfsLayersOf(record.image);
  const overlay = isNodeRootfs(tree) ? !inUserNamespace() : await context.canOverlay();
  if (!overlay && !isNodeRootfs(tree)) await copyStack(tree, context.containerStore.path(record.id, "root"));
  const ids = idRangeOf(sandbox.config);
  if (ids && !overlay) throw criErrors.unsupported("pods with their own user namespace need overlayfs, which doesn't work here");
  const user = containerUser(record.image, record.config.linux?.securityContext);
  record.user = { uid: user.uid, gid: user.gid, supplementalGroups: user.groups };
  const { argv, launch, steps } = planContainer(context, { record, sandbox, user, ids, overlay });
  const { dir, plain } = launch;
  if (!plain) {
    createDevDirectory(`${dir}/dev`);
    if (ids) for (const directory of ["dev", "layer/upper"]) chownToPod(`${dir}/${directory}`, ids);
  }
  writeFileSync(`${dir}/start`, buildProgram(process.arch, steps, REPORT_DESCRIPTOR), { mode: 0o700 });
  const scripts = launchScripts(launch, argv);
  for (const name of ["run", "wait", "terminal"] as const)
    if (name !== "terminal" || launch.tty) writeFileSync(`${dir}/${name}`, scripts[name]);
  const uid = toNodeId(ids, user.uid);
  const stdin = record.config.stdin ? await openStdin(record.id, dir, uid) : undefined;
  const outputs = [`${dir}/stdout`, `${dir}/stderr`];
  if (!plain) {
    await makePipes(outputs.map(pipeOf), uid);
    events.onPipes();
  }
  const open = (path: string) => (plain ? openSync(path, "a", 0o640) : openSync(pipeOf(path), "r+"));
  const stdout = open(`${dir}/stdout`);
  const stderr = open(`${dir}/stderr`);
  try {
    const child = spawn(scripts.prefix[0], [...scripts.prefix.slice(1), `${dir}/run`, ...argv], {
      detached: true, // starts a new session, so that the container survives the runtime
      // The container's environment must not reach any node binary. LD_PRELOAD would run the pod's code here.
      env: { ...TOOL_ENV, SHELL: "/bin/sh" },
      cwd: "/",
      stdio: [stdin ?? "ignore", stdout, stderr, "pipe"],
    });
    child.unref();
    child.on("exit", events.onExit);
    const report = readReport(context.clock, child.stdio[REPORT_DESCRIPTOR] as Readable, child);
    try {
      const main = await report.main;
      await waitForExec(context, main, dir);
      if (!isAlive(main)) throwIfFailed(await report.failure(), steps, argv[0]);
      const { pid } = child;
      assert(pid !== undefined, "a process that has reported has a PID");
      const wrapper = readStat(pid);
      return { main, wrapper: { pid, start_ticks: wrapper?.start_ticks ?? "" } };
    } finally {
      report.close();
    }
  } finally {
    for (const fd of [stdin, stdout, stderr]) if (fd !== undefined) closeSync(fd);
  }
}

/** Reports that the launcher couldn't exec the container's command. @throws CriError with runc's message */
function throwIfFailed(failure: Failure | undefined, steps: readonly Step[], command: string): void {
  if (!failure) return;
  const { call, what } = steps[failure.step] ?? { call: `step ${failure.step}` };
  const why = getSystemErrorMessage(-failure.errno) ?? `error ${failure.errno}`;
  const hint = call.startsWith("set") && inUserNamespace() ? userHint() : "";
  const failed = call === "execve" ? `exec: "${command}"` : (what ?? call);
  throw criErrors.failed("failed to create task for container", `${failed}: ${why}${hint}`);
}

/** Explains why a rootless container can't switch to its user. */
function userHint(): string {
  return hasOtherUsers()
    ? ". /etc/subuid and /etc/subgid on this host reserve too few ids for this user or group"
    : ". Without root, containers have only the user 0, because /etc/subuid and /etc/subgid on this host reserve no ids for you";
}

const EXEC_POLL_MS = 1;
const EXEC_POLLS_MAX = 20_000;

/** Waits until the process has exec'd the container's command. Until then its arguments contain the container's state directory. */
async function waitForExec(context: ProcessContext, main: ProcessId, dir: string): Promise<void> {
  const isStarting = () => {
    const line = commandLine(main.pid);
    // The command line is briefly empty during execve. An exec that joined the process at that moment wouldn't be in the container yet.
    return line === "" ? isAlive(main) : line.includes(dir);
  };
  for (let polls = 0; polls < EXEC_POLLS_MAX && isStarting(); polls++) await sleep(context.clock, EXEC_POLL_MS);
}
