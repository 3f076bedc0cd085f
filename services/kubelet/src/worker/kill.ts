import type { Container } from "@flotilla/api";
import { raceTimeout } from "@flotilla/base";
import type { ObservedContainer, ObservedPod } from "../cri/observed.ts";
import { formatError, isRpcNotFound } from "../errors.ts";
import { allContainers, initContainers, isSidecar, type Pod } from "../pods/pod.ts";
import type { KillDeps, WorkerDeps } from "./deps.ts";
import { runHook } from "./hooks.ts";

/**
 * The shortest time between SIGTERM and SIGKILL, even if the preStop hook has used up the grace
 * period (as upstream).
 */
const MIN_GRACE_SECONDS = 2;

/**
 * Stops a container. Its preStop hook runs first, then it gets SIGTERM, and SIGKILL when the grace
 * period expires.
 * @param barrier if set, SIGTERM waits for it, but no longer than the grace period
 */
export async function killContainer(
  deps: KillDeps,
  pod: Pod,
  observed: ObservedContainer,
  graceSeconds: number,
  message?: string,
  barrier?: Promise<unknown>,
): Promise<void> {
  const container = allContainers(pod).find((c) => c.name === observed.name);
  deps.events.emit(
    pod,
    "Normal",
    "Killing",
    message ?? `Stopping container ${observed.name}`,
    container,
  );
  const deadlineMs = deps.clock.monotonic() + graceSeconds * 1000;
  if (container?.lifecycle?.preStop && graceSeconds > 0 && observed.state === "running") {
    await preStop(deps, pod, container, observed, graceSeconds);
  }
  if (barrier) await raceTimeout(deps.clock, deadlineMs - deps.clock.monotonic(), barrier);
  const leftSeconds = Math.ceil((deadlineMs - deps.clock.monotonic()) / 1000);
  const timeoutSeconds =
    graceSeconds === 0 ? 0 : Math.max(leftSeconds, Math.min(MIN_GRACE_SECONDS, graceSeconds));
  try {
    await deps.runtime.stopContainer(observed.id, timeoutSeconds);
  } catch (error) {
    if (!isRpcNotFound(error)) throw error;
  }
}

async function preStop(
  deps: KillDeps,
  pod: Pod,
  container: Container,
  observed: ObservedContainer,
  graceSeconds: number,
): Promise<void> {
  const podIP =
    deps.podCache.peek(pod.metadata.uid)?.sandboxes[0]?.ips[0] ?? deps.node.hostIPs()[0]!;
  const target = { pod, container, containerId: observed.id, podIP };
  const hook = runHook(deps, container.lifecycle!.preStop!, target, graceSeconds * 1000).catch(
    (error) => {
      deps.events.emit(pod, "Warning", "FailedPreStopHook", "PreStopHook failed", container);
      deps.log.warn("preStop hook failed", {
        pod: pod.metadata.name,
        container: container.name,
        error: formatError(error),
      });
    },
  );
  await raceTimeout(deps.clock, graceSeconds * 1000, hook);
}

/**
 * Kills a pod: first all containers, then the sandboxes. All preStop hooks run concurrently, but a
 * sidecar gets SIGTERM only after the regular containers and the sidecars that started after it
 * have exited (KEP-753).
 */
export async function killPod(
  deps: KillDeps & Pick<WorkerDeps, "starts">,
  pod: Pod,
  observed: ObservedPod,
  graceSeconds: number,
): Promise<void> {
  const sidecars = initContainers(pod)
    .filter(isSidecar)
    .map((c) => c.name);

  const alive = observed.containers.filter((c) => c.state === "running" || c.state === "unknown");
  const kills = alive
    .filter((c) => !sidecars.includes(c.name))
    .map((c) => killContainer(deps, pod, c, graceSeconds));
  for (const name of sidecars.toReversed()) {
    const barrier = Promise.allSettled([...kills]);
    kills.push(
      ...alive
        .filter((c) => c.name === name)
        .map((c) => killContainer(deps, pod, c, graceSeconds, undefined, barrier)),
    );
  }
  await all(kills);

  await all(
    observed.sandboxes.map(async (sandbox) => {
      try {
        await deps.starts.remove(pod, () => deps.runtime.stopPodSandbox(sandbox.id));
      } catch (error) {
        if (!isRpcNotFound(error)) throw error;
      }
    }),
  );
}

/**
 * Waits for all promises, and then throws the first error. This way the other containers are
 * stopped too if one of them fails.
 */
async function all(promises: Promise<void>[]): Promise<void> {
  const failed = (await Promise.allSettled(promises)).find((r) => r.status === "rejected");
  if (failed) throw failed.reason;
}
