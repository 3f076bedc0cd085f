import { Code, decode, encode, RpcError } from "@flotilla/rpc";
import {
  HealthCheckRequest,
  HealthCheckResponse,
  HealthCheckResponse_ServingStatus as ServingStatus,
} from "@flotilla/rpc/health";
import type { Router, StreamCall } from "@flotilla/rpc/transport";

const { SERVING, SERVICE_UNKNOWN } = ServingStatus;

/**
 * Serves grpc.health.v1.Health (grpc/proposal A17). The status is always SERVING while the process
 * responds. Only the overall server, named "", is known.
 */
export function serveHealth(router: Router): void {
  router.unary("/grpc.health.v1.Health/Check", (request, call) => {
    if (decodeServiceName(request) !== "") throw new RpcError(Code.NOT_FOUND, "unknown service");
    call.reply(statusMessage(SERVING));
  });
  router.streaming(
    "/grpc.health.v1.Health/Watch",
    (call: StreamCall) => {
      call.onMessage = (request) =>
        call.send(statusMessage(decodeServiceName(request) === "" ? SERVING : SERVICE_UNKNOWN));
    },
    "server_stream",
  );
}

const decodeServiceName = (request: Buffer): string => decode(HealthCheckRequest, request).service;

const statusMessage = (status: ServingStatus): Buffer => encode(HealthCheckResponse, { status });
