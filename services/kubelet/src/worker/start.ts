import { join } from "node:path";
import type { Container, EphemeralContainer, Secret, Service } from "@flotilla/api";
import { CLUSTER_STARTING_ENV, raceAbort } from "@flotilla/base";
import { Code, RpcError } from "@flotilla/rpc";
import type * as cri from "@flotilla/rpc/cri";
import { containerConfig } from "../containers/container-config.ts";
import { getHostname, hostsFile } from "../containers/hosts.ts";
import { ANNOTATION } from "../cri/labels.ts";
import { latest, type ObservedContainer, type ObservedPod } from "../cri/observed.ts";
import { resolveEnv } from "../env/resolve.ts";
import { formatError, getRuntimeMessage, StartError } from "../errors.ts";
import { allStatuses, isCritical, isStaticPod, type Pod, usesHostNetwork } from "../pods/pod.ts";
import type { PodStarts } from "../starts/pod-starts.ts";
import { type MountedVolume, volumeGroups } from "../volumes/manager.ts";
import {
  containerDevices,
  containerMounts,
  plainMount,
  terminationLog,
} from "../volumes/mounts.ts";
import { backoffSinceMs, checkBackoff } from "./crash-loop-backoff.ts";
import type { KillDeps, WorkerDeps } from "./deps.ts";
import { runHook } from "./hooks.ts";
import { withImageVolumes } from "./image-volumes.ts";
import { killContainer } from "./kill.ts";

/** Everything that the containers started in one sync share. */
export interface StartContext {
  sandboxId: string;
  sandbox: cri.PodSandboxConfig;
  runtimeHandler: string;
  podIPs: string[];
  volumes: ReadonlyMap<string, MountedVolume>;
  services: readonly Service[];
  secrets: readonly Secret[];
  /** When RestartAllContainers last removed all containers of the pod. */
  restartedAllMs: number | undefined;
  /** The pod as it was before this sync stopped any of its containers. */
  beforeKills: ObservedPod;
  starts: PodStarts;
  signal: AbortSignal;
}

/**
 * Pulls the image of a container, then creates and starts it. Each step creates the same events as
 * upstream.
 * @throws StartError
 * @param onCreated called with the ID of the new container
 */
export async function startContainer(
  deps: WorkerDeps,
  pod: Pod,
  container: Container,
  observed: ObservedPod,
  context: StartContext,
  onCreated: (id: string) => void,
): Promise<void> {
  const emit = (type: "Normal" | "Warning", reason: string, message: string) =>
    deps.events.emit(pod, type, reason, message, container);

  const resumed = await resumeStart(deps, container, observed, context);
  if (resumed) {
    onCreated(resumed.id);
    if (resumed.state === "running" && container.lifecycle?.postStart) {
      await postStart(deps, pod, container, resumed.id, context, emit);
    }
    return;
  }

  checkBackoff(
    deps,
    pod,
    container,
    backoffSinceMs(context.beforeKills, container, context.restartedAllMs),
    emit,
  );

  const images = { ...context, pod, emit };
  const ensured = deps.images.ensure({
    ...images,
    image: container.image ?? "",
    pullPolicy: container.imagePullPolicy,
  });
  const image = await ensured.catch((error: unknown) => {
    if (error instanceof StartError) emit("Warning", "Failed", `Error: ${error.reason}`);
    throw error;
  });
  const volumes = await withImageVolumes(deps, pod, container, images);

  const containerId = await deps.starts.run(
    isCritical(pod) ? "critical" : "finish",
    context.signal,
    async () => {
      const id = await create(deps, pod, container, observed, { ...context, volumes }, image, emit);
      onCreated(id);
      emit("Normal", "Created", "Container created");

      try {
        await context.starts.wait(deps.clock, deps.starts.limitMs, deps.runtime.startContainer(id));
      } catch (error) {
        const message = getRuntimeMessage(error);
        emit("Warning", "Failed", `Error: ${message}`);
        throw new StartError("RunContainerError", message, { cause: error });
      }
      emit("Normal", "Started", "Container started");
      return id;
    },
  );

  warnOfUnenforcedLimits(pod, container, deps.node.limitsProblem(context.runtimeHandler), emit);
  if (container.lifecycle?.postStart) {
    await postStart(deps, pod, container, containerId, context, emit);
  }
}

