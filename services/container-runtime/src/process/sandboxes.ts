import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { Readable } from "node:stream";
import type { NonEmpty } from "@flotilla/base";
import { type Attachment, criErrors, isConnected, podAttachment, resolvConf, run, TOOL_ENV, tool } from "@flotilla/cri";
import { podCgroupName } from "@flotilla/linux/cgroups.ts";
import { childrenOf, isAlive, type ProcessId, readStat, signal } from "@flotilla/process/proc.ts";
import { type LinuxContainerResources, NamespaceMode, type PodSandboxConfig, PodSandboxState } from "@flotilla/rpc/cri";
import { findSandbox, isHostNetwork, newId, type ProcessContext, requireSandbox } from "./context.ts";
import { unmountShm } from "./shm.ts";
import type { SandboxState } from "./state.ts";
import { setDefaultSysctls, validateSysctls } from "./sysctls.ts";
import { type IdRange, idRangeOf, inNewUserNamespace, mapIds } from "./user-namespace.ts";

/**
 * Manages the sandboxes of the process handler. A pod with its own network has a pause process (40 KB), which holds its net, uts
 * and ipc namespaces. A pod in the host's network has no such process.
 */
export function createSandboxes(context: ProcessContext) {
  const onPauseExit = (sandbox: SandboxState) => {
    // If the sandbox was stopped on purpose, `stop` reports it.
    if (context.sandboxes.get(sandbox.id) === sandbox && !sandbox.stopped) context.events.emit("stopped", sandbox.id, sandbox.id);
  };
  for (const sandbox of context.sandboxes.values()) {
    if (sandbox.unfinished) {
      context.sandboxes.delete(sandbox.id);
      rollBack(context, sandbox).catch((error) => context.log.warn("could not remove a half-made sandbox", { sandbox: sandbox.id, error }));
      continue;
    }
    if (sandbox.stopped || !sandbox.pause) continue;
    context.orphans.watch(() => {
      const exited = !isAlive(sandbox.pause);
      if (exited) onPauseExit(sandbox);
      return exited;
    });
  }

  return {
    async run(config: PodSandboxConfig): Promise<string> {
      if (!config.metadata) throw criErrors.missing("config.metadata");
      const id = newId(context.random);
      const sandbox: SandboxState = {
        id,
        config,
        created_ms: context.clock.now(),
        node_net: context.nodeNetns,
        pause: undefined,
        ips: [],
        stopped: false,
        networked: false,
      };
      try {
        if (!isHostNetwork(sandbox)) {
          sandbox.pause = await startPause(context, sandbox, () => onPauseExit(sandbox));
          context.sandboxStore.save({ ...sandbox, networked: true, unfinished: true });
          setDefaultSysctls(sandbox.pause.pid, context.node.inUserNamespace || idRangeOf(config) !== undefined);
          await setSysctls(sandbox.pause, config.linux?.sysctls ?? {});
          Object.assign(sandbox, await context.network.add(attachment(sandbox)));
          sandbox.networked = true;
        }
        ensureCgroups(context, sandbox);
        context.sandboxStore.save(sandbox);
        const resolv = resolvConf(config.dnsConfig);
        if (resolv !== undefined) writeFileSync(context.sandboxStore.path(id, "resolv.conf"), resolv);
        if (!isHostNetwork(sandbox)) writeFileSync(context.sandboxStore.path(id, "hostname"), `${config.hostname}\n`);
      } catch (error) {
        await rollBack(context, sandbox);
        throw error;
      }
      context.sandboxes.set(id, sandbox);
      context.events.emit("created", id, id);
      context.events.emit("started", id, id);
      return id;
    },

    async stop(id: string): Promise<void> {
      const sandbox = findSandbox(context, id);
      if (!sandbox) return;
      if (sandbox.networked) {
        await context.network.remove(attachment(sandbox));
        sandbox.networked = false;
      }
      signal(sandbox.pause, "SIGKILL");
      unmountShm(context, sandbox);
      const running = !sandbox.stopped;
      sandbox.stopped = true;
      context.sandboxStore.save(sandbox);
      if (running) context.events.emit("stopped", sandbox.id, sandbox.id);
    },

    remove(id: string): void {
      const sandbox = findSandbox(context, id);
      if (!sandbox) return;
      context.cgroups.remove(sandbox.cgroups ?? []);
      context.sandboxes.delete(sandbox.id);
      context.sandboxStore.remove(sandbox.id);
      context.events.emit("deleted", sandbox.id, sandbox.id);
    },

    updateResources(id: string, resources: LinuxContainerResources): void {
      const sandbox = requireSandbox(context, id);
      if (!sandbox.cgroups || !sandbox.config.linux)
        throw criErrors.unsupported("a sandbox that was created without resources cannot be resized");
      context.cgroups.update(sandbox.cgroups, resources);
      sandbox.config.linux.resources = resources;
      context.sandboxStore.save(sandbox);
    },

    state(sandbox: SandboxState): PodSandboxState {
      return isReady(context, sandbox) ? PodSandboxState.SANDBOX_READY : PodSandboxState.SANDBOX_NOTREADY;
    },
  };
}

