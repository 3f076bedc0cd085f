import {
  isApiError,
  isNotFound,
  type KubeObject,
  type Pod,
  type ResourceClaim,
  ResourceClaims,
  type Stored,
} from "@flotilla/api";
import { type Clock, waitFor } from "@flotilla/base";
import type { ApiClient, EventRecorder } from "@flotilla/client";
import { getSchedulerName } from "../scheduler-name.ts";
import { deviceId } from "./pools.ts";
import type { AllocatedDevice, Allocation } from "./usage.ts";

/**
 * How long a driver may take to prepare a device, counted from the allocation (upstream's
 * BindingTimeoutDefaultSeconds).
 */
const BINDING_TIMEOUT_MS = 600_000;
const POLL_INTERVAL_MS = 1_000;

export interface PreparationDeps {
  client: ApiClient;
  clock: Clock;
  recorder(schedulerName: string): EventRecorder;
}

/**
 * Waits until the devices of a pod's claims are ready on the node. Some devices are only attached
 * to a node when a pod needs them there, such as GPUs that several nodes share over a network. They
 * have binding conditions, which their driver sets in the claim's status (KEP-5007). The pod is
 * bound after that.
 * @throws Error if a device can't be prepared or the signal aborts. The claims that no other pod
 *   uses are then deallocated, so that the pod can get other devices.
 * @throws ApiError if an API request fails. The claim keeps its devices.
 */
export async function prepareDevices(
  deps: PreparationDeps,
  pod: Pod,
  nodeName: string,
  claims: readonly Stored<ResourceClaim>[],
  signal: AbortSignal,
): Promise<void> {
  const waiting = claims.filter(({ status }) => devicesToPrepare(status?.allocation).length > 0);
  if (waiting.length === 0) return;
  const message = `waiting for binding conditions for device on node ${nodeName}`;
  const involvedObject = { ...(pod as KubeObject), apiVersion: "v1", kind: "Pod" };
  deps
    .recorder(getSchedulerName(pod))
    .event(involvedObject, "Normal", "BindingConditionsPending", message, { action: "Scheduling" });
  try {
    for (const claim of waiting) await waitForBindingConditions(deps, claim, pod, signal);
  } catch (error) {
    // After an API error the devices are still being prepared, and the next attempt resumes waiting
    // for them.
    if (isApiError(error)) throw error;
    for (const claim of claims) await deallocateIfUnused(deps.client, claim, pod);
    throw error;
  }
}

async function waitForBindingConditions(
  { client, clock }: PreparationDeps,
  { metadata, status }: Stored<ResourceClaim>,
  pod: Pod,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace, uid } = metadata;
  const deadlineMs =
    (Date.parse(status?.allocation?.allocationTimestamp ?? "") || clock.now()) + BINDING_TIMEOUT_MS;
  const polling = { timeoutMs: deadlineMs - clock.now(), intervalMs: POLL_INTERVAL_MS, signal };
  const isDone = await waitFor(clock, polling, async () => {
    const claim = await client.get(ResourceClaims, name, { namespace });
    if (claim.metadata.uid !== uid || !isUsedBy(claim, pod)) {
      throw new Error(`claim ${name} is no longer reserved for the pod`);
    }
    return isPrepared(claim);
  });
  if (isDone) return;
  signal.throwIfAborted();
  throw new Error(`device binding timeout: claim=${name}`);
}

export const isUsedBy = ({ status }: ResourceClaim, pod: Pod): boolean =>
  status?.reservedFor?.some(({ uid }) => uid === pod.metadata.uid) ?? false;

const devicesToPrepare = (allocation: Allocation | undefined): AllocatedDevice[] =>
  (allocation?.devices?.results ?? []).filter(({ bindingConditions }) => bindingConditions?.length);

/**
 * Returns whether all binding conditions of a claim's devices are true.
 * @throws Error if the driver reports a failure
 */
function isPrepared({ metadata, status }: ResourceClaim): boolean {
  return devicesToPrepare(status?.allocation).every((result) => {
    const device = status?.devices?.find(
      (one) => deviceId(one) === deviceId(result) && one.shareID === result.shareID,
    );
    const fulfilled = (device?.conditions ?? []).filter((condition) => condition.status === "True");
    const failure = fulfilled.find(({ type }) => result.bindingFailureConditions?.includes(type));
    if (failure) {
      throw new Error(
        `device binding failed: claim=${metadata.name}, reason=${failure.reason}, message="${failure.message}"`,
      );
    }
    return (result.bindingConditions ?? []).every((type) =>
      fulfilled.some((condition) => condition.type === type),
    );
  });
}

/** Deallocates a claim that no other pod uses. */
async function deallocateIfUnused(
  client: ApiClient,
  { metadata }: Stored<ResourceClaim>,
  pod: Pod,
): Promise<void> {
  const { name, namespace, uid } = metadata;
  try {
    const claim = await client.get(ResourceClaims, name, { namespace });
    const others = (claim.status?.reservedFor ?? []).filter(
      (user) => user.uid !== pod.metadata.uid,
    );
    if (claim.metadata.uid === uid && others.length === 0) {
      await client.updateStatus(ResourceClaims, { ...claim, status: {} });
    }
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}
