import type { Container, Secret } from "@flotilla/api";
import type { PodSandboxConfig } from "@flotilla/rpc/cri";
import { computePodActions, type PodActions } from "../actions/compute.ts";
import { hostnameOf, kernelHostname } from "../containers/hosts.ts";
import { sandboxConfig } from "../containers/sandbox-config.ts";
import { hasRunning, type ObservedPod } from "../cri/observed.ts";
import { messageOf, StartError, SyncError } from "../errors.ts";
import type { PullReason } from "../images/failures.ts";
import {
  describePod,
  gracePeriodOf,
  initContainers,
  isCritical,
  isStaticPod,
  mainContainers,
  type Pod,
  usesHostNetwork,
} from "../pods/pod.ts";
import { isFinished } from "../status/phase.ts";
import { volumeGroups } from "../volumes/manager.ts";
import { backoffKey, endedAt_ms } from "./crash-back-off.ts";
import { killContainer, killPod } from "./kill.ts";
import type { WorkerDeps } from "./kit.ts";
import { type PodSyncState, publish, recordStartFailure } from "./publish.ts";
import { garbageCollectPod } from "./records.ts";
import { type StartContext, startContainer } from "./start.ts";
import { restartAllContainers } from "./start-over.ts";

export type SyncResult =
  /** The next sync follows after this time, or earlier if something happens. */
  | { kind: "wait"; delay_ms: number }
  /** The next sync follows immediately, because it depends on what was just changed. */
  | { kind: "again" }
  /** The pod has finished. Sidecars may still run. */
  | { kind: "ended" };

/** The poll interval while a timed-out start call is still in flight. */
const BUSY_POLL_INTERVAL_MS = 1_000;

/**
 * Runs one sync of a pod. It reads the state of the runtime, decides what has to be done, does it, and publishes the new status.
 * @throws SyncError
 */
export async function syncPod(kit: WorkerDeps, pod: Pod, state: PodSyncState, signal: AbortSignal): Promise<SyncResult> {
  const { busy } = state.starts;
  const observed = await kit.podCache.get(pod.metadata.uid, Math.max(state.acted_ms, state.starts.ended_ms));
  const status = await publish(kit, pod, observed, state);
  if (busy) return { kind: "wait", delay_ms: BUSY_POLL_INTERVAL_MS };
  if (isFinished(pod, status)) return { kind: "ended" };
  const problem = usesHostNetwork(pod) ? undefined : kit.node.networkProblem();
  if (problem !== undefined && !hasRunning(observed)) throw new SyncError("NetworkNotReady", `network is not ready: ${problem}`);

  const addresses = { podIPs: observed.sandboxes[0]?.ips ?? [], hostIPs: kit.node.hostIPs() };
  const prepare = () =>
    Promise.all([
      kit.volumes.mount(pod, { objects: kit.api, token: kit.api.token, addresses, allocatable: kit.node.allocatable() }),
      kit.api.services(pod),
      kit.api.pullSecrets(pod),
    ]);
  // If hundreds of new pods requested their tokens and ConfigMaps at once, they would slow down the API server for users.
  const isNew = observed.sandboxes.length === 0 && !isCritical(pod);
  const [volumes, services, secrets] = await (isNew ? kit.starts.run("prepare", signal, prepare) : prepare());
  warnOfMissingSecrets(kit, pod, secrets);
  if (await state.resources.apply(kit, pod, observed)) {
    state.acted_ms = kit.clock.monotonic(); // a container may have been stopped, so that it starts with its new resources
    return { kind: "again" };
  }
  const actions = computePodActions(pod, observed, kit.probes);
  if (isNoop(actions)) return { kind: "wait", delay_ms: nextDelay_ms(kit, pod, state, observed) };
  if (actions.kind === "reset") {
    await restartAllContainers(kit, pod, actions.containers, state);
    return { kind: "again" };
  }

  const prepared = { volumes, services, secrets, signal, startedOver_ms: state.startedOver_ms };
  const { now, changed } = await act(kit, pod, observed, state, actions, prepared).catch((error) => {
    state.acted_ms = kit.clock.monotonic(); // it isn't known how much was changed before the error
    throw error;
  });
  const after = await publish(kit, pod, now, state);
  void garbageCollectPod(kit, pod, now).catch((error) => kit.log.debug("could not remove old containers", { error: messageOf(error) }));
  if (isFinished(pod, after)) return { kind: "ended" };
  // A container may have exited while it was being started. No event reports this, so it is checked here.
  if (changed && !isNoop(computePodActions(pod, now, kit.probes))) return { kind: "again" };
  return { kind: "wait", delay_ms: nextDelay_ms(kit, pod, state, now) };
}