/** Rolls back a partially created sandbox, for instance after a full disk. Kills its process and releases its IP. */
async function rollBack(context: ProcessContext, sandbox: SandboxState): Promise<void> {
  if (sandbox.networked) {
    await context.network
      .remove(attachment(sandbox))
      .catch((error) => context.log.warn("could not tear down a sandbox's network", { sandbox: sandbox.id, error }));
  }
  signal(sandbox.pause, "SIGKILL");
  context.cgroups.remove(sandbox.cgroups ?? []);
  context.sandboxStore.remove(sandbox.id);
}

/** Creates the cgroups of a sandbox with resources. A host-network sandbox survives a reboot, but its cgroups must be recreated. */
export function ensureCgroups(context: ProcessContext, sandbox: SandboxState): void {
  const { metadata, linux } = sandbox.config;
  if (!metadata || !linux?.resources || sandbox.cgroups?.every(existsSync)) return;
  sandbox.cgroups = context.cgroups.create(podCgroupName(metadata.uid, sandbox.id), linux.resources);
}

export function isReady(context: ProcessContext, sandbox: SandboxState): boolean {
  if (sandbox.stopped) return false;
  return isHostNetwork(sandbox)
    ? sandbox.node_net === context.nodeNetns
    : isAlive(sandbox.pause) && isConnected(sandbox.hostInterfaces ?? []);
}

function attachment(sandbox: SandboxState): Attachment {
  // If the pause process has exited, its PID may have been reused.
  const netns = sandbox.pause && isAlive(sandbox.pause) ? `/proc/${sandbox.pause.pid}/ns/net` : "";
  return podAttachment(sandbox.id, netns, sandbox.config);
}

const SET = 'while [ $# -gt 0 ]; do printf %s "$2" > "/proc/sys/$1" || exit 1; shift 2; done';

/** Writes sysctls from inside of the pod's namespaces, since /proc/sys shows each process the settings of its own namespaces. */
async function setSysctls({ pid }: ProcessId, sysctls: Record<string, string>): Promise<void> {
  validateSysctls(sysctls);
  const pairs = Object.entries(sysctls).flatMap(([name, value]) => [name.replaceAll(".", "/"), value]);
  if (pairs.length === 0) return;
  const enter = [tool("nsenter"), `--net=/proc/${pid}/ns/net`, `--ipc=/proc/${pid}/ns/ipc`, `--uts=/proc/${pid}/ns/uts`, "--"];
  const output = await run([...enter, "/bin/sh", "-c", SET, "sh", ...pairs]);
  if (output.code !== 0) throw criErrors.failed("failed to set sysctls", output.stderr.toString().trim());
}

