import {
  HealthService,
  HealthCheckResponse_ServingStatus as ServingStatus,
} from "@flotilla/rpc/health";
import { callOnce, grpcJsDial } from "@flotilla/rpc/transport";

/**
 * The maximum size of a response, which is gRPC's default limit. The response comes from a
 * container, which must not be able to fill the kubelet's memory.
 */
const MAX_RESPONSE_BYTES = 4 << 20;

/**
 * Calls grpc.health.v1.Health/Check and returns the status of the service, such as "SERVING".
 * @throws RpcError
 */
export async function checkHealth(
  address: string,
  service: string,
  timeoutMs: number,
): Promise<string> {
  const connection = grpcJsDial(MAX_RESPONSE_BYTES)(`http://${address}`, undefined, {
    onShutdown() {},
  });
  const onTimeout = () => connection.close(new Error("context deadline exceeded"));
  AbortSignal.timeout(timeoutMs).addEventListener("abort", onTimeout, { once: true });
  try {
    const { path, requestSerialize, responseDeserialize } = HealthService.check;
    const { status } = responseDeserialize(
      await callOnce(connection, path, requestSerialize({ service })),
    );
    return (
      Object.entries(ServingStatus).find(([, value]) => value === status)?.[0] ?? String(status)
    );
  } finally {
    connection.close();
  }
}
