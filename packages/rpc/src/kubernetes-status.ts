import { grpcCodeOfHttp } from "./http-codes.ts";
import { RpcError } from "./rpc-error.ts";

/** The trailing metadata that carries the Kubernetes Status of a failed call as JSON. */
const STATUS_METADATA_KEY = "kubernetes-status-bin";
/**
 * A longer Status is sent without its details, since receivers refuse header blocks of more than
 * about 8 KiB.
 */
const MAX_STATUS_BYTES = 6 * 1024;

/** The fields of metav1.Status that this package uses. */
export interface StatusLike {
  code: number;
  message?: string;
  details?: object;
}

/** Returns the error for a gRPC call that fails with a Kubernetes Status. */
export function apiErrorToGrpc(status: StatusLike): RpcError {
  let body = Buffer.from(JSON.stringify(status));
  if (body.length > MAX_STATUS_BYTES) {
    body = Buffer.from(
      JSON.stringify({
        ...status,
        message: status.message?.slice(0, MAX_STATUS_BYTES / 4),
        details: undefined,
      }),
    );
  }
  const metadata = { [STATUS_METADATA_KEY]: body.toString("base64") };
  return new RpcError(grpcCodeOfHttp(status.code), (status.message ?? "").slice(0, 512), metadata);
}

/**
 * Returns the Status that a failed call carries, or undefined if there is none, for example because
 * the connection broke.
 */
export function grpcToApiStatus(error: unknown): StatusLike | undefined {
  const value = error instanceof RpcError ? error.metadata[STATUS_METADATA_KEY] : undefined;
  if (value === undefined) return undefined;
  try {
    return JSON.parse(Buffer.from(value, "base64").toString()) as StatusLike;
  } catch {
    // The trailer is not JSON, so the caller falls back to the gRPC code.
    return undefined;
  }
}
