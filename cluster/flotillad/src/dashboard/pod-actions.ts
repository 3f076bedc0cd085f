import type { Clock } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { signal } from "@flotilla/process/proc.ts";
import type { Channel } from "@flotilla/rpc";
import { LifecycleAction } from "@flotilla/rpc/control";
import { terminateProcess } from "@flotilla/supervisor";
import { podContainers, processesOf } from "../faults/index.ts";
import type { NodeHandle } from "../nodes/index.ts";

const GRACE_MS = 5000;

/** Acts on the containers of a regular pod. The kubelet restarts them according to the pod's restartPolicy. @throws UsageError */
export async function actOnPod(
  clock: Clock,
  node: NodeHandle,
  runtime: Pick<Channel, "call">,
  uid: string,
  name: string,
  action: LifecycleAction,
): Promise<string> {
  const containers = await podContainers(runtime, uid, []);
  if (containers.length === 0) throw new UsageError(`no container of ${name} is running`);
  const processes = containers.flatMap((container) => processesOf(container, node.processNamespace));
  switch (action) {
    case LifecycleAction.KILL:
      for (const { main } of containers) signal(main, "SIGKILL");
      return `killed ${containers.map((container) => `${container.name} (pid ${container.main.pid})`).join(", ")} of ${name}`;
    case LifecycleAction.PAUSE:
      for (const id of processes) signal(id, "SIGSTOP");
      return `paused ${name}`;
    case LifecycleAction.RESUME:
      for (const id of processes) signal(id, "SIGCONT");
      return `resumed ${name}`;
    case LifecycleAction.RESTART:
      await Promise.all(containers.map(({ main }) => terminateProcess(clock, main, GRACE_MS)));
      return `stopped the containers of ${name}, which will now restart`;
  }
}
