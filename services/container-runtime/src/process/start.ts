import { spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, writeFileSync } from "node:fs";
import type { Readable } from "node:stream";
import { getSystemErrorMessage } from "node:util";
import { sleep } from "@flotilla/base";
import { criErrors, isNodeRootfs, rootfsLayersOf, TOOL_ENV } from "@flotilla/cri";
import { buildProgram, type Step } from "@flotilla/linux/launcher/program.ts";
import { copyStack } from "@flotilla/oci";
import { commandLine, hasOtherUsers, inUserNamespace, isAlive, type ProcessId, readStat } from "@flotilla/process/proc.ts";
import { needSandbox, type ProcessContext } from "./context.ts";
import { makeDeviceFolder } from "./devices.ts";
import { launchScripts } from "./launch-script.ts";
import { pipeOf } from "./output-pipe.ts";
import { makePipes } from "./pipes.ts";
import { planContainer, REPORT_DESCRIPTOR } from "./plan.ts";
import { giveToPod } from "./pod-files.ts";
import { type Failure, readReport } from "./report.ts";
import type { ContainerRecord } from "./state.ts";
import { openStdin } from "./stdin.ts";
import { idRangeOf, machineId } from "./user-namespace.ts";
import { containerUser } from "./users.ts";

export interface Started {
  wrapper: ProcessId;
  main: ProcessId;
}

export interface StartEvents {
  /** The pipes for the container's output exist, and somebody has to read them from now on. */
  onPipes: () => void;
  /** The wrapper process has ended. */
  onExit: () => void;
}

/** Starts a container's processes and waits until its command runs. @throws CriError */
export async function startProcesses(context: ProcessContext, record: ContainerRecord, events: StartEvents): Promise<Started> {
  const sandbox = needSandbox(context, record.sandboxId);
  for (const folder of ["root", "layer/upper", "layer/work"]) {
    mkdirSync(context.containerFolder.path(record.id, folder), { recursive: true });
  }
  const tree = rootfsLayersOf(record.image);
  const overlay = isNodeRootfs(tree) ? !inUserNamespace() : await context.canOverlay();
  if (!overlay && !isNodeRootfs(tree)) await copyStack(tree, context.containerFolder.path(record.id, "root"));
  const ids = idRangeOf(sandbox.config);
  if (ids && !overlay) throw criErrors.unsupported("pods with their own user namespace need overlayfs, which doesn't work here");
  const user = containerUser(record.image, record.config.linux?.securityContext);
  record.user = { uid: user.uid, gid: user.gid, supplementalGroups: user.groups };
  const { argv, launch, steps } = planContainer(context, { record, sandbox, user, ids, overlay });
  const { dir, plain } = launch;
  if (!plain) {
    makeDeviceFolder(`${dir}/dev`);
    if (ids) for (const folder of ["dev", "layer/upper"]) giveToPod(`${dir}/${folder}`, ids);
  }
  writeFileSync(`${dir}/start`, buildProgram(process.arch, steps, REPORT_DESCRIPTOR), { mode: 0o700 });
  const scripts = launchScripts(launch, argv);
  for (const name of ["run", "wait", "terminal"] as const)
    if (name !== "terminal" || launch.tty) writeFileSync(`${dir}/${name}`, scripts[name]);
  const uid = machineId(ids, user.uid);
  const stdin = record.config.stdin ? await openStdin(record.id, dir, uid) : undefined;
  const outputs = [`${dir}/stdout`, `${dir}/stderr`];
  if (!plain) {
    await makePipes(outputs.map(pipeOf), uid);
    events.onPipes();
  }
  const [stdout, stderr] = outputs.map((path) => (plain ? openSync(path, "a", 0o640) : openSync(pipeOf(path), "r+")));
  try {
    const child = spawn(scripts.prefix[0]!, [...scripts.prefix.slice(1), `${dir}/run`, ...argv], {
      detached: true, // starts a new session, so that the container runs on if the adapter ends
      // The container's own environment must not reach any program of the machine. LD_PRELOAD would run the pod's code here.
      env: { ...TOOL_ENV, SHELL: "/bin/sh" },
      cwd: "/",
      stdio: [stdin ?? "ignore", stdout!, stderr!, "pipe"],
    });
    child.unref();
    child.on("exit", events.onExit);
    const report = readReport(context.clock, child.stdio[REPORT_DESCRIPTOR] as Readable, child);
    try {
      const main = await report.main;
      await commandRuns(context, main, dir);
      if (!isAlive(main)) refuseFailure(await report.failure(), steps, argv[0]!);
      const wrapper = readStat(child.pid!);
      return { main, wrapper: { pid: child.pid!, start_ticks: wrapper?.start_ticks ?? "" } };
    } finally {
      report.close();
    }
  } finally {
    for (const fd of [stdin, stdout, stderr]) if (fd !== undefined) closeSync(fd);
  }
}

/** Reports that the program `start` couldn't become the container's command. @throws CriError with runc's message */
function refuseFailure(failure: Failure | undefined, steps: readonly Step[], command: string): void {
  if (!failure) return;
  const { call, what } = steps[failure.step]!;
  const why = getSystemErrorMessage(-failure.errno) ?? `error ${failure.errno}`;
  const hint = call.startsWith("set") && inUserNamespace() ? userHint() : "";
  const failed = call === "execve" ? `exec: "${command}"` : (what ?? call);
  throw criErrors.failed("failed to create task for container", `${failed}: ${why}${hint}`);
}

/** Says why a container without root can't get its user. */
function userHint(): string {
  return hasOtherUsers()
    ? ". /etc/subuid and /etc/subgid on this host reserve too few ids for this user or group"
    : ". Without root, containers have only the user 0, because /etc/subuid and /etc/subgid on this host reserve no ids for you";
}

const EXEC_POLL_MS = 1;
const EXEC_POLLS_MAX = 20_000;

/**
 * Waits until the process has become the container's command. Until then its arguments contain the path of the container's state
 * folder.
 */
async function commandRuns(context: ProcessContext, main: ProcessId, dir: string): Promise<void> {
  const isOnItsWay = () => {
    const line = commandLine(main.pid);
    // The arguments are empty for a moment while one program replaces another. A command that joined the process at that moment
    // wouldn't be in the container yet.
    return line === "" ? isAlive(main) : line.includes(dir);
  };
  for (let polls = 0; polls < EXEC_POLLS_MAX && isOnItsWay(); polls++) await sleep(context.clock, EXEC_POLL_MS);
}