/**
 * Warns if a container's limits can't be enforced. Upstream's kubelet doesn't start without
 * cgroups. Ours does, so that clusters run without root.
 */
function warnOfUnenforcedLimits(
  pod: Pod,
  container: Container,
  problem: string | undefined,
  emit: Emit,
): void {
  if (problem === undefined) return;
  const limited = ["cpu", "memory"].filter(
    (name) => container.resources?.limits?.[name] ?? pod.spec?.resources?.limits?.[name],
  );
  if (limited.length > 0) {
    emit(
      "Warning",
      "LimitsNotEnforced",
      `This node can't enforce ${limited.join(" and ")} limits: ${problem}`,
    );
  }
}

/**
 * Finishes the start of a container that has only been created. The previous kubelet may have
 * exited while the runtime was starting it, and a replacement would then run next to it. Returns
 * undefined if there is no such container, or if it can't be started.
 */
async function resumeStart(
  deps: WorkerDeps,
  { name }: Container,
  observed: ObservedPod,
  context: StartContext,
): Promise<ObservedContainer | undefined> {
  const last = latest(observed, name);
  if (last?.state !== "created" || last.sandboxId !== context.sandboxId) return undefined;
  try {
    await context.starts.wait(
      deps.clock,
      deps.starts.limitMs,
      deps.runtime.startContainer(last.id),
    );
  } catch (error) {
    // The runtime also refuses if the first start has finished meanwhile, so the container's state
    // decides.
    const isRejection = error instanceof RpcError && error.code !== Code.DEADLINE_EXCEEDED;
    if (!isRejection) {
      throw new StartError("RunContainerError", getRuntimeMessage(error), { cause: error });
    }
  }
  const { containers } = await deps.podCache.fetch(observed.uid);
  return containers.find(({ id, state }) => id === last.id && state !== "created");
}

type Emit = (type: "Normal" | "Warning", reason: string, message: string) => void;

async function create(
  deps: WorkerDeps,
  pod: Pod,
  container: Container,
  observed: ObservedPod,
  context: StartContext,
  image: cri.Image,
  emit: Emit,
): Promise<string> {
  try {
    const config = await buildConfig(deps, pod, container, observed, context, image);
    const creation = deps.runtime.createContainer(context.sandboxId, config, context.sandbox);
    const id = await context.starts.wait(deps.clock, deps.starts.limitMs, creation);
    // As upstream, the container also runs without this link.
    void deps.host.files
      .linkLog(join(context.sandbox.logDirectory, config.logPath), id)
      .catch((error) =>
        deps.log.warn("could not link a container's log", { container: container.name, error }),
      );
    return id;
  } catch (error) {
    const message = getRuntimeMessage(error);
    emit("Warning", "Failed", `Error: ${message}`);
    throw error instanceof StartError ? error : new StartError("CreateContainerError", message);
  }
}

