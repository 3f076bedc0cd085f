/** Finds out which pods hold a role right now. */
import {
  type EndpointSlice,
  ignoreNotFound,
  type Lease,
  Leases,
  type Pod,
  parseLabelSelector,
  type Stored,
} from "@flotilla/api";
import { afterLast, beforeFirst, type Clock, errorMessage, zip } from "@flotilla/base";
import type { Role } from "@flotilla/chaos-experiment";
import { durationToMs, listPrivileges, locatePod, SERVICE_LABEL } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import type { ExecInPodReply, ExecInPodRequest } from "@flotilla/rpc/control";
import { withLastLine } from "../watch/output.ts";
import { tryOnce } from "../watch/repeat.ts";

export interface HolderDeps {
  clock: Clock;
  api: Pick<ApiClient, "get">;
  /**
   * Runs a command through the node's agent, which works while the node is partitioned from the API
   * server.
   */
  execInPod: (request: ExecInPodRequest) => Promise<ExecInPodReply>;
  /**
   * The roles whose command may run in pods with access to the host. Such a pod may appear after
   * the user was asked.
   */
  privilegedRoles?: readonly string[];
  /** Asks the system that a workload writes to for the name of its leader. */
  findLeader: (workload: string) => Promise<string>;
  /** Returns the pods from a cache. */
  pods: () => readonly Stored<Pod>[];
  slices: () => readonly EndpointSlice[];
}

export interface Observation {
  /** The pods that may hold the role, sorted by name. */
  candidates: Stored<Pod>[];
  /** The pods that hold the role, sorted by name, or undefined if they couldn't be determined. */
  holders: Stored<Pod>[] | undefined;
  /** Explains the result if nobody holds the role, or if the holders are unknown. */
  why: string;
}

type Holders = Pick<Observation, "holders" | "why">;

const DEFAULT_CONTAINER = "kubectl.kubernetes.io/default-container";
/** How many candidates a message quotes. */
const MAX_FAILURES = 5;

/** Returns the pods that may hold a role, sorted by name. */
export function findCandidates(
  { namespace, labelSelector }: Pick<Role, "namespace" | "labelSelector">,
  pods: readonly Stored<Pod>[],
): Stored<Pod>[] {
  const selector = parseLabelSelector(labelSelector);
  return pods
    .filter(
      ({ metadata, status }) =>
        metadata.namespace === namespace &&
        selector.matches(metadata.labels) &&
        !hasTerminated(status?.phase),
    )
    .sort((a, b) => a.metadata.name.localeCompare(b.metadata.name, "en"));
}

const hasTerminated = (phase: string | undefined): boolean =>
  phase === "Succeeded" || phase === "Failed";

export async function observe(role: Role, deps: HolderDeps): Promise<Observation> {
  const candidates = findCandidates(role, deps.pods());
  if (candidates.length === 0) {
    return {
      candidates,
      holders: [],
      why: `no pod in ${role.namespace} matches ${role.labelSelector}`,
    };
  }
  if (role.command) {
    return { candidates, ...(await byCommand(role, role.command, candidates, deps)) };
  }
  if (role.lease) return { candidates, ...(await byLease(role, role.lease, candidates, deps)) };
  if (role.leaderOf) return { candidates, ...(await byLeader(role.leaderOf, candidates, deps)) };
  return { candidates, ...byService(role, candidates, deps.slices()) };
}

async function byCommand(
  role: Role,
  command: string[],
  candidates: Stored<Pod>[],
  { execInPod, privilegedRoles }: HolderDeps,
): Promise<Holders> {
  const timeoutMs = Math.ceil(durationToMs(role.timeout));

  /**
   * Runs the role's command in a pod.
   * @throws Error unless the role's command succeeds in the pod
   */
  const runCommand = async (pod: Stored<Pod>): Promise<void> => {
    if (!pod.spec?.nodeName) throw new Error("not scheduled");

    const privileges = privilegedRoles?.includes(role.name) ? [] : listPrivileges(pod.spec);
    if (privileges.length > 0) {
      throw new Error(
        `it has ${privileges.join(", ")}, so the command needs --allow-host-commands`,
      );
    }

    const container =
      role.container ??
      pod.metadata.annotations?.[DEFAULT_CONTAINER] ??
      pod.spec.containers[0]?.name ??
      "";
    const { exitCode, output } = await execInPod({
      pod: locatePod(pod),
      container,
      command,
      timeoutMs,
    });
    if (exitCode !== 0) throw new Error(withLastLine(`exit code ${exitCode}`, output));
  };

  const holders: Stored<Pod>[] = [];
  const failures: string[] = [];
  const results = await Promise.allSettled(candidates.map(runCommand));
  for (const [pod, result] of zip(candidates, results)) {
    if (result.status === "fulfilled") {
      holders.push(pod);
    } else {
      failures.push(`${pod.metadata.name}: ${errorMessage(result.reason)}`);
    }
  }
  return {
    holders,
    why: [
      ...failures.slice(0, MAX_FAILURES),
      ...(failures.length > MAX_FAILURES ? ["and more"] : []),
    ].join("; "),
  };
}

