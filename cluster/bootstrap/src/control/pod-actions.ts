import { ignoreNotFound, Pods } from "@flotilla/api";
import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { UsageError } from "@flotilla/control/errors.ts";
import { LifecycleAction } from "@flotilla/rpc/control";
import type { Hosts } from "./hosts.ts";

/** Grace period between SIGTERM and SIGKILL. */
const GRACE_MS = 5_000;

/**
 * Signals all processes of the specified containers and prints their pids. Every container runtime puts the container ID in the cgroup
 * path.
 */
const SCRIPT = `signal=$1
shift
for process in $(grep -l "$@" /proc/[0-9]*/cgroup 2>/dev/null); do
  process=\${process#/proc/}
  kill -$signal \${process%/cgroup} 2>/dev/null && echo \${process%/cgroup}
done
true`;

/** @param containers container IDs */
export const signalContainers = (signal: string, containers: readonly string[]): string[] => [
  ...["sh", "-c", SCRIPT, "sh", signal],
  ...containers.flatMap((id) => ["-e", id]),
];

const SIGNALS = {
  [LifecycleAction.KILL]: ["KILL", "killed"],
  [LifecycleAction.PAUSE]: ["STOP", "paused"],
  [LifecycleAction.RESUME]: ["CONT", "resumed"],
  [LifecycleAction.RESTART]: ["TERM", "restarted"],
} as const;

/**
 * Kills, pauses, resumes or restarts a pod's containers on any host. The kubelet restarts them according to the restart policy.
 * @throws UsageError
 */
export async function actOnPod(
  { clock, log }: { clock: Clock; log: Logger },
  api: ApiClient,
  hosts: Hosts,
  key: string,
  action: LifecycleAction,
): Promise<string> {
  const [, namespace = "", name = ""] = key.split("/");
  const pod = await api.get(Pods, name, { namespace }).catch(ignoreNotFound);
  const ids = (pod?.status?.containerStatuses ?? []).flatMap(
    ({ state, containerID }) => (state?.running && containerID?.split("://")[1]) || [],
  );
  if (!pod || ids.length === 0) throw new UsageError(`no container of ${key} is running`);
  const [signal, done] = SIGNALS[action];
  const send = (signal: string) => hosts.run(pod.spec.nodeName!, signalContainers(signal, ids));
  const pids = (await send(signal)).trim().split("\n").filter(Boolean);
  if (pids.length === 0) throw new UsageError(`the processes of ${key} were not found on ${pod.spec.nodeName}`);
  // A restarted container has a new ID, so this only kills containers that haven't exited.
  if (action === LifecycleAction.RESTART) {
    sleep(clock, GRACE_MS)
      .then(() => send("KILL"))
      .catch((error) => log.warn("could not kill the containers after their grace period", { pod: key, error }));
  }
  return `${done} ${key} (pid ${pids.join(", ")})`;
}
