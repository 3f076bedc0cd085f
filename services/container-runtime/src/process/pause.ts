// Starts a pod's pause container. crun exits once it runs, so a sandbox costs one small process.
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
} from "node:fs";
import type { Socket } from "node:net";
import { text } from "node:stream/consumers";
import { type NonEmpty, unlessErrorCode } from "@flotilla/base";
import { criErrors, pauseBinary, TOOL_ENV } from "@flotilla/cri";
import { inNewMountNamespace } from "@flotilla/linux/mounts.ts";
import { replaceFile } from "@flotilla/process";
import { isAlive, PROCESS_GONE_OR_FOREIGN, type ProcessId } from "@flotilla/process/proc.ts";
import { mountPauseBundle } from "./bundle.ts";
import type { ProcessContext } from "./context.ts";
import { detachedRunCommand, PID_FILE, removeState, withoutTimestamps } from "./crun.ts";
import { inPidNamespace, withOwnProc } from "./launch-script.ts";
import { identify, readPids } from "./pids.ts";
import { pauseSpec, sharesPids } from "./spec/pause.ts";
import type { SandboxState } from "./state.ts";
import { validateSysctls } from "./sysctls.ts";
import { getIdRange } from "./user-namespace.ts";

const START_TIMEOUT_MS = 120_000;

/**
 * @param onExiting called when the process is about to exit
 * @throws CriError
 */
export async function startPause(
  context: ProcessContext,
  { id, config }: SandboxState,
  onExiting = () => {},
): Promise<ProcessId> {
  validateSysctls(config.linux?.sysctls ?? {});

  mkdirSync(context.sandboxStore.path(id), { recursive: true });
  const dir = realpathSync(context.sandboxStore.path(id));
  const binary = installPause(context.rootDir);
  const ids = getIdRange(config);
  const spec = pauseSpec({ node: context.node, config, ids, binary });

  // The pod's PID namespace is nested in the node's.
  const isNested = sharesPids(config) && context.pidNamespace !== "";
  const run = detachedRunCommand(context, id, dir);
  const [executable, ...args]: NonEmpty<string> = isNested
    ? [...inPidNamespace(context.pidNamespace), ...withOwnProc(), ...run]
    : run;
  const { crun, rootDevice } = inNewMountNamespace(() => ({
    rootDevice: mountPauseBundle(dir, spec, binary, ids),
    // The pause process inherits the three pipes.
    crun: spawn(executable, args, {
      detached: true,
      env: TOOL_ENV,
      cwd: "/",
      timeout: START_TIMEOUT_MS,
    }),
  }));

  const errors = text(crun.stderr).catch(() => ""); // it is destroyed below
  try {
    const [code] = await once(crun, "exit");
    if (code !== 0)
      throw notStarted(
        code === null ? "crun was killed" : withoutTimestamps((await errors).trim()),
      );

    const pid = readFileSync(`${dir}/${PID_FILE}`, "utf8").trim();
    const pause = identify(isNested ? findNested(pid, rootDevice) : Number(pid));
    if (!isAlive(pause)) throw notStarted("the pause process exited");

    (crun.stdout as Socket).on("close", onExiting).resume().unref();
    return pause;
  } finally {
    crun.stderr.destroy();
    removeState(context, id);
  }
}

const notStarted = (why: string) => criErrors.failed("failed to start the sandbox", why);

/**
 * Each runtime has its own copy of the binary, so that its pods can be found even while it is down.
 * Returns its path.
 */
function installPause(rootDir: string): string {
  const path = `${realpathSync(rootDir)}/pause`;
  if (!existsSync(path)) {
    replaceFile(path, pauseBinary(), 0o755);
    chmodSync(path, 0o755);
  }
  return path;
}

/**
 * Finds the pause process by its PID in the node's namespace. Other nodes have the same PIDs, but
 * not the same root file system.
 */
function findNested(pidOnNode: string, rootDevice: number): number | undefined {
  const hasRoot = (pid: number) =>
    unlessErrorCode(PROCESS_GONE_OR_FOREIGN, () => statSync(`/proc/${pid}/root`))?.dev ===
    rootDevice;
  return readdirSync("/proc")
    .map(Number)
    .find((pid) => pid > 0 && readPids(pid).at(-2) === pidOnNode && hasRoot(pid));
}