async function byLease(
  { namespace, timeout }: Role,
  name: string,
  candidates: Stored<Pod>[],
  deps: HolderDeps,
): Promise<Holders> {
  let lease: Lease | undefined;
  const read = async (signal: AbortSignal) => {
    lease = await deps.api.get(Leases, name, { namespace, signal }).catch(ignoreNotFound);
  };
  const { error } = await tryOnce(deps.clock, read, durationToMs(timeout));
  if (error !== undefined) {
    return { holders: undefined, why: `failed to get the Lease ${name}: ${error}` };
  }
  if (!lease) return { holders: [], why: `there is no Lease ${name} in ${namespace}` };
  const { holderIdentity, renewTime, leaseDurationSeconds } = lease.spec ?? {};
  if (!holderIdentity) return { holders: [], why: `the Lease ${name} has no holder` };
  if (
    renewTime &&
    leaseDurationSeconds &&
    Date.parse(renewTime) + leaseDurationSeconds * 1000 < deps.clock.now()
  ) {
    return { holders: [], why: `the Lease ${name} of ${holderIdentity} has expired` };
  }
  return {
    holders: candidates.filter((pod) => hasIdentity(pod, holderIdentity)),
    why: `the Lease ${name} is held by "${holderIdentity}", which is none of the candidates`,
  };
}

/**
 * Returns whether a Lease's holder identity names this pod. controller-runtime and Kubernetes' own
 * components use the hostname, "_" and a UUID. Others use the pod's name, UID or IP address.
 */
function hasIdentity({ metadata, spec, status }: Pod, identity: string): boolean {
  const hostname = spec?.hostNetwork ? spec.nodeName : spec?.hostname;
  return [metadata.name, metadata.uid, status?.podIP, hostname].some(
    (name) => name && `${identity}_`.startsWith(`${name}_`),
  );
}

async function byLeader(
  workload: string,
  candidates: Stored<Pod>[],
  { findLeader }: HolderDeps,
): Promise<Holders> {
  let leader: string;
  try {
    leader = await findLeader(workload);
  } catch (error) {
    return { holders: undefined, why: `the workload ${workload} reports: ${errorMessage(error)}` };
  }

  // A server is named after its pod, as in "db-0", "east-db-0" and "rabbit@db-0.db", or its address.
  const host = afterLast(leader, "@");
  const isLeader = ({ metadata, status }: Pod) =>
    host === status?.podIP || `-${beforeFirst(host, ".")}`.endsWith(`-${metadata.name}`);
  return {
    holders: candidates.filter(isLeader),
    why: `the leader is "${leader}", which is none of the candidates`,
  };
}

/**
 * Finds the holders among a Service's endpoints. A Service without a selector has endpoints that
 * name no pod, as Patroni's do.
 */
function byService(
  { namespace, service }: Role,
  candidates: Stored<Pod>[],
  slices: readonly EndpointSlice[],
): Holders {
  const own = slices.filter(
    ({ metadata }) =>
      metadata.namespace === namespace && metadata.labels?.[SERVICE_LABEL] === service,
  );
  const ready = own
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready !== false);
  const isEndpoint = ({ metadata, status }: Pod) =>
    ready.some(({ targetRef, addresses }) =>
      targetRef?.uid
        ? targetRef.uid === metadata.uid
        : status?.podIPs?.some(({ ip }) => addresses.includes(ip ?? "")),
    );
  return {
    holders: candidates.filter(isEndpoint),
    why: `no candidate is a ready endpoint of a Service ${service} in ${namespace}`,
  };
}
