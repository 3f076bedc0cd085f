import { Code, goError, RpcError } from "@flotilla/rpc";

/** Why a container could not be started. It becomes the reason of the container's waiting state. */
export type StartReason =
  | "CrashLoopBackOff"
  | "ErrImagePull"
  | "RegistryUnavailable"
  | "SignatureValidationFailed"
  | "ImagePullBackOff"
  | "ErrImageNeverPull"
  | "InvalidImageName"
  | "ImageInspectError"
  | "CreateContainerConfigError"
  | "CreateContainerError"
  | "RunContainerError"
  | "PostStartHookError";

/**
 * Thrown when a container could not be started. The pod's other containers aren't affected, and it
 * is retried with backoff.
 */
export class StartError extends Error {
  override name = "StartError";
  readonly reason: StartReason;

  /**
   * Creates an error with the reason why the container could not be started.
   * @param options the cause is only logged, because it may reveal paths of the node
   */
  constructor(reason: StartReason, message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
  }
}

/**
 * Thrown when a pod can't be started or stopped right now. `reason` is the event's reason. The sync
 * is retried with backoff.
 */
export class SyncError extends Error {
  override name = "SyncError";
  readonly reason:
    | "FailedMount"
    | "FailedMapVolume"
    | "FailedCreatePodSandBox"
    | "NetworkNotReady"
    | "FailedKillPod"
    | "FailedPrepareDynamicResources";

  constructor(reason: SyncError["reason"], message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
  }
}

/**
 * Thrown when a pod can never run on this node. The pod fails with this reason, so that its
 * controller creates a replacement.
 */
export class PodRejectionError extends Error {
  override name = "PodRejectionError";
  readonly reason: "VolumeAttachmentLimitExceeded";

  constructor(reason: PodRejectionError["reason"], message: string) {
    super(message);
    this.reason = reason;
  }
}

/**
 * Returns the message of anything that was thrown. A gRPC error is formatted as upstream does it.
 */
export function formatError(error: unknown): string {
  if (error instanceof RpcError) return goError(error.code, error.message);
  return (error as Error | undefined)?.message ?? String(error);
}

/**
 * Returns the message of a runtime that could not create or start a container. As upstream, it
 * omits the code of gRPC.
 */
export const getRuntimeMessage = (error: unknown): string =>
  error instanceof RpcError ? error.message : formatError(error);

export const isRpcNotFound = (error: unknown): boolean =>
  error instanceof RpcError && error.code === Code.NOT_FOUND;
