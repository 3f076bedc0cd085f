import { Reader } from "@flotilla/base/protobuf/reader.ts";
import { callOnce, Http2Connection, Writer } from "@flotilla/rpc/transport";

/** The names of grpc.health.v1.HealthCheckResponse.ServingStatus by number. */
const STATUSES = ["UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"];
/** gRPC's default limit. The response comes from a container, which must not be able to fill the kubelet's memory. */
const RESPONSE_BYTES_MAX = 4 << 20;

/** Calls grpc.health.v1.Health/Check and returns the status of the service, such as "SERVING". @throws RpcError */
export async function checkHealth(address: string, service: string, timeout_ms: number): Promise<string> {
  const connection = new Http2Connection(`http://${address}`, undefined, { ended() {} });
  const late = () => connection.close(new Error("context deadline exceeded"));
  AbortSignal.timeout(timeout_ms).addEventListener("abort", late, { once: true });
  try {
    // Field 1 of HealthCheckRequest is the service, and field 1 of HealthCheckResponse is the status.
    const request = new Writer().text(0x0a, service).finish();
    const reply = new Reader(await callOnce(connection, "/grpc.health.v1.Health/Check", request, {}, RESPONSE_BYTES_MAX));
    let status = 0;
    for (let tag = reply.tag(); tag !== 0; tag = reply.tag()) {
      if (tag === 0x08) status = reply.int();
      else reply.skip(tag);
    }
    return STATUSES[status] ?? String(status);
  } finally {
    connection.close();
  }
}
