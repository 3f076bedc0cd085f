import { STATUS_CODES } from "node:http";
import { Code } from "@flotilla/rpc";

/** Maps each gRPC code to an HTTP status, as grpc-gateway does. */
const HTTP_CODES: Record<Code, number> = {
  [Code.OK]: 200,
  [Code.CANCELLED]: 408,
  [Code.UNKNOWN]: 500,
  [Code.INVALID_ARGUMENT]: 400,
  [Code.DEADLINE_EXCEEDED]: 504,
  [Code.NOT_FOUND]: 404,
  [Code.ALREADY_EXISTS]: 409,
  [Code.PERMISSION_DENIED]: 403,
  [Code.RESOURCE_EXHAUSTED]: 429,
  // The gateway of etcd 3.4 returns 412, and the gateway of 3.5 returns 400.
  [Code.FAILED_PRECONDITION]: 400,
  [Code.ABORTED]: 409,
  [Code.OUT_OF_RANGE]: 400,
  [Code.UNIMPLEMENTED]: 501,
  [Code.INTERNAL]: 500,
  [Code.UNAVAILABLE]: 503,
  [Code.DATA_LOSS]: 500,
  [Code.UNAUTHENTICATED]: 401,
};

export function toHttpStatus(code: Code): { code: number; text: string } {
  const http = HTTP_CODES[code] ?? 500;
  return { code: http, text: STATUS_CODES[http] ?? "" };
}
