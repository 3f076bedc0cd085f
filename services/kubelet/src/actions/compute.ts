import type { Container } from "@flotilla/api";
import { containerHash } from "../cri/labels.ts";
import { latest, type ObservedContainer, type ObservedPod } from "../cri/observed.ts";
import {
  ephemeralContainers,
  initContainers,
  isSidecar,
  mainContainers,
  type Pod,
} from "../pods/pod.ts";
import { getRestartPolicy, restartSources, restartsAfter } from "../pods/restart.ts";

/** Probe results by container ID. undefined means no result yet. */
export interface ProbeResults {
  startup(containerId: string): boolean | undefined;
  liveness(containerId: string): boolean | undefined;
}

export interface Kill {
  container: ObservedContainer;
  message: string;
  /**
   * Overrides the pod's grace period, in seconds. A probe may set one for the container that it
   * kills.
   */
  graceSeconds?: number;
}

export type PodActions =
  /**
   * The sandbox is dead or must be replaced. Whatever remains of it is stopped. If `create` is set,
   * a new one is created.
   */
  | {
      kind: "recreate";
      create: boolean;
      attempt: number;
      kill: boolean;
      init?: Container;
      containers: Container[];
    }
  /**
   * All containers restart in the same sandbox. These containers are killed and removed, in this
   * order.
   */
  | { kind: "reset"; containers: ObservedContainer[] }
  /** The sandbox stays, and only single containers are stopped or started. */
  | {
      kind: "adjust";
      sandboxId: string;
      kills: Kill[];
      init: Container[];
      containers: Container[];
    };

/**
 * Compares a pod's desired state with its runtime state, and returns the actions needed to
 * reconcile them.
 */
export function computePodActions(
  pod: Pod,
  observed: ObservedPod,
  probes: ProbeResults,
): PodActions {
  const ready = observed.sandboxes.filter((s) => s.ready);
  const newest = observed.sandboxes[0];
  if (!newest?.ready || ready.length > 1) return recreate(pod, observed);
  // The sandbox has lost its address, for instance because the runtime was restarted.
  if (!pod.spec?.hostNetwork && newest.ips.length === 0) return recreate(pod, observed);
  const sources = restartSources(pod, observed);
  if (sources.length > 0) return { kind: "reset", containers: resetOrder(pod, observed, sources) };
  const inSandbox = {
    ...observed,
    containers: observed.containers.filter((c) => c.sandboxId === newest.id),
  };
  return adjust(pod, inSandbox, observed, newest.id, probes);
}

/**
 * Returns the containers in the order of their removal. Those that have caused the restart come
 * last. If the kubelet is stopped in between, it still finds them, and continues.
 */
function resetOrder(
  pod: Pod,
  observed: ObservedPod,
  sources: readonly ObservedContainer[],
): ObservedContainer[] {
  const ephemeralNames = new Set(ephemeralContainers(pod).map((c) => c.name));
  const others = observed.containers.filter(
    (c) => !ephemeralNames.has(c.name) && !sources.includes(c),
  );
  return [...others, ...sources];
}

function recreate(pod: Pod, observed: ObservedPod): PodActions {
  const init = initContainers(pod);
  const [newest] = observed.sandboxes;
  const attempt = newest ? newest.attempt + 1 : 0;
  const toStart = mainContainers(pod).filter((c) => shouldStart(pod, c, latest(observed, c.name)));
  // An init container that may run only once is stopped first. Its exit code then decides whether
  // the pod continues.
  const runsOnce = init.some(
    (c) => latest(observed, c.name)?.state === "running" && getRestartPolicy(pod, c) === "Never",
  );
  // No new sandbox is needed if all containers have exited and won't be restarted.
  const create = attempt === 0 || (toStart.length > 0 && !runsOnce);
  const alive =
    observed.sandboxes.some((s) => s.ready) ||
    observed.containers.some((c) => c.state === "running");
  // The old sandbox is stopped even if it is dead, to release its IP before a new one is created.
  const kill = alive || (create && observed.sandboxes.length > 0);
  if (create && init.length > 0) {
    return { kind: "recreate", create, attempt, kill, init: init[0], containers: [] };
  }
  return { kind: "recreate", create, attempt, kill, containers: create ? toStart : [] };
}

function shouldStart(pod: Pod, container: Container, last: ObservedContainer | undefined): boolean {
  if (!last || last.state === "created" || last.state === "unknown") return true;
  // This container belongs to a dead sandbox. It is stopped, and must not run twice if its restart
  // policy forbids that.
  if (last.state === "running") return getRestartPolicy(pod, container) !== "Never";
  return restartsAfter(pod, container, last.exitCode);
}

