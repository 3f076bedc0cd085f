import type { Clock } from "@flotilla/base";
import { signal } from "@flotilla/process/proc.ts";
import { LifecycleAction } from "@flotilla/rpc/control";
import type { SignaledProcess, SignalRequest } from "@flotilla/rpc/node";
import { terminateProcess } from "@flotilla/supervisor";
import type { Node } from "./node.ts";
import { findProcesses, type PodContainer, podContainers } from "./pod-containers.ts";

const RESTART_GRACE_MS = 5000;

/**
 * Kills, pauses, resumes or restarts a component or a pod's containers. Resolves to those that were
 * running.
 */
export async function signalTarget(
  node: Node,
  clock: Clock,
  { action, target }: SignalRequest,
): Promise<SignaledProcess[]> {
  const isPod = target?.$case === "podUid";
  const found = isPod
    ? await podContainers(node.runtime, target.value, [])
    : await findComponents(node, target ? [target.value] : []);

  const act = async (container: PodContainer): Promise<void> => {
    const all = () => (isPod ? findProcesses(container, node.sandbox.init()) : [container.main]);
    switch (action) {
      case LifecycleAction.KILL:
        signal(container.main, "SIGKILL");
        return;
      case LifecycleAction.PAUSE:
      case LifecycleAction.RESUME:
        for (const id of all()) {
          signal(id, action === LifecycleAction.PAUSE ? "SIGSTOP" : "SIGCONT");
        }
        return;
      case LifecycleAction.RESTART: {
        const service = isPod ? undefined : node.services.find(container.name);
        // The kubelet restarts a container, according to its pod's restartPolicy.
        return service
          ? service.restart(RESTART_GRACE_MS)
          : terminateProcess(clock, container.main, RESTART_GRACE_MS);
      }
    }
  };

  await Promise.all(found.map(act));
  return found.map(({ name, main }) => ({ name, pid: main.pid }));
}

/**
 * Returns the running components with these names. The container runtime is only queried if one of
 * them isn't known to be running.
 */
export async function findComponents(
  { components }: Pick<Node, "components">,
  names: readonly string[],
): Promise<PodContainer[]> {
  const running = () =>
    components
      .known()
      .filter(({ name }) => names.includes(name))
      .map(({ name, main }) => main && { name, main })
      .filter((container) => container !== undefined);
  const known = running();
  if (names.every((name) => known.some((each) => each.name === name))) return known;
  await components.list();
  return running();
}
