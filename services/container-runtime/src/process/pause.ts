// Starts a pod's pause container. crun exits once it runs, so a sandbox costs one small process.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, readFileSync, realpathSync } from "node:fs";
import type { Socket } from "node:net";
import { text } from "node:stream/consumers";
import { criErrors, pauseBinary, TOOL_ENV } from "@flotilla/cri";
import { inNewMountNamespace } from "@flotilla/linux/mounts.ts";
import { replaceFile } from "@flotilla/process";
import { isAlive, type ProcessId } from "@flotilla/process/proc.ts";
import { mountPauseBundle } from "./bundle.ts";
import type { ProcessContext } from "./context.ts";
import { detachedRunCommand, PID_FILE, removeState, withoutTimestamps } from "./crun.ts";
import { identify } from "./pids.ts";
import { pauseSpec } from "./spec/pause.ts";
import type { SandboxState } from "./state.ts";
import { validateSysctls } from "./sysctls.ts";
import { getIdRange } from "./user-namespace.ts";

const START_TIMEOUT_MS = 120_000;

/**
 * Starts the pause process that holds a pod's namespaces.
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

  const [executable, ...args] = detachedRunCommand(context, id, dir);
  const crun = inNewMountNamespace(() => {
    mountPauseBundle(dir, spec, binary, ids);
    // The pause process inherits the three pipes.
    return spawn(executable, args, {
      detached: true,
      env: TOOL_ENV,
      cwd: "/",
      timeout: START_TIMEOUT_MS,
    });
  });

  const errors = text(crun.stderr).catch(() => ""); // it is destroyed below
  try {
    const [code] = await once(crun, "exit");
    if (code !== 0) {
      throw notStarted(
        code === null ? "crun was killed" : withoutTimestamps((await errors).trim()),
      );
    }

    const pid = readFileSync(`${dir}/${PID_FILE}`, "utf8").trim();
    const pause = identify(Number(pid));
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
 * Installs the pause binary, and returns its path. Each runtime has its own copy, so that its pods
 * can be found even while it is down.
 */
function installPause(rootDir: string): string {
  const path = `${realpathSync(rootDir)}/pause`;
  if (!existsSync(path)) {
    replaceFile(path, pauseBinary(), 0o755);
    chmodSync(path, 0o755);
  }
  return path;
}