function adjust(
  pod: Pod,
  inSandbox: ObservedPod,
  all: ObservedPod,
  sandboxId: string,
  probes: ProbeResults,
): PodActions {
  const actions = {
    kind: "adjust" as const,
    sandboxId,
    kills: [] as Kill[],
    init: [] as Container[],
    containers: [] as Container[],
  };

  // Ephemeral containers don't wait for init containers, because they may be needed to debug one
  // that hangs.
  actions.containers.push(...ephemeralContainers(pod).filter((c) => !latest(all, c.name)));
  const initialized = planInit(pod, inSandbox, all, probes, actions);
  if (!initialized) return actions;

  let keep = 0;
  for (const container of mainContainers(pod)) {
    const current = latest(inSandbox, container.name);
    if (current?.state !== "running") {
      if (shouldStart(pod, container, latest(all, container.name))) {
        actions.containers.push(container);
      }
      if (current?.state === "unknown") {
        actions.kills.push({ container: current, message: "Container is in unknown state" });
      }
      continue;
    }

    const decision = killDecision(pod, container, current, probes);
    if (!decision) {
      keep++;
    } else {
      actions.kills.push(decision.kill);
      if (decision.restarts) actions.containers.push(container);
    }
  }

  const done = keep === 0 && actions.containers.length === 0 && actions.kills.length === 0;
  const hasSidecar = initContainers(pod).some(
    (c) => isSidecar(c) && latest(inSandbox, c.name)?.state === "running",
  );
  // All main containers have finished. The sidecars are stopped in order, as on pod deletion.
  return done && hasSidecar
    ? {
        kind: "recreate",
        create: false,
        attempt: all.sandboxes[0]!.attempt,
        kill: true,
        containers: [],
      }
    : actions;
}

/** How to kill a running container, and whether to restart it afterwards. */
interface KillDecision {
  kill: Kill;
  restarts: boolean;
}

/** Decides whether to kill a running container. Returns undefined if it can stay. */
function killDecision(
  pod: Pod,
  container: Container,
  current: ObservedContainer,
  probes: ProbeResults,
): KillDecision | undefined {
  const { name, livenessProbe, startupProbe } = container;

  const decision = (
    what: string,
    { restarts, graceSeconds }: { restarts: boolean; graceSeconds?: unknown },
  ): KillDecision => {
    const isInit = initContainers(pod).some((init) => init.name === name);
    const message = isInit
      ? `Init container ${name} ${what}`
      : `Container ${name} ${what}${restarts ? ", will be restarted" : ""}`;
    return {
      kill: {
        container: current,
        message,
        ...(graceSeconds !== undefined && { graceSeconds: Number(graceSeconds) }),
      },
      restarts,
    };
  };

  if (current.hash !== "" && current.hash !== containerHash(container)) {
    return decision("definition changed", { restarts: true });
  }

  const failed = (kind: string, probe: typeof livenessProbe) =>
    decision(`failed ${kind} probe`, {
      restarts: getRestartPolicy(pod, container) !== "Never",
      graceSeconds: probe?.terminationGracePeriodSeconds,
    });
  if (probes.liveness(current.id) === false) return failed("liveness", livenessProbe);
  if (probes.startup(current.id) === false) return failed("startup", startupProbe);
  return undefined;
}

/**
 * Plans the init containers in their order. Returns true if all of them are done and all sidecars
 * have started.
 */
function planInit(
  pod: Pod,
  inSandbox: ObservedPod,
  all: ObservedPod,
  probes: ProbeResults,
  actions: { kills: Kill[]; init: Container[] },
): boolean {
  // Initialization is over as soon as a main container was created in this sandbox. After that only
  // sidecars are restarted.
  const done = mainContainers(pod).some((c) => latest(inSandbox, c.name) !== undefined);
  const newest = initContainers(pod).findLastIndex((c) => latest(inSandbox, c.name) !== undefined);

  for (const [i, container] of initContainers(pod).entries()) {
    const current = latest(inSandbox, container.name);
    if (isSidecar(container)) {
      // Later containers only wait for a sidecar's first start, which is over if one of them
      // exists.
      const awaited = !done && i >= newest;
      if (current?.state === "running") {
        const decision = killDecision(pod, container, current, probes);
        if (decision) actions.kills.push(decision.kill);
        if (!decision && (!container.startupProbe || probes.startup(current.id) === true)) continue;
        if (decision) actions.init.push(container);
        if (awaited) return false;
        continue;
      }

      actions.init.push(container);
      if (awaited) return false;
      continue;
    }

    if (done) continue;
    if (current?.state === "exited" && current.exitCode === 0) continue;
    if (current?.state === "running") return false;

    const last = current ?? latest(all, container.name);
    const failed = last?.state === "exited" && last.exitCode !== 0 && current !== undefined;
    if (!failed || restartsAfter(pod, container, last.exitCode)) actions.init.push(container);
    return false;
  }

  return true;
}
