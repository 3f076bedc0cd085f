import { ApiError, apiError, type Status, type StatusReason } from "@flotilla/api";
import { Code, grpcToApiStatus, RpcError } from "@flotilla/rpc";
import { ConnectionError } from "../client-go.ts";

/** Reasons for errors without a Status, which happen if a server dies before it can send one. */
const REASON_OF_CODE: Partial<Record<Code, StatusReason>> = {
  [Code.DEADLINE_EXCEEDED]: "Timeout",
  [Code.CANCELLED]: "ServiceUnavailable",
  [Code.UNAUTHENTICATED]: "Unauthorized",
  [Code.PERMISSION_DENIED]: "Forbidden",
  [Code.NOT_FOUND]: "NotFound",
  [Code.ALREADY_EXISTS]: "AlreadyExists",
  [Code.ABORTED]: "Conflict",
  [Code.INVALID_ARGUMENT]: "BadRequest",
  [Code.OUT_OF_RANGE]: "Expired",
  [Code.RESOURCE_EXHAUSTED]: "TooManyRequests",
  [Code.UNIMPLEMENTED]: "MethodNotAllowed",
};

/**
 * Converts an RPC error into the Status that the server sent, or into one derived from the gRPC
 * code if it sent none.
 */
export function fromRpcError(error: RpcError): ApiError {
  const status = grpcToApiStatus(error);
  if (status) return new ApiError(status as Status);
  // gRPC itself rejects an oversized message, and a retry would not help.
  const isTooLarge =
    error.code === Code.RESOURCE_EXHAUSTED && error.message.includes("message larger than max");
  if (isTooLarge) return apiError("RequestEntityTooLarge", error.message);
  if (error.code === Code.UNAVAILABLE) return new ConnectionError(error.message);
  return apiError(REASON_OF_CODE[error.code] ?? "InternalError", error.message);
}

const NO_RESPONSE_CODES: readonly Code[] = [
  Code.UNAVAILABLE,
  Code.DEADLINE_EXCEEDED,
  Code.CANCELLED,
];

/**
 * Returns the HTTP status code that is equivalent to the error of a call, or undefined if the
 * server did not respond.
 */
export function getStatusCode(error: unknown): number | undefined {
  if (!(error instanceof RpcError)) return undefined;
  return !grpcToApiStatus(error) && NO_RESPONSE_CODES.includes(error.code)
    ? undefined
    : fromRpcError(error).code;
}

/**
 * Returns whether another server may succeed, because this one did not respond, is overloaded or
 * cannot reach etcd.
 */
export function shouldFailOver(error: RpcError): boolean {
  if (!grpcToApiStatus(error)) return NO_RESPONSE_CODES.includes(error.code);
  const { code } = fromRpcError(error);
  return code === 503 || code === 504;
}
