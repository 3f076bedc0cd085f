import { Code } from "./rpc-error.ts";

/**
 * Returns the gRPC code for an HTTP status, following google.rpc.Code and the codes that Kubernetes
 * uses.
 */
export function grpcCodeOfHttp(code: number): Code {
  switch (code) {
    case 400:
    case 415:
    case 422:
      return Code.INVALID_ARGUMENT;
    case 401:
      return Code.UNAUTHENTICATED;
    case 403:
      return Code.PERMISSION_DENIED;
    case 404:
      return Code.NOT_FOUND;
    case 405:
    case 406:
      return Code.UNIMPLEMENTED;
    case 409:
      return Code.ABORTED;
    case 410:
      return Code.OUT_OF_RANGE;
    case 413:
    case 429:
      return Code.RESOURCE_EXHAUSTED;
    case 503:
      return Code.UNAVAILABLE;
    case 504:
      return Code.DEADLINE_EXCEEDED;
    default:
      return Code.INTERNAL;
  }
}

/** Returns the HTTP status for a failed call that carries no Kubernetes Status. */
export function httpCodeOfGrpc(code: Code): number {
  switch (code) {
    case Code.INVALID_ARGUMENT:
    case Code.FAILED_PRECONDITION:
      return 400;
    case Code.UNAUTHENTICATED:
      return 401;
    case Code.PERMISSION_DENIED:
      return 403;
    case Code.NOT_FOUND:
      return 404;
    case Code.UNIMPLEMENTED:
      return 405;
    case Code.ALREADY_EXISTS:
    case Code.ABORTED:
      return 409;
    case Code.OUT_OF_RANGE:
      return 410;
    case Code.RESOURCE_EXHAUSTED:
      return 429;
    case Code.UNAVAILABLE:
      return 503;
    case Code.DEADLINE_EXCEEDED:
      return 504;
    default:
      return 500;
  }
}