/** Images that need no credentials can still be pulled, so this doesn't stop the pod. */
function warnOfMissingSecrets(kit: Pick<WorkerDeps, "events">, pod: Pod, found: readonly Secret[]): void {
  const names = (pod.spec?.imagePullSecrets ?? []).map(({ name }) => name);
  const missing = names.filter((name) => name && !found.some(({ metadata }) => metadata.name === name));
  if (missing.length === 0) return;
  const message = `Unable to retrieve some image pull secrets (${missing.join(", ")}); attempting to pull the image may not succeed.`;
  kit.events.emit(pod, "Warning", "FailedToRetrieveImagePullSecret", message);
}

function isNoop(actions: PodActions): boolean {
  if (actions.kind === "reset") return false;
  if (actions.kind === "recreate") return !actions.create && !actions.kill;
  return actions.kills.length + actions.init.length + actions.containers.length === 0;
}

type Prepared = Pick<StartContext, "volumes" | "services" | "secrets" | "signal" | "startedOver_ms">;

async function act(
  kit: WorkerDeps,
  pod: Pod,
  observed: ObservedPod,
  state: PodSyncState,
  actions: Exclude<PodActions, { kind: "reset" }>,
  prepared: Prepared,
): Promise<{ now: ObservedPod; changed: boolean }> {
  const uid = pod.metadata.uid;
  let sandboxId: string;
  let podIPs = observed.sandboxes[0]?.ips ?? [];
  const attempt = actions.kind === "recreate" ? actions.attempt : (observed.sandboxes[0]?.attempt ?? 0);
  const hostname = sandboxHostname(kit, pod);
  const runtimeHandler = await runtimeHandlerOf(kit, pod);
  if (pod.spec?.hostUsers === false && !kit.node.hasFeature(runtimeHandler, "userNamespaces")) throw noUserNamespaces(kit, runtimeHandler);
  const sandbox = sandboxConfig(pod, attempt, {
    logRoot: kit.logDirectory,
    hostname,
    dns: kit.node.podDns(pod, (message) => kit.events.emit(pod, "Warning", "DNSConfigForming", message)),
    cgroupRoot: kit.cgroupRoot,
    users: kit.host.files.userNamespace(pod),
    volumeGroups: volumeGroups(prepared.volumes),
  });
  if (actions.kind === "recreate") {
    if (actions.kill) {
      if (actions.create) kit.events.emit(pod, "Normal", "SandboxChanged", "Pod sandbox changed, it will be killed and re-created.");
      await killPod(kit, pod, observed, gracePeriodOf(pod));
    } else if (actions.attempt > 0) {
      kit.events.emit(pod, "Normal", "SandboxChanged", "Pod sandbox changed, it will be killed and re-created.");
    }
    if (!actions.create) return { now: await observeAfter(kit, uid, state), changed: false };
    await prepareClaims(kit, pod);
    sandboxId = await createSandbox(kit, pod, state, sandbox, runtimeHandler, prepared.signal);
    const made = await kit.podCache.observe(uid);
    podIPs = made.sandboxes.find((s) => s.id === sandboxId)?.ips ?? [];
    // The status shows the pod's address and PodReadyToStartContainers before images are pulled.
    await publish(kit, pod, made, state);
  } else {
    sandboxId = actions.sandboxId;
    const grace_s = Number(pod.spec?.terminationGracePeriodSeconds ?? 30);
    await Promise.all(actions.kills.map((k) => killContainer(kit, pod, k.container, k.grace_s ?? grace_s, k.message)));
    for (const k of actions.kills) kit.probes.remove(k.container.id);
  }
  const context: StartContext = { ...prepared, beforeKills: observed, starts: state.starts, sandboxId, sandbox, runtimeHandler, podIPs };
  const base = actions.kind === "adjust" && actions.kills.length > 0 ? await kit.podCache.observe(uid) : observed;
  const init = actions.kind === "recreate" ? (actions.init ? [actions.init] : []) : actions.init;
  const containers = actions.kind === "recreate" && actions.init ? [] : actions.containers;
  const started = await start(kit, pod, base, state, init, containers, context);
  const changed = started > 0 || (actions.kind === "adjust" && actions.kills.length > 0);
  return { now: await observeAfter(kit, uid, state), changed };
}

