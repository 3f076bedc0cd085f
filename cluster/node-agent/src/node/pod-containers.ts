import { readdirSync, readFileSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
import { isAlive, type ProcessId, readNamespaceId, readStat } from "@flotilla/process/proc.ts";
import type { Channel } from "@flotilla/rpc";
import { type Container, ContainerState, RuntimeServiceService as Cri } from "@flotilla/rpc/cri";

const TIMEOUT_MS = 5000;

export interface PodContainer {
  name: string;
  main: ProcessId;
}

/**
 * Lists a pod's running containers over CRI.
 * @param names the containers to select, or [] for all
 */
export async function runningContainers(
  runtime: Pick<Channel, "call">,
  podUid: string,
  names: readonly string[],
): Promise<Container[]> {
  const filter = {
    id: "",
    state: { state: ContainerState.CONTAINER_RUNNING },
    podSandboxId: "",
    labelSelector: { "io.kubernetes.pod.uid": podUid },
  };
  const { containers } = await runtime.call(
    Cri.listContainers,
    { filter },
    { timeoutMs: TIMEOUT_MS },
  );
  return containers.filter(
    ({ metadata }) => names.length === 0 || names.includes(metadata?.name ?? ""),
  );
}

/**
 * Returns the names and main processes of a pod's running containers.
 * @param names the containers to select, or [] for all
 */
export async function podContainers(
  runtime: Pick<Channel, "call">,
  podUid: string,
  names: readonly string[],
): Promise<PodContainer[]> {
  const selected = await runningContainers(runtime, podUid, names);
  const found = await Promise.all(
    selected.map(async ({ id, metadata }): Promise<PodContainer | undefined> => {
      const { info, status } = await runtime.call(
        Cri.containerStatus,
        { containerId: id, verbose: true },
        { timeoutMs: TIMEOUT_MS },
      );
      // The container may have exited since it was listed, and its pid may have been reused.
      if (status?.state !== ContainerState.CONTAINER_RUNNING) return undefined;
      const { pid = 0 } = JSON.parse(info["info"] ?? "{}") as { pid?: number };
      const main = pid > 0 ? readStat(pid) : undefined;
      return main && { name: metadata?.name ?? id, main };
    }),
  );
  return found.filter((container) => container !== undefined);
}

/**
 * Returns all processes of a container: those in its main process's PID namespace. If that is the
 * node's namespace, only the main process is returned. If the pod's containers share it, they are
 * distinguished by mount namespace.
 * @param init the node's process 1
 */
export function findProcesses({ main }: PodContainer, init: ProcessId | undefined): ProcessId[] {
  const namespace = readNamespaceId(main.pid, "pid");
  const shared = [
    undefined,
    readNamespaceId("self", "pid"),
    init && readNamespaceId(init.pid, "pid"),
  ];
  if (!isAlive(main) || shared.includes(namespace)) return [main];
  const pids = readdirSync("/proc").filter(
    (name) => /^\d+$/.test(name) && readNamespaceId(Number(name), "pid") === namespace,
  );
  const mounts = readNamespaceId(main.pid, "mnt");
  const hasOwnNamespace = isInitProcess(main.pid);
  return pids
    .filter((pid) => hasOwnNamespace || readNamespaceId(Number(pid), "mnt") === mounts)
    .map((pid) => readStat(Number(pid)))
    .filter((stat) => stat !== undefined);
}

/** Returns whether a process is PID 1 in its own namespace; see NSpid in proc_pid_status(5). */
function isInitProcess(pid: number): boolean {
  const status = unlessErrorCode(["ENOENT", "ESRCH"], () =>
    readFileSync(`/proc/${pid}/status`, "utf8"),
  );
  return /^NSpid:.*\t1$/m.test(status ?? "");
}