/** @param onExit called when the pause process has exited */
async function startPause(context: ProcessContext, sandbox: SandboxState, onExit: () => void): Promise<ProcessId> {
  const shared = sandbox.config.linux?.securityContext?.namespaceOptions?.pid === NamespaceMode.POD;
  const flags = ["--net", "--uts", "--ipc", ...(shared ? ["--pid", "--fork", "--kill-child"] : [])];
  const ids = idRangeOf(sandbox.config);
  // The pod's mapped users can't traverse the path to the pause binary, so it is started from its directory.
  const [cwd, pause] = ids ? [dirname(context.pausePath), `./${basename(context.pausePath)}`] : ["/", context.pausePath];
  const unshare: NonEmpty<string> = [tool("unshare"), ...flags, "--", pause, sandbox.config.hostname];
  const command: NonEmpty<string> = ids ? [...inNewUserNamespace(), ...unshare] : unshare;
  // The pod's PID namespace is nested in the node's.
  const argv: NonEmpty<string> =
    shared && context.pidNamespace ? [tool("nsenter"), `--pid=${context.pidNamespace}`, "--", ...command] : command;
  const child = spawn(argv[0], argv.slice(1), {
    detached: true,
    env: TOOL_ENV,
    cwd,
    stdio: ["ignore", "ignore", "pipe", "pipe"],
  });
  child.unref();
  child.on("exit", onExit);
  const errors: Buffer[] = [];
  child.stderr?.on("data", (chunk: Buffer) => errors.push(chunk));
  const failed = new Promise<never>((_, reject) => {
    child.on("error", (error) => reject(criErrors.failed("failed to start the sandbox", error.message)));
    child.on("exit", () =>
      reject(criErrors.failed("failed to start the sandbox", Buffer.concat(errors).toString().trim() || "the pause process exited")),
    );
  });
  failed.catch(() => {}); // the process also exits later, when nothing awaits this promise
  const childPid = child.pid ?? (await failed);
  const ready = child.stdio[3] as Readable;
  ready.resume();
  if (ids) await Promise.race([failed, writeIdMaps(context, childPid, ids)]);
  // With --fork, unshare keeps fd 3 open as well, so the stream doesn't end when pause closes it. Wait for the child process instead.
  await Promise.race([failed, shared ? waitForDescendant(context, childPid, isPause) : once(ready, "end")]);
  child.stderr?.destroy();
  ready.destroy();
  const pid = shared ? await waitForDescendant(context, childPid, isPause) : childPid;
  const stat = readStat(pid);
  if (!stat) throw criErrors.failed("failed to start the sandbox", "the pause process exited");
  return { pid, start_ticks: stat.start_ticks };
}

const CHILD_POLL_MS = 2;
const CHILD_TIMEOUT_MS = 5000;

const isPause = (pid: number): boolean => nameOf(pid) === "pause";

/** Waits until the shell in the new user namespace has stopped itself, and writes the pod's ID mappings. */
async function writeIdMaps(context: ProcessContext, starter: number, ids: IdRange): Promise<void> {
  const isStopped = (pid: number) => readStat(pid)?.state === "T";
  const pid = await waitForDescendant(context, starter, isStopped);
  mapIds(pid, ids);
  process.kill(pid, "SIGCONT");
}

/** Polls `parent` and its chain of first children until one satisfies `is`. @throws CriError after 5 seconds */
async function waitForDescendant(context: ProcessContext, parent: number, is: (pid: number) => boolean): Promise<number> {
  const deadline = context.clock.monotonic() + CHILD_TIMEOUT_MS;
  while (context.clock.monotonic() < deadline) {
    for (let pid: number | undefined = parent; pid !== undefined; pid = childrenOf(pid)[0]) if (is(pid)) return pid;
    await new Promise<void>((resolve) => context.clock.setTimeout(resolve, CHILD_POLL_MS));
  }
  throw criErrors.failed("failed to start the sandbox", "its process did not appear");
}

function nameOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/comm`, "utf8").trim();
  } catch {
    return ""; // the process has exited
  }
}