async function buildConfig(
  deps: WorkerDeps,
  pod: Pod,
  container: Container,
  observed: ObservedPod,
  context: StartContext,
  image: cri.Image,
): Promise<cri.ContainerConfig> {
  const hostIPs = deps.node.hostIPs();
  const addresses = { podIPs: usesHostNetwork(pod) ? hostIPs : context.podIPs, hostIPs };
  const env = await resolveEnv(pod, container, {
    objects: deps.api,
    services: context.services,
    addresses,
    allocatable: deps.node.allocatable(),
    volumes: context.volumes,
    variableInFile: deps.host.files.variableInFile,
  });

  if (isStaticPod(pod) && deps.isClusterStarting?.()) env.set(CLUSTER_STARTING_ENV, "true");

  const { hostname, domain } = getHostname(pod, deps.node.name, deps.node.clusterDomain);
  const hosts = hostsFile(pod, context.podIPs, hostname, domain, deps.node.hostsFile());
  const { mounts, checkedPaths } = await containerMounts(pod, container, {
    root: deps.rootDirectory,
    volumes: context.volumes,
    env,
    hostsFile: hosts,
    files: deps.host.files,
    hasRecursiveReadOnly: deps.node.hasFeature(context.runtimeHandler, "recursiveReadOnlyMounts"),
  });

  const log = await terminationLog(
    deps.host.files,
    deps.rootDirectory,
    pod,
    container,
    deps.random,
  );

  const last = latest(observed, container.name);
  const before = allStatuses(deps.status.current(pod)).find((s) => s.name === container.name);
  const hasRun = before?.containerID ?? before?.lastState?.terminated;
  const reported = hasRun ? before!.restartCount + 1 : 0;
  const restartCount = Math.max(last ? last.restartCount + 1 : 0, reported);

  const devices = await deps.devices.prepare(pod, container);
  const config = containerConfig(pod, container, {
    checkedPaths,
    env: new Map([...devices.flatMap((d) => Object.entries(d.envs)), ...env]),
    mounts: [
      ...mounts,
      ...devices
        .flatMap((d) => d.mounts)
        .map((m) => ({ ...plainMount(m.containerPath, m.hostPath), readonly: m.readOnly })),
      log,
    ],
    devices: [
      ...devices.flatMap((d) => d.devices),
      ...containerDevices(container, context.volumes),
    ],
    cdiDevices: (await deps.claims?.listDevices(pod, container)) ?? [],
    image,
    imageRef: image.id || container.image!,
    restartCount,
    targetId: findTargetContainerId(container, observed),
    seccompRoot: join(deps.rootDirectory, "seccomp"),
    defaultSeccomp: deps.seccompDefault ? { type: "RuntimeDefault" } : undefined,
    users: context.sandbox.linux?.securityContext?.namespaceOptions?.usernsOptions,
    volumeGroups: volumeGroups(context.volumes),
    node: deps.node,
  });

  Object.assign(config.annotations, ...devices.map((d) => d.annotations), {
    [ANNOTATION.terminationLog]: log.hostPath,
  });
  return config;
}

/**
 * Returns the ID of the container whose processes an ephemeral container sees, or "".
 * @throws StartError if that container doesn't run
 */
function findTargetContainerId(container: EphemeralContainer, observed: ObservedPod): string {
  const name = container.targetContainerName;
  if (!name) return "";
  const target = latest(observed, name);
  if (target?.state === "running") return target.id;
  throw new StartError(
    "CreateContainerConfigError",
    `unable to find target container ${JSON.stringify(name)}`,
  );
}

async function postStart(
  deps: KillDeps,
  pod: Pod,
  container: Container,
  id: string,
  context: StartContext,
  emit: Emit,
): Promise<void> {
  const podIP = context.podIPs[0] ?? deps.node.hostIPs()[0]!;

  try {
    const hook = runHook(
      deps,
      container.lifecycle!.postStart!,
      { pod, container, containerId: id, podIP },
      context.signal,
    );
    // The hook may take minutes, and the pod may be deleted in the meantime.
    await raceAbort(context.signal, hook);
  } catch (error) {
    if (context.signal.aborted) throw new Error("the pod is terminating", { cause: error });
    emit("Warning", "FailedPostStartHook", "PostStartHook failed");

    const now = await deps.podCache.observe(pod.metadata.uid);
    const running = now.containers.find((c) => c.id === id);
    if (running) {
      await killContainer(
        deps,
        pod,
        running,
        Number(pod.spec?.terminationGracePeriodSeconds ?? 30),
        "FailedPostStartHook",
      );
    }

    throw new StartError("PostStartHookError", formatError(error), { cause: error });
  }
}