/** Reads the state of the pod after the kubelet has changed it. Earlier observations aren't used any more. */
function observeAfter(kit: Pick<WorkerDeps, "clock" | "podCache">, uid: string, state: PodSyncState): Promise<ObservedPod> {
  state.acted_ms = kit.clock.monotonic() - 1e-6;
  return kit.podCache.observe(uid);
}

function sandboxHostname(kit: Pick<WorkerDeps, "node">, pod: Pod): string {
  try {
    return kernelHostname(pod, hostnameOf(pod, kit.node.name, kit.node.clusterDomain));
  } catch (error) {
    throw new SyncError("FailedCreatePodSandBox", `Failed to create pod sandbox: ${messageOf(error)}`, { cause: error });
  }
}

function noUserNamespaces(kit: Pick<WorkerDeps, "node">, handler: string): SyncError {
  const name = JSON.stringify(handler || kit.node.runtimeName());
  const why = `can't set \`spec.hostUsers: false\`, RuntimeClass handler ${name} does not support user namespaces`;
  return new SyncError("FailedCreatePodSandBox", `Failed to create pod sandbox: ${why}`);
}

/** Lets drivers prepare the devices that the pod claims. @throws SyncError */
async function prepareClaims(kit: Pick<WorkerDeps, "claims">, pod: Pod): Promise<void> {
  await kit.claims?.prepare(pod).catch((error) => {
    throw new SyncError("FailedPrepareDynamicResources", `Failed to prepare dynamic resources: ${messageOf(error)}`, { cause: error });
  });
}

async function createSandbox(
  kit: Pick<WorkerDeps, "clock" | "runtime" | "starts" | "work">,
  pod: Pod,
  state: PodSyncState,
  config: PodSandboxConfig,
  handler: string,
  signal: AbortSignal,
): Promise<string> {
  const start = () => state.starts.wait(kit.clock, 2 * kit.starts.limit_ms, kit.runtime.runPodSandbox(config, handler));
  const hasOwnUsers = pod.spec?.hostUsers === false;
  try {
    const id = await kit.starts.run(isCritical(pod) ? "critical" : "begin", signal, start);
    kit.work?.sandboxCreated(hasOwnUsers, false);
    return id;
  } catch (error) {
    if (signal.aborted) throw error;
    kit.work?.sandboxCreated(hasOwnUsers, true);
    throw new SyncError("FailedCreatePodSandBox", `Failed to create pod sandbox: ${messageOf(error)}`, { cause: error });
  }
}

async function runtimeHandlerOf(
  kit: Pick<WorkerDeps, "api" | "defaultRuntimeHandler" | "staticPodRuntimeHandler">,
  pod: Pod,
): Promise<string> {
  const name = pod.spec?.runtimeClassName;
  if (!name) return (isStaticPod(pod) && kit.staticPodRuntimeHandler) || kit.defaultRuntimeHandler;
  const found = await kit.api.runtimeClass(name);
  if (found) return found.handler;
  const why = `failed to get sandbox runtime: RuntimeClass.node.k8s.io "${name}" not found`;
  throw new SyncError("FailedCreatePodSandBox", `Failed to create pod sandbox: ${why}`);
}

/**
 * Starts init containers one after another. The main containers start at the same time, unless one has a postStart hook, since
 * this has to finish before the next container starts. Returns the number of started containers.
 */
async function start(
  kit: WorkerDeps,
  pod: Pod,
  observed: ObservedPod,
  state: PodSyncState,
  init: readonly Container[],
  containers: readonly Container[],
  context: StartContext,
): Promise<number> {
  let started = 0;
  const typeOf = (container: Container) =>
    init.includes(container) ? "init_container" : mainContainers(pod).includes(container) ? "container" : "ephemeral_container";
  const one = async (container: Container) => {
    try {
      if (typeOf(container) !== "ephemeral_container" && kit.restarts.isHeld(pod.metadata.uid, container.name)) {
        throw new StartError("RunContainerError", "the fault pod-failure keeps this container stopped");
      }
      await startContainer(kit, pod, container, observed, context, (id) => state.resources.started(container, id));
      state.failures.delete(container.name);
      kit.work?.containerStarted(typeOf(container));
      started++;
    } catch (error) {
      if (context.signal.aborted) return;
      const known = error instanceof StartError ? error : new StartError("CreateContainerError", messageOf(error));
      if (!known.reason.endsWith("BackOff")) kit.work?.containerStarted(typeOf(container), known.reason, pod.spec?.hostUsers === false);
      if (state.failures.get(container.name)?.message !== known.message) {
        kit.log.warn("container not started", {
          pod: describePod(pod),
          container: container.name,
          reason: known.reason,
          why: known.message,
          ...(known.cause ? { cause: messageOf(known.cause) } : {}),
        });
      }
      recordStartFailure(state, container.name, known);
    }
  };
  for (const container of init) await one(container);
  const ordered = containers.some((c) => c.lifecycle?.postStart);
  if (ordered) for (const container of containers) await one(container);
  else await Promise.all(containers.map(one));
  return started;
}

/** How long to wait before another attempt to create or start a container. */
const START_RETRY_MS = 10_000;
const PULL_FAILURES: ReadonlySet<string> = new Set<PullReason>(["ErrImagePull", "RegistryUnavailable", "SignatureValidationFailed"]);
/** How long the status shows such a reason before it changes to ImagePullBackOff. */
const PULL_SHOWN_MS = 3_000;

/** Returns the delay until the next sync: the earliest of a restart backoff, a pull backoff and the regular sync period. */
function nextDelay_ms(
  kit: Pick<WorkerDeps, "clock" | "images" | "restarts" | "syncPeriod_ms">,
  pod: Pod,
  state: PodSyncState,
  observed: ObservedPod,
): number {
  let delay_ms = Math.min(kit.syncPeriod_ms, kit.images.remaining_ms(pod.metadata.uid));
  for (const { reason } of state.failures.values()) {
    if (PULL_FAILURES.has(reason)) delay_ms = Math.min(delay_ms, PULL_SHOWN_MS);
    else if (reason !== "CrashLoopBackOff" && reason !== "ImagePullBackOff") delay_ms = Math.min(delay_ms, START_RETRY_MS);
  }
  for (const container of [...initContainers(pod), ...mainContainers(pod)]) {
    const ended_ms = endedAt_ms(observed, container, state.startedOver_ms);
    if (ended_ms === undefined) continue;
    const left_ms = kit.restarts.remaining_ms(backoffKey(pod, container), ended_ms, kit.clock.now());
    if (left_ms > 0) delay_ms = Math.min(delay_ms, left_ms);
  }
  return Math.max(delay_ms, 10);
}
